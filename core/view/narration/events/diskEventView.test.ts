import { describe, expect, test } from "vitest";
import { index, nodeId, term } from "../../../base/index.ts";
import type { BrokerEvent } from "../../../broker/index.ts";
import { DISK_FAULTS } from "../../../machines/disk/diskFaults.ts";
import type { ActionBody, SimulationEvent } from "../../../sim/index.ts";
import { segmentFileName } from "../../../wal/index.ts";
import { applied, role, EventDescriber } from "../../testing/eventDescriber.contract.ts";

const running = (): EventDescriber => EventDescriber.running();
const textOf = (event: BrokerEvent | SimulationEvent, node = 2): string | null =>
  running().describe(node, event);

const done = (body: ActionBody, atUs = 9_000): SimulationEvent => ({
  kind: "actionTaken",
  action: { ...body, atUs },
});
const powerLost: SimulationEvent = {
  kind: "powerLost",
  lostBytes: 0,
  keptBytes: 0,
  writeInterrupted: false,
};
const recovered: Extract<BrokerEvent, { kind: "recovered" }> = {
  kind: "recovered",
  entryCount: 14,
  term: term(3),
  vote: nodeId(2),
  commit: index(13),
  snapshotIndex: index(0),
  segmentCount: 1,
  recordCount: 20,
  cutBytes: 0,
  ignored: [],
};

describe("narration of disk actions", () => {
  test("describes enabling and disabling each fault", () => {
    for (const fault of DISK_FAULTS) {
      const switched = (on: boolean) => textOf(done({ kind: "diskFault", node: 2, fault, on }));
      expect(switched(true)).toMatch(/^2 warn: .*n2.*\. .+\.$/);
      expect(switched(false)).toMatch(/^2 plain: .*n2.*\. .+\.$/);
      expect(switched(true)).not.toBe(switched(false));
    }
  });

  test("describes one-time faults", () => {
    expect(textOf(done({ kind: "tear", node: 2 }))).toBe(
      "2 warn: You set the next write on n2 to tear. " +
        "The power fails during that write, and only part of it reaches the disk.",
    );
    expect(textOf(done({ kind: "failSync", node: 2 }))).toContain("the next fsync on n2 to fail.");
    expect(textOf(done({ kind: "repair", node: 2 }))).toContain(
      "repairing n2. The cluster removes it",
    );
  });

  test("skips actions that a later event describes", () => {
    expect(textOf(done({ kind: "flipBit", node: 2, file: "f", byte: 1, bit: 0 }))).toBeNull();
    expect(textOf(done({ kind: "snapshot", node: 2 }))).toBeNull();
  });

  test("describes powering all nodes off or on as a single event", () => {
    const describer = running();
    const cutAtUs = 30_000;
    expect(describer.describe(0, done({ kind: "powerCut" }, cutAtUs), cutAtUs)).toMatch(
      /^2 bad: You powered off all nodes\./,
    );
    const lost = [1, 2, 3].map((node) => describer.describe(node, powerLost, cutAtUs));
    for (const text of lost) expect(text).toMatch(/^1 bad: n\d lost power\./);
    const onAtUs = 40_000;
    describer.describe(0, done({ kind: "powerOn" }, onAtUs), onAtUs);
    describer.describe(1, { kind: "processStarted", incarnation: 2 }, onAtUs);
    expect(describer.describe(1, recovered, onAtUs)).toMatch(/^1 ok: n1 recovered/);
    describer.describe(1, powerLost, onAtUs + 1);
    describer.describe(1, { kind: "processStarted", incarnation: 3 }, onAtUs + 2);
    expect(describer.describe(1, recovered, onAtUs + 2)).toMatch(/^2 ok: n1 recovered/);
  });
});

describe("narration of disk events", () => {
  test("describes flipped bits, torn writes and failed or lying fsyncs", () => {
    expect(textOf({ kind: "bitFlipped", file: segmentFileName(1), byte: 99, bit: 3 })).toBe(
      "2 bad: A bit flipped on n2's disk. Byte 99 of wal-1.log changed. " +
        "A node checks its log only when it starts.",
    );
    expect(textOf({ kind: "writeTorn", file: "wal-1.log", keptBytes: 1, lostBytes: 52 })).toBe(
      "2 bad: n2's last write is torn. Only 1 byte reached the disk; the other 52 did not.",
    );
    expect(textOf({ kind: "syncFailed" })).toContain("An fsync failed on n2.");
    expect(textOf({ kind: "syncLied" })).toContain("n2's disk lied about an fsync.");
    expect(textOf({ kind: "diskFull" })).toContain("n2's disk is full.");
    expect(textOf({ kind: "diskSpaceReturned" })).toContain("n2 is writing again.");
    expect(textOf({ kind: "diskWiped", generation: 1 })).toContain("n2's disk was wiped.");
  });

  test("describes corruption only once", () => {
    const describer = running();
    describer.describe(1, powerLost);
    describer.describe(1, { kind: "processStarted", incarnation: 2 });
    const sentence = "Segment 3, record 118 (byte 4711): its checksum is wrong; 4 follow.";
    expect(describer.describe(1, { kind: "damageFound", sentence })).toBe(
      `2 bad: n1 found corruption in its log. ${sentence}`,
    );
    expect(describer.describe(1, { kind: "stopped", reason: sentence })).toBeNull();
    expect(describer.describe(2, { kind: "stopped", reason: "the disk failed" })).toBe(
      "2 bad: n2 stopped. The disk failed.",
    );
  });

  test("describes starting from a snapshot and from an empty disk", () => {
    const describer = running();
    describer.describe(1, { kind: "processStarted", incarnation: 2 });
    describer.describe(1, { kind: "processStarted", incarnation: 3 });
    expect(describer.describe(1, { ...recovered, snapshotIndex: index(120) })).toContain(
      "n1 recovered from its disk: a snapshot up to entry 120, 14 entries, term 3.",
    );
    expect(describer.describe(1, { ...recovered, entryCount: 0, recordCount: 0 })).toContain(
      "n1 starts with an empty disk.",
    );
  });
});

