import * as fc from "fast-check";
import { expect, test } from "vitest";
import { index, nodeId, term } from "../base/ids.ts";
import { scaled } from "../base/testScale.contract.ts";
import { confStateOf, decodeMessage, encodeMessage, message } from "./index.ts";
import type { Entry, Message, MessageType } from "./index.ts";
import { bytes } from "./testing/cluster.ts";
import { TestNode } from "./testing/testNode.ts";

const of = (type: MessageType, fields: Partial<Message> = {}): Message => ({
  ...message(type, nodeId(1)),
  from: nodeId(2),
  term: term(3),
  ...fields,
});

const entry: Entry = { term: term(3), index: index(1), type: "EntryNormal", data: bytes("x") };
const append = of("MsgApp", { entries: [entry] });
const LARGE = 2 ** 52 - 1;
const confState = { ...confStateOf([nodeId(1)]), learners: [nodeId(LARGE)], autoLeave: true };

const MESSAGES: readonly Message[] = [
  append,
  of("MsgApp", { entries: [{ ...entry, type: "EntryConfChangeV2", context: bytes("trace") }] }),
  of("MsgProp", { term: term(0), entries: [{ ...entry, data: bytes(""), context: bytes("") }] }),
  of("MsgAppResp", { reject: true, rejectHint: index(7), requestSnapshot: index(9) }),
  of("MsgVote", { priority: -5, commitTerm: term(0), context: bytes("CampaignTransfer") }),
  of("MsgHeartbeat", { to: nodeId(LARGE), from: nodeId(LARGE), commit: index(LARGE) }),
  of("MsgHeartbeatResp", { context: bytes("") }),
  of("MsgSnap", {
    snapshot: { metadata: { confState, index: index(5), term: term(2) }, data: bytes("state") },
  }),
];

test.each(MESSAGES)("a $type round-trips with exactly its fields", (sent) => {
  expect(decodeMessage(encodeMessage(sent))).toStrictEqual(sent);
});

test("the encoding is stable, so that nodes of different releases can communicate", () => {
  const hex = Buffer.from(encodeMessage(MESSAGES[1]!)).toString("hex");
  expect(hex).toMatchInlineSnapshot(
    `"f8074d736741707000000000000000010000000000000002000000000000000300000000000000000000000000000000020000000000000003000000000000000112456e747279436f6e664368616e676556320278010006067472616365000000000000000000000000000000000000000000000000000000"`,
  );
});

test("every truncation of a message is rejected", () => {
  for (const encoded of MESSAGES.map(encodeMessage)) {
    for (let length = 0; length < encoded.length; length++) {
      expect(decodeMessage(encoded.subarray(0, length))).toHaveProperty("error");
    }
  }
});

test("a mutated message is either rejected with a reason or valid", () => {
  const edits = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 });
  fc.assert(
    fc.property(fc.constantFrom(...MESSAGES), edits, (sent, changes) => {
      const encoded = encodeMessage(sent);
      for (const [at, byte] of changes) encoded[at % encoded.length] = byte;
      const decoded = decodeMessage(encoded);
      if ("error" in decoded) expect(decoded.error).toMatch(/^Malformed Raft message: .+\.$/s);
      else expect(decodeMessage(encodeMessage(decoded))).toStrictEqual(decoded);
    }),
    { numRuns: scaled(10_000) },
  );
});

test.each<[Uint8Array, string]>([
  [bytes(JSON.stringify(append)), "so it was not written by encodeMessage"],
  [encodeMessage(append).subarray(0, 20), "from at byte 16: the field does not fit"],
  [Uint8Array.of(...encodeMessage(append), 0, 0), "2 trailing bytes"],
  [
    encodeMessage(append).with(2, 0x58),
    'type must be a message type such as "MsgApp", not "XsgApp"',
  ],
  ["text" as never, "the input must be a Uint8Array"],
])("decoding names the problem: %#", (encoded, error) => {
  expect(decodeMessage(encoded)).toEqual({ error: expect.stringContaining(error) });
});

test.each<[Message, string]>([
  [
    JSON.parse(JSON.stringify(append)),
    "entries[0].data must be a Uint8Array, not an object (JSON does not preserve bytes; use encodeMessage)",
  ],
  [{ ...append, index: index(4) }, "entries[0].index must be 5, not 1"],
  [{ ...append, commit: index(NaN) }, "commit must be a non-negative integer below 2^52, not NaN"],
  [of("MsgHeartbeat", { term: term(0) }), "term must be at least 1 in a MsgHeartbeat, not 0"],
  [of("MsgSnap"), "snapshot must be an object, not null"],
  [of("Append" as never), 'type must be a message type such as "MsgApp", not "Append"'],
  [null as never, "the message must be an object, not null"],
])("step and encodeMessage give the same reason for a malformed message: %#", (sent, reason) => {
  const { node } = new TestNode(3);
  expect(node.malformedReason).toBeNull();
  expect([node.step(sent), node.malformedReason, node.term]).toEqual(["stepMalformed", reason, 0]);
  expect(() => encodeMessage(sent)).toThrow(`Cannot encode the Raft message: ${reason}.`);
});

test("a message for a storage thread cannot be encoded, because its responses would be lost", () => {
  const local = of("MsgStorageAppend", { responses: [append] });
  expect(() => encodeMessage(local)).toThrow("a MsgStorageAppend must not leave its node");
});
