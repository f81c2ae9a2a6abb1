/** Other releases read these bytes. A change needs a new version, and the old bytes must stay readable. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { index, nodeId, term } from "../../base/ids.ts";
import { COMMAND } from "../../replicate/codec.ts";
import { NOTICES } from "../../replicate/packet.ts";
import { ReplicatedState } from "../../replicate/replicatedState.ts";
import { encodeRequest } from "../../replicate/request.ts";
import { DiskMarks } from "../../broker/identity/diskMarks.ts";
import { Roster } from "../../replicate/roster.ts";
import { confStateOf } from "../../raft/index.ts";
import { message } from "../../raft/message.ts";
import { PeerAdmission } from "./peerAdmission.ts";
import { CODEC } from "./codec.ts";
import { readIdentity, writeIdentity } from "./identity.ts";
import { decodePacket, encodePacket, failureIn, RELEASE, releaseProblem } from "./protocol.ts";
import { SnapshotSender } from "./snapshotStream.ts";

const ENTRY = "Q0hSMQAAAAABAAAAAAAAAAkAAAAAAAAAAgAAAAAAAAABAAAAAAAAAAH/D28iAm9wIgZ1bmxvY2t7AQ==";
const SNAPSHOT =
  "Q0hTMf8PbyIGcm9zdGVybyIFc2VhdHNBAW8iAmlkSQIiB2FkZHJlc3MiDjEyNy4wLjAuMTo3MDAxIgRyb2xlIgV2b3RlciIJaXNMZWF2aW5nRiIFc2luY2VJAHsFJAABIgZuZXh0SWRJBHsCIghzZXNzaW9uc0EBbyICaWRJAiIFc3RhcnRJEiIEbGFzdEkCIgdyZXN1bHRzQQFBAkkCVCQAAiQAAXsEJAABIgVzdGF0ZTsiBGRvb3IiA0FubjoCewM=";

test("the entries and snapshots of release 0.7.0 stay readable", () => {
  const seen: unknown[] = [];
  const machine = {
    apply: seen.push.bind(seen),
    snapshot: () => seen,
    restore: seen.push.bind(seen),
  };
  const state = new ReplicatedState({ founders: [], machine, codec: CODEC, version: 2 });
  const metadata = { index: index(5), term: term(1), confState: confStateOf([]) };
  state.restore({ metadata, data: Buffer.from(SNAPSHOT, "base64") });
  const entry = { type: "EntryNormal", term: term(1), data: Buffer.from(ENTRY, "base64") } as const;
  for (const at of [6, 7]) state.apply({ ...entry, index: index(at) }, () => {});
  expect(seen).toEqual([new Map([["door", "Ann"]]), { op: "unlock" }, 6]);
  expect(state.roster.seats).toMatchObject([{ id: 1, address: "127.0.0.1:7001", role: "voter" }]);
  expect(state.sessions.get(nodeId(1))!.results).toEqual([
    [1, true],
    [2, 3],
  ]);
});

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");
const METADATA = { index: index(5), term: term(1), confState: confStateOf([nodeId(1)]) };
const IDENTITY = {
  id: nodeId(2),
  address: "b:1",
  founders: ["a:1"],
  cluster: { id: "C", version: 2 },
  start: 9,
  disks: { 1: "A", 2: "B" },
  contact: "a:1",
  formerDisks: ["F"],
};

function emptyState(): ReplicatedState {
  const machine = { apply: () => [7], snapshot: () => "state", restore() {} };
  const migration = { command: () => 0, state: () => "" };
  return new ReplicatedState({
    founders: ["a:1"],
    machine,
    migration,
    codec: CODEC,
    version: 4,
  });
}

function requestOf(kind: Parameters<typeof encodeRequest>[0]["kind"], value: unknown): Uint8Array {
  const numbers = { id: nodeId(1), start: 2, serial: 3, previous: 0, floor: 1 };
  return encodeRequest({ kind, ...numbers, payload: CODEC.encode(value, COMMAND, 3) });
}

const apply = (state: ReplicatedState, data: Uint8Array): void =>
  state.apply({ type: "EntryNormal", index: index(1), term: term(1), data }, () => {});

test("entry 1", () => {
  const kinds = ["command", "add", "remove", "keep", "upgrade", "release"] as const;
  expect(kinds.map((kind) => requestOf(kind, 0)[4])).toEqual([0, 1, 2, 3, 4, 5]);
  expect(hex(requestOf("command", Buffer.of(1)))).toMatchInlineSnapshot(
    `"43485231000000000100000000000000020000000000000003000000000000000000000000000000014101"`,
  );
});

test("snapshot 2 is read, and written again in version 3", () => {
  const data = Buffer.from(
    "Q0hTMv8PbyIHY2x1c3Rlcm8iAmlkIgFDIgd2ZXJzaW9uSQR7AiIGcm9zdGVybyIFc2VhdHNBAW8iAmlkSQIiB2FkZHJlc3MiA2E6MSIEcm9sZSIFdm90ZXIiCWlzTGVhdmluZ0YiBXNpbmNlSQB7BSQAASIGbmV4dElkSQR7AiIIc2Vzc2lvbnNBAW8iAmlkSQIiBXN0YXJ0SQQiBGxhc3RJBiIHcmVzdWx0c0EBQQJJBlwKCf8PQQFJDiQAASQAAiQAAXsEJAABIgVzdGF0ZSIFc3RhdGV7BA==",
    "base64",
  );
  const state = emptyState();
  apply(state, requestOf("upgrade", IDENTITY.cluster));
  apply(state, requestOf("command", 0));
  const restored = emptyState();
  restored.restore({ metadata: METADATA, data });
  expect([restored.cluster, restored.roster.save()]).toEqual([state.cluster, state.roster.save()]);
  const [[serial, result]] = restored.sessions.get(nodeId(1))!.results as [[number, Uint8Array]];
  expect([serial, CODEC.decode(result)]).toEqual([3, [7]]);
  expect(Buffer.from(restored.snapshot() as Uint8Array).toString("latin1", 0, 4)).toBe("CHS3");
});

test("snapshot 3", () => {
  const state = emptyState();
  apply(state, requestOf("upgrade", { id: "C", version: 3 }));
  apply(state, requestOf("command", 0));
  expect(hex(state.snapshot() as Uint8Array)).toMatchInlineSnapshot(
    `"43485333a467636c7573746572a262696461436776657273696f6e0366726f73746572a265736561747381a562696401676164647265737363613a3164726f6c6565766f7465726969734c656176696e67f46573696e636500666e6578744964026873657373696f6e7381a46269640165737461727402646c6173740367726573756c7473818203428107657374617465657374617465"`,
  );
});

test("snapshot 4 differs only in its number, until a value needs it", () => {
  const [third, fourth] = [3, 4].map((version) => {
    const state = emptyState();
    apply(state, requestOf("upgrade", { id: "C", version }));
    return Buffer.from(state.snapshot() as Uint8Array).toString("latin1");
  });
  expect(fourth).toBe(third!.replace("CHS3", "CHS4").replace("version\x03", "version\x04"));
});

test("member.json 2", () => {
  const directory = mkdtempSync(join(tmpdir(), "chronik-formats-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "wal-00000000000000000001.log"), "");
  writeIdentity(directory, IDENTITY);
  const text = readFileSync(join(directory, "member.json"), "utf8");
  expect(text.replaceAll(/\s/g, "")).toMatchInlineSnapshot(
    `"{"version":2,"id":2,"address":"b:1","founders":["a:1"],"cluster":{"id":"C","version":2},"start":9,"disks":{"1":"A","2":"B"},"contact":"a:1","formerDisks":["F"]}"`,
  );
  expect(readIdentity(directory)).toEqual(IDENTITY);
});

test("protocol 2: the handshake, the notices and a message", () => {
  const marks = new DiskMarks([], { node: IDENTITY.id, generation: 0, lastSequence: 5 }, 7);
  const opened = { identity: IDENTITY, files: { marks } } as never;
  const { introduction } = new PeerAdmission("", opened, () => Roster.of(["a:1", "b:1"]));
  expect(JSON.stringify(introduction)).toMatchInlineSnapshot(
    `"{"version":2,"oldestVersion":2,"clusterVersion":4,"address":"b:1","identity":{"id":2,"address":"b:1","founders":["a:1"],"cluster":{"id":"C","version":2},"start":9,"disks":{"1":"A","2":"B"},"contact":"a:1","formerDisks":["F"]},"isStarting":true,"members":[1,2],"voters":[1,2],"marks":[{"node":2,"generation":0,"sequence":5,"starts":[{"id":7,"afterSequence":5}]}],"roster":{"seats":[{"id":1,"address":"a:1","role":"voter","isLeaving":false,"since":0},{"id":2,"address":"b:1","role":"voter","isLeaving":false,"since":0}],"nextId":3}}"`,
  );
  expect(hex(encodePacket({ synced: 5 }))).toBe("534014000000000000");
  expect(hex(encodePacket({ snapshotProblem: "ü" }))).toBe("50c3bc");
  expect(NOTICES.map((notice) => `${notice} ${hex(encodePacket(notice))}`)).toMatchInlineSnapshot(`
    [
      "probe 00",
      "removed 01",
      "stalling 02",
      "resumed 03",
    ]
  `);
  expect(
    hex(encodePacket({ ...message("MsgHeartbeat", nodeId(2)), term: term(3) })),
  ).toMatchInlineSnapshot(
    `"f80d4d73674865617274626561740000000000000002000000000000000000000000000000030000000000000000000000000000000001000000000000000000000000000000000000000000000000000000"`,
  );
});

test("protocol 2: a snapshot's stream", async () => {
  const socket = Object.assign(new PassThrough(), { setTimeout() {} });
  let accept = (): unknown => null;
  const sender = new SnapshotSender(1_000, {
    connect: (_to, _size, accepted) => ((accept = accepted), socket as never),
    sent() {},
  });
  const frames: string[] = [];
  socket.on("data", (frame) => frames.push(hex(frame)));
  sender.send(
    { ...message("MsgSnap", nodeId(2)), term: term(3) },
    { metadata: METADATA, data: Uint8Array.of(1, 2) },
  );
  accept();
  await vi.waitFor(() => expect(frames).toHaveLength(2));
  socket.destroy();
  expect(frames).toMatchInlineSnapshot(`
    [
      "00000006b6cc42920102",
      "00000074c718dde4f8084d7367536e617000000000000000020000000000000000000000000000000300000000000000000000000000000000010000000000000000000000000000000000000000000000000000010021020000000000000001010101000000000000000000050000000000000001000100",
    ]
  `);
});

test("the next release is a peer, and its notices are skipped", () => {
  const next = { ...RELEASE, version: RELEASE.version + 1, oldestVersion: RELEASE.version };
  expect(releaseProblem(next)).toBeNull();
  expect(decodePacket(Uint8Array.of(NOTICES.length))).toBeNull();
  expect(releaseProblem({ ...next, oldestVersion: next.version })).toMatch(/one release at a time/);
});

test.each([
  ["a refusal of 0.7.0", { failure: { code: "FAILED" } }],
  ["an introduction of 0.8.0", { version: 2, oldestVersion: 2, clusterVersion: 2, address: "a:1" }],
])("%s is answered with the upgrade step", (_, response) => {
  expect(failureIn(response)).toEqual({
    code: "INCOMPATIBLE_RELEASE",
    message: expect.stringMatching(/needs 3\. .* stop all nodes/),
  });
});

test("release 0.9.0 is a peer", () => {
  expect(failureIn({ version: 2, oldestVersion: 2, clusterVersion: 3 })).toBeNull();
});

test("data of a later release stops the node, and is not passed to the migration", () => {
  const tooNew = expect.objectContaining({ code: "INCOMPATIBLE_RELEASE" });
  expect(() => apply(emptyState(), requestOf("command", 0).fill(9, 4, 5))).toThrow(tooNew);
  expect(() => apply(emptyState(), requestOf("upgrade", { id: "C", version: 5 }))).toThrow(tooNew);
  expect(() => emptyState().restore({ metadata: METADATA, data: Buffer.from("CHS5") })).toThrow(
    tooNew,
  );
});
