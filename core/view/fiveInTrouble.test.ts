import { describe, expect, test } from "vitest";
import { createWorld } from "../world/world.ts";
import { SCENARIOS } from "../scenario/scenarios.ts";
import { plainText } from "./narration/richText.ts";
import { projectedWorld } from "./testing/projectedWorld.contract.ts";
import type { FlightView } from "./model/network.ts";
import type { WorldView } from "./model/world.ts";
import { Projector } from "./project.ts";

const { run, seed, viewAtUs } = SCENARIOS.find(({ name }) => name === "five-in-trouble")!;
const stage = projectedWorld(run(seed));
stage.world.runUntil(viewAtUs!);
const view = stage.view();

const LAST = view.summary.lastIndex;
const isMoving = ({ lostAtUs, arrivesAtUs }: FlightView): boolean =>
  lostAtUs === null && arrivesAtUs > view.nowUs;

/** The page tells the projector that the actions are not the user's. */
function openedAsScenario(): WorldView {
  const projector = new Projector();
  const world = createWorld(run(seed), { onEvent: projector.onEvent });
  world.runUntil(viewAtUs!);
  for (const action of world.run.actions) projector.setupActions.add(action);
  return projector.project(world);
}

/** These tests check the view at the scenario's opening time. */
describe("five brokers, two in trouble", () => {
  test("n2 is the leader in term 3, and all but its last entry are committed", () => {
    expect(view.summary).toMatchObject({ leader: "n2", term: 3, commit: LAST - 1 });
    expect(view.nodes["n2"]).toMatchObject({ role: "leader", term: 3, commit: LAST - 1 });
    expect(view.run.bands.at(-1)).toMatchObject({ leader: "n2", term: 3, toUs: null });
    const led = view.run.bands.flatMap(({ leader, term }) =>
      leader === null ? [] : [[leader, term]],
    );
    expect(led.map(String).filter((one, at, all) => one !== all[at - 1])).toEqual([
      "n3,1",
      "n5,2",
      "n2,3",
    ]);
    for (const name of ["n1", "n2", "n3"]) {
      expect(view.logs[name]).toMatchObject({
        commit: LAST - 1,
        applied: LAST - 1,
        lastIndex: LAST,
      });
    }
  });

  test("n5, the old leader, is isolated with two entries that it cannot commit", () => {
    expect(view.nodes["n5"]).toMatchObject({
      process: "running",
      role: "preCandidate",
      term: 2,
      isolated: true,
    });
    expect(view.cuts.map(({ nodes }) => nodes)).toEqual([["n5"]]);
    const { stranded, note, noteTone, cells } = view.logs["n5"]!;
    expect(stranded).toHaveLength(2);
    expect(note).toBe(`stranded ${stranded.join(", ")}`);
    expect(noteTone).toBe("warn");
    for (const index of stranded) {
      expect(cells.find((cell) => cell.index === index)).toMatchObject({ term: 2, state: "disk" });
      expect(view.logs["n2"]!.cells.find((cell) => cell.index === index)?.term).toBe(3);
    }
    expect(view.run.marks.map(({ label }) => label)).toContain("n5 isolated");
  });

  test("n5's pre-vote requests were just lost to the network partition", () => {
    const preVotes = view.flights.filter(
      ({ kind, from, lostAtUs }) =>
        kind === "preVote" && from === "n5" && lostAtUs !== null && lostAtUs > view.nowUs - 10_000,
    );
    expect(preVotes.map(({ to }) => to).sort()).toEqual(["n1", "n2", "n3", "n4"]);
    const event = view.events.findLast(({ what }) => plainText(what).startsWith("n5 asked"));
    expect(plainText(event!.why)).toBe("The network is cut between them.");
  });

  test("n4 lost power in the middle of a write", () => {
    expect(view.nodes["n4"]).toMatchObject({ process: "crashed", timer: null, write: null });
    const row = view.logs["n4"]!;
    expect(row).toMatchObject({
      tornIndex: LAST - 1,
      tornTerm: 3,
      lastIndex: LAST - 2,
      note: `${LAST - 1} is torn`,
      noteTone: "bad",
      appliedKnown: false,
    });
    const lost = view.writes.filter(({ node, lost }) => node === "n4" && lost);
    expect(lost.map(({ label }) => label)).toEqual([`entry ${LAST - 1}`]);
    expect(view.disks["n4"]!.unreadable).toMatchObject({ kind: "torn" });
    expect(view.disks["n4"]!.note.text).toMatch(/^A torn tail of \d+ bytes/);
    const died = view.nodes["n4"]!.processSinceUs;
    expect(lost[0]!.endsAtUs).toBe(died);
    expect(view.run.marks.at(-1)).toEqual({
      atUs: died,
      kind: "powerLoss",
      subjects: ["n4"],
      predicate: "lost power",
      label: "n4 lost power",
      tone: "bad",
    });
    expect(view.events.some(({ what }) => plainText(what) === "n4's last write is torn.")).toBe(
      true,
    );
  });

  test("the last entry is on two disks and needs n1's fsync to commit", () => {
    expect(view.quorum).toEqual({
      index: LAST,
      needed: 3,
      holders: [
        { node: "n1", state: "memory" },
        { node: "n2", state: "disk" },
        { node: "n3", state: "disk" },
        { node: "n4", state: "none" },
        { node: "n5", state: "none" },
      ],
    });
    const matches = view.nodeNames.map((name) => view.logs[name]!.progress?.match);
    expect(matches).toEqual([LAST - 1, LAST, LAST - 1, LAST - 2, 0]);
    const { n1 } = view.readies;
    expect(n1).toMatchObject({ open: true, mustSync: true, gate: { state: "writing" } });
    const [, persist, sendAfter] = n1!.stages;
    expect(persist!.items).toMatchObject([
      { kind: "entry", index: LAST, durable: false, text: "the ISR of orders-1 becomes {n2, n3}" },
    ]);
    expect(sendAfter!.items).toMatchObject([
      { kind: "message", held: true, flight: { kind: "append", answer: true, to: "n2" } },
    ]);
    const { write } = view.nodes["n1"]!;
    expect(write).toMatchObject({ label: `entry ${LAST}`, sync: true, lost: false });
    expect(view.writes).toContainEqual(write);
    expect(n1!.gate).toMatchObject({ startedAtUs: write!.startedAtUs, endsAtUs: write!.endsAtUs });
    const share = (view.nowUs - write!.startedAtUs) / (write!.endsAtUs - write!.startedAtUs);
    expect(share).toBeGreaterThan(0.5);
    expect(share).toBeLessThan(0.9);
    expect(view.disks["n1"]!.faults.slow).toBe(true);
    // This is slower than any fsync on the other nodes.
    expect(n1!.syncHistoryUs.at(-1)).toBeGreaterThan(24_200);
  });

  test("n3's ack is in flight, but n1 has not sent one", () => {
    const acks = view.flights.filter((one) => isMoving(one) && one.caption === `ack ${LAST}`);
    expect(acks.length).toBeGreaterThan(0);
    for (const { from, to } of acks) expect([from, to]).toEqual(["n3", "n2"]);
  });

  test("an acks=all produce request waits for n4, and therefore for the last entry to commit", () => {
    const { partitions, requests, pending } = view;
    expect(partitions["orders-1"]).toMatchObject({
      leader: "n2",
      isr: ["n2", "n3", "n4"],
      proposedIsr: ["n2", "n3"],
      proposedInEntry: LAST,
      underReplicated: false,
    });
    const { highWatermark, replicaLogs } = partitions["orders-1"]!;
    expect(replicaLogs.map(({ node, logEndOffset }) => [node, logEndOffset])).toEqual([
      ["n2", highWatermark + 1],
      ["n3", highWatermark + 1],
      ["n4", highWatermark],
    ]);
    expect(requests.at(-1)).toMatchObject({
      kind: "produce",
      to: "n2",
      target: "orders-1",
      acks: "all",
      state: "waiting",
    });
    expect(pending).toMatchObject([
      { node: "n2", partition: "orders-1", acks: "all", what: `offset ${highWatermark}` },
    ]);
    expect(pending[0]!.waitsFor).toEqual(["n4"]);
    expect(view.logs["n2"]!.cells.at(-1)).toMatchObject({ index: LAST, command: "isr" });
  });

  test("four partitions are under-replicated, and one has no running leader", () => {
    const all = Object.values(view.partitions);
    const short = all.filter(({ underReplicated }) => underReplicated);
    expect(short.map(({ name }) => name)).toEqual(["orders-2", "orders-3", "orders-4", "users-0"]);
    const headless = all.filter(({ leaderAlive }) => !leaderAlive);
    expect(headless.map(({ name, leader }) => [name, leader])).toEqual([["orders-3", "n4"]]);
  });

  test("the status sentence and the events describe the situation", () => {
    const { sentence } = openedAsScenario();
    const { what, why, eventId } = sentence;
    expect(eventId).toBe(0);
    expect(plainText(what)).toBe(`Entry ${LAST} is one fsync away from a majority.`);
    expect(plainText(why)).toBe(
      "n2 and n3 have it on disk. " +
        "With n4 down and n5 unreachable, n1 must be the third, and its disk is slow.",
    );
    expect(what[0]).toEqual({ text: `Entry ${LAST}`, ref: `entry:${LAST}` });
    const sentences = view.events.map((event) => plainText(event.what));
    for (const text of [
      "You isolated n5.",
      "n2 is the Raft leader in term 3.",
      "n4 lost power.",
      "c1 sent a record to n2 for orders-1.",
      `n2 proposed entry ${LAST} (isr).`,
    ]) {
      expect(sentences).toContain(text);
    }
  });

  test("no invariant is violated", () => {
    expect(view.safety.violation).toBeNull();
    expect(view.losses).toEqual([]);
  });

  test("once n1's fsync completes, the entry is committed and the response arrives", () => {
    const { world } = stage;
    world.runUntil(viewAtUs! + 100_000);
    const after = stage.view();
    expect(after.summary.commit).toBeGreaterThanOrEqual(LAST);
    expect(after.partitions["orders-1"]!.isr).toEqual(["n2", "n3"]);
    expect(after.requests.at(-1)).toMatchObject({ state: "ok" });
  });
});
