import { expect, test } from "vitest";
import { Cluster } from "../../sim/testing/cluster.contract.ts";

const syncedBy = (cluster: Cluster, node: number): number =>
  cluster.broker(node).wal!.durableSequence;

/** Lets an isolated node campaign until its log is longer than `sequence`. */
function writePast(cluster: Cluster, node: number, sequence: number): void {
  while (syncedBy(cluster, node) <= sequence + 5) {
    cluster.act({ kind: "timeOut", node });
    cluster.wait(0.1);
  }
}

/** A snapshot does not show as a copy, so only the marks can expose it. */
function rollBack(cluster: Cluster, node: number): void {
  cluster.act({ kind: "restoreDisk", node, method: "snapshot" });
}

function reboot(cluster: Cluster, node: number): void {
  cluster.each("kill", [node]);
  cluster.each("restart", [node]);
}

test("a founder with a wiped disk writes nothing while it is isolated, and is then repaired", () => {
  const cluster = new Cluster({ preVote: false });
  cluster.produce();
  cluster.act({ kind: "cut", nodes: [2] });
  cluster.each("wipeDisk", [2]);
  cluster.each("restart", [2]);
  cluster.wait(5);
  expect(cluster.broker(2).wal).toBeNull();
  cluster.act({ kind: "heal" });
  cluster.wait(10);
  cluster.expectRepaired(2, 1);
});

test.each([0, 8])(
  "an old backup is detected after the node has written past its mark and restarted %i times",
  (restarts) => {
    const cluster = new Cluster({ preVote: false });
    // The lost records and their replacements then both begin at a start.
    cluster.each("kill", [2]);
    cluster.each("backUpDisk", [2]);
    cluster.each("restart", [2]);
    cluster.wait(4);
    cluster.produce();
    const mark = syncedBy(cluster, 2);
    cluster.act({ kind: "cut", nodes: [2] });
    rollBack(cluster, 2);
    cluster.each("restart", [2]);
    writePast(cluster, 2, mark);
    for (let left = restarts; left > 0; left--) {
      reboot(cluster, 2);
      writePast(cluster, 2, syncedBy(cluster, 2));
    }
    cluster.act({ kind: "heal" });
    cluster.wait(10);
    cluster.expectRepaired(2, 1);
  },
);

test("a peer that is behind does not vouch for an outdated disk, and passes on the evidence", () => {
  const cluster = new Cluster({ nodeCount: 5, preVote: false }, "isr", 5);
  cluster.each("kill", [5]);
  cluster.wait(5);
  cluster.each("backUpDisk", [2]);
  cluster.produce();
  const mark = syncedBy(cluster, 2);
  cluster.act({ kind: "cut", nodes: [2, 5] });
  rollBack(cluster, 2);
  cluster.each("restart", [2, 5]);
  writePast(cluster, 2, mark);
  cluster.each("kill", [2]);
  cluster.act({ kind: "heal" });
  cluster.wait(5);
  cluster.each("restart", [2]);
  cluster.wait(10);
  cluster.expectRepaired(2, 1);
});

test("the right disk is accepted after a wrong one was exposed", () => {
  const cluster = new Cluster({ preVote: false }, "isr", 1);
  cluster.produce();
  cluster.act({ kind: "cut", nodes: [2] });
  cluster.each("backUpDisk", [2]);
  cluster.each("wipeDisk", [2]);
  cluster.each("restart", [2]);
  cluster.act({ kind: "heal" });
  cluster.wait(5);
  expect(cluster.broker(2).outOfService).toMatch(/is empty.*Restore that disk/);
  rollBack(cluster, 2);
  cluster.each("restart", [2]);
  cluster.act({ kind: "timeOut", node: 2 });
  cluster.wait(8);
  expect(cluster.broker(2)).toMatchObject({ isInService: true, generation: 0 });
  expect(cluster.records(2)).toBe(1);
});

test("the right disks are accepted after two wrong ones have restarted and heard each other", () => {
  const cluster = new Cluster({});
  cluster.produce();
  cluster.each("kill", [1, 2]);
  for (const fault of ["backUpDisk", "wipeDisk", "restart"] as const) cluster.each(fault, [1, 2]);
  cluster.wait(5);
  for (const node of [1, 2]) {
    reboot(cluster, node);
    cluster.wait(2);
    expect(cluster.broker(node).outOfService).toContain("is empty");
  }
  for (const node of [1, 2]) rollBack(cluster, node);
  cluster.each("restart", [1, 2]);
  cluster.wait(10);
  for (const node of [1, 2]) cluster.expectRepaired(node, 0);
});

test("a broker with a lost disk ignores the mark of another wrong disk, like any broker", () => {
  const cluster = new Cluster({}, "isr", 1);
  cluster.produce();
  cluster.each("wipeDisk", [2]);
  cluster.each("restart", [2]);
  cluster.wait(5);
  const lost = cluster.broker(2);
  const known = lost.diskMarks.find(({ node }) => node === 1)!;
  const marks = [{ ...known, starts: [{ id: 999, afterSequence: 0 }] }];
  const stamp = { diskId: "", generation: 0, marks };
  const request = { api: "diskStatus" } as const;
  const message = { kind: "request", correlationId: 1, generation: 0, request, stamp } as const;
  lost.step({ kind: "peerMessage", from: known.node, message }, cluster.world.nowUs);
  expect(lost.outOfService).toContain("is empty");
  expect(lost.diskMarks).toContainEqual(known);
});

test("a disk that only lacks records is not called forked after a restart", () => {
  const cluster = new Cluster({}, "raft", 1);
  cluster.each("backUpDisk", [2]);
  cluster.produce();
  rollBack(cluster, 2);
  cluster.each("restart", [2]);
  cluster.wait(5);
  reboot(cluster, 2);
  cluster.wait(5);
  expect(cluster.broker(2).outOfService).toContain("its write-ahead log ends at record");
});

test("a backup that lacks only campaigns that no peer has heard of is accepted", () => {
  const cluster = new Cluster({ preVote: false });
  cluster.act({ kind: "cut", nodes: [2] });
  cluster.each("backUpDisk", [2]);
  writePast(cluster, 2, syncedBy(cluster, 2));
  rollBack(cluster, 2);
  cluster.wait(1);
  cluster.act({ kind: "heal" });
  cluster.each("restart", [2]);
  cluster.act({ kind: "timeOut", node: 2 });
  cluster.wait(8);
  cluster.expectRepaired(2, 0);
});

test("an intact disk passes after any number of restarts, of which its mark keeps only the last", () => {
  const cluster = new Cluster({ nodeCount: 5 }, "isr", 5);
  cluster.each("kill", [5]);
  for (let left = 6; left > 0; left--) {
    reboot(cluster, 2);
    cluster.wait(4);
  }
  cluster.each("restart", [5]);
  cluster.wait(5);
  cluster.expectRepaired(2, 0);
  expect(cluster.broker(5).diskMarks.find(({ node }) => node === 2)?.starts).toHaveLength(4);
});

test("the only replica of a Raft partition does not lead with an outdated disk", () => {
  const cluster = new Cluster({}, "raft", 1);
  cluster.each("backUpDisk", [2]);
  cluster.produce();
  cluster.act({ kind: "cut", nodes: [2] });
  rollBack(cluster, 2);
  cluster.each("restart", [2]);
  cluster.wait(5);
  cluster.act({ kind: "heal" });
  cluster.wait(5);
  expect(cluster.broker(2).outOfService).toMatch(/is outdated.*"delete-topic orders"/);
});
