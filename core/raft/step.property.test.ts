import * as fc from "fast-check";
import { expect, test } from "vitest";
import { scaled } from "../base/testScale.contract.ts";
import { InvariantError } from "../base/assert.ts";
import { nodeId } from "../base/ids.ts";
import type { Index } from "../base/ids.ts";
import { message, MESSAGE_TYPES } from "./message.ts";
import type { Entry, Message, MessageType } from "./message.ts";
import { bytes, text } from "./testing/cluster.ts";
import { hardState, TestNode } from "./testing/testNode.ts";

/** All message types, and two invalid ones. */
const TYPES = [...MESSAGE_TYPES, "MsgNoSuchThing", "constructor"] as MessageType[];

/** Invalid numbers, and valid ones at their limits. */
const weird: fc.Arbitrary<unknown> = fc.oneof(
  fc.constantFrom<unknown>(NaN, -1, 0.5, 2.5, Infinity, -Infinity, -0, 2 ** 53, 2 ** 53 - 1),
  fc.constantFrom<unknown>(2 ** 31, 2 ** 32, null, undefined, "", "1", true, {}, [], 3n),
  fc.double(),
);

const or = <T>(usual: fc.Arbitrary<T>, odd: fc.Arbitrary<unknown> = weird): fc.Arbitrary<T> =>
  fc.oneof({ weight: 9, arbitrary: usual }, { weight: 1, arbitrary: odd as fc.Arbitrary<T> });

const small = fc.nat(8);
const data = or(fc.constantFrom(bytes(""), bytes("x"), Uint8Array.of(8, 1, 16, 3)));
const entry = or(
  fc.record({
    term: or(small),
    index: or(small),
    type: or(fc.constantFrom("EntryNormal", "EntryConfChange", "EntryConfChangeV2")),
    data,
  }),
);
/** Consecutive entries, as a leader would send, so that not every message is rejected. */
const run = fc
  .record({ from: fc.integer({ min: 1, max: 7 }), term: small, length: fc.nat(3) })
  .map(({ from, term, length }) =>
    Array.from({ length }, (_, i) => ({
      term,
      index: from + i,
      type: "EntryNormal",
      data: bytes("r"),
    })),
  );
const entries = or(fc.oneof(run, fc.array(entry, { maxLength: 3 })));
const ids = or(fc.array(or(fc.nat(5)), { maxLength: 4 }));
const confState = or(
  fc.record({
    voters: ids,
    learners: ids,
    votersOutgoing: ids,
    learnersNext: ids,
    autoLeave: or(fc.boolean()),
  }),
);
const snapshot = or(
  fc.option(
    fc.record({
      metadata: or(fc.record({ confState, index: or(small), term: or(small) })),
      data,
    }),
  ),
);
const from = or(fc.nat(5), fc.constantFrom<unknown>(-1, -2, 2 ** 53, NaN, "2", null));
const strange = fc
  .record({
    type: or(fc.constantFrom(...TYPES)),
    to: or(fc.constant(1)),
    from,
    term: or(small),
    logTerm: or(small),
    index: or(small),
    entries,
    commit: or(small),
    vote: or(small),
    snapshot,
    reject: or(fc.boolean()),
    rejectHint: or(small),
    context: or(fc.constantFrom(null, bytes(""), bytes("CampaignTransfer"), bytes("12345678"))),
    responses: or(fc.constant([])),
  })
  .map((fields) => ({ ...message("MsgApp", nodeId(1)), ...fields }) as unknown as Message);

type Event = Message | "work" | "tick" | "campaign" | "propose";

const event: fc.Arbitrary<Event> = fc.oneof(
  { weight: 5, arbitrary: strange },
  { weight: 3, arbitrary: fc.constantFrom<Event>("work", "work", "tick", "campaign", "propose") },
);

const RESULTS: readonly unknown[] = [
  "ok",
  "proposalDropped",
  "readIndexDropped",
  "stepLocalMessage",
  "stepMalformed",
  "stepPeerNotFound",
];

const known = (each: Entry): string => `${each.term}:${text(each.data)}`;

/** The committed entries by index. */
function committedOf({ node }: TestNode): Map<Index, string> {
  const committed = node.entries(node.firstIndex, (node.commit + 1) as Index);
  if (typeof committed === "string") throw new Error(committed);
  return new Map(committed.map((each) => [each.index, known(each)]));
}

function happen(testNode: TestNode, what: Event): void {
  if (what === "work") testNode.work();
  else if (what === "tick") testNode.node.tick();
  else if (what === "campaign") testNode.node.campaign();
  else if (what === "propose") testNode.node.propose(bytes("p"));
  else expect(RESULTS).toContain(testNode.node.step(what));
}

test.each([
  { start: "follower", options: {} },
  { start: "leader", options: {} },
  { start: "leader", options: { preVote: true, checkQuorum: true, readOnly: "leaseBased" } },
  { start: "follower", options: { preVote: true, checkQuorum: true } },
] as const)(
  "any message to a $start ($options) returns a result or violates a named invariant",
  ({ start, options }) => {
    fc.assert(
      fc.property(fc.array(event, { minLength: 1, maxLength: 12 }), (events) => {
        const testNode = new TestNode(
          3,
          { log: [1, 1, 2], hardState: hardState(2, 0, 2) },
          options,
        );
        // With leases, a restarted node may campaign only after an election timeout.
        if (options.readOnly === "leaseBased") for (let at = 0; at < 10; at++) testNode.node.tick();
        if (start === "leader") testNode.lead();
        else testNode.work();
        for (const what of events) {
          const before = committedOf(testNode);
          const { commit, term, applied } = testNode.node;
          let broken = false;
          try {
            happen(testNode, what);
          } catch (error) {
            if (!(error instanceof InvariantError)) throw error;
            broken = true;
          }
          for (const number of [
            testNode.node.term,
            testNode.node.commit,
            testNode.node.lastIndex,
          ]) {
            expect(Number.isSafeInteger(number)).toBe(true);
          }
          expect(testNode.node.term).toBeGreaterThanOrEqual(term);
          expect(testNode.node.commit).toBeGreaterThanOrEqual(commit);
          // Only the host reports entries as applied.
          if (typeof what === "object") expect(testNode.node.applied).toBe(applied);
          const after = committedOf(testNode);
          for (const [i, each] of before) {
            if (i >= testNode.node.firstIndex) expect(after.get(i)).toBe(each);
          }
          if (broken) return;
        }
      }),
      { numRuns: scaled(400) },
    );
  },
);