describe("narration of segments and snapshots", () => {
  test("describes started and removed segments", () => {
    expect(textOf({ kind: "segmentStarted", segment: 4 })).toContain("n2 started log segment 4.");
    expect(textOf({ kind: "segmentsRemoved", from: 1, to: 3 })).toContain(
      "removed segments 1 to 3",
    );
    expect(textOf({ kind: "segmentsRemoved", from: 3, to: 3 })).toContain("removed segment 3 of");
  });

  test("marks a user-requested snapshot as important", () => {
    const taken = {
      kind: "snapshotTaken",
      index: index(120),
      term: term(3),
      sizeBytes: 900,
    } as const;
    const describer = running();
    expect(describer.describe(2, taken)).toMatch(/^1 ok: n2 took a snapshot up to entry 120\./);
    describer.describe(0, done({ kind: "snapshot", node: 2 }));
    expect(describer.describe(2, taken)).toMatch(/^2 ok: n2 took a snapshot/);
    expect(describer.describe(2, taken)).toMatch(/^1 ok/);
  });

  test("describes sent, lost and installed snapshots", () => {
    expect(textOf({ kind: "snapshotSent", to: nodeId(3), index: index(120) })).toContain(
      "n2 sent n3 a snapshot up to entry 120.",
    );
    expect(textOf({ kind: "snapshotSendFailed", to: nodeId(3) })).toContain("did not reach n3");
    const installed = { index: index(120), term: term(3), from: nodeId(2) };
    expect(textOf({ kind: "snapshotInstalled", ...installed }, 3)).toContain(
      "n3 installed a snapshot from n2, up to entry 120.",
    );
  });
});

describe("narration of membership changes", () => {
  const members = (voters: number[], learners: number[] = []): BrokerEvent => ({
    kind: "membershipChanged",
    voters: voters.map(nodeId),
    learners: learners.map(nodeId),
  });

  test("describes removal, rejoining and promotion when the leader applies them", () => {
    const describer = running();
    expect(describer.describe(1, members([1, 2]))).toBeNull();
    expect(describer.describe(2, members([1, 2]))).toBe(
      "2 warn: n3 is no longer a voter. The remaining voters are n1 and n2.",
    );
    expect(describer.describe(2, members([1, 2]))).toBeNull();
    expect(describer.describe(2, members([1, 2], [3]))).toMatch(/^2 ok: n3 is a learner\./);
    expect(describer.describe(1, members([1, 2], [3]))).toBeNull();
    expect(describer.describe(2, members([1, 2, 3]))).toMatch(/^2 ok: n3 is a voter again\./);
    expect(describer.describe(2, members([1, 2, 3, 4]))).toMatch(/^2 ok: n4 is a voter now\./);
    const campaign = {
      kind: "roleChanged",
      from: "follower",
      to: "candidate",
      term: 4 as never,
      cause: "electionTimeout",
    } as const;
    // A candidate counts by the last configuration that it has applied.
    expect(describer.describe(1, campaign)).toContain("it needs 2 of 2 votes.");
    describer.describe(1, members([1, 2, 3, 4]));
    expect(describer.describe(1, campaign)).toContain("it needs 3 of 4 votes.");
  });

  test("describes repeated join requests only once each time the node starts", () => {
    const describer = running();
    const ask: BrokerEvent = { kind: "joinAsked", generation: 1 };
    expect(describer.describe(3, ask)).toContain("n3 asked to join the cluster.");
    expect(describer.describe(3, ask)).toBeNull();
    describer.describe(3, powerLost);
    describer.describe(3, { kind: "processStarted", incarnation: 2 });
    expect(describer.describe(3, ask)).toContain("n3 asked to join the cluster.");
  });

  test("describes membership changes in the metadata", () => {
    const describer = running();
    const node = nodeId(3);
    const say = (at: number, command: Parameters<typeof applied>[1]) =>
      describer.describe(2, applied(at, command));
    expect(say(10, { kind: "removeNode", node, generation: 1 })).toContain(
      "n3 was removed from the cluster. Entry 10 is committed: it left every ISR",
    );
    expect(say(11, { kind: "admitNode", node, address: "n3", generation: 1 })).toContain(
      "n3 was admitted",
    );
    expect(say(12, { kind: "addNode", node, address: "n3", generation: 1 })).toContain(
      "n3 is a member of the cluster again.",
    );
    expect(say(13, { kind: "addNode", node, address: "n3", generation: 0 })).toBeNull();
    describer.describe(2, role("leader", "follower", 4, "higherTerm"));
    expect(describer.describe(2, members([1]))).toBeNull();
  });
});
