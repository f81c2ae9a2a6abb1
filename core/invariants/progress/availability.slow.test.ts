import { afterEach, describe, expect, test, vi } from "vitest";
import { PRODUCTION_LIMITS } from "../../broker/productionConfig.ts";
import { nodeId } from "../../base/ids.ts";
import type { Broker } from "../../broker/index.ts";
import { RaftPartitions } from "../../broker/multiraft/raftPartitions.ts";
import { VoterLag } from "../../broker/multiraft/voterLag.ts";
import { LedPartition } from "../../broker/replicas/ledPartition.ts";
import type { ReplicationMode } from "../../metadata/topicOptions.ts";
import { RawNode } from "../../raft/index.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { ActionBody } from "../../actions/actions.ts";
import type { Disk } from "../../machines/disk/disk.ts";
import { FAST_IO } from "../../explore/profiles/options.ts";
import { HEALTHY_LINK } from "../../machines/network/linkFaults.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import { World } from "../../world/world.ts";

const PARTITION = { topic: "orders", partition: 0 } as const;
const PRODUCE = {
  kind: "produce",
  ...PARTITION,
  key: "k",
  value: "v",
  acks: -1,
  node: null,
} as const;
const HEALTH = { kind: "admin", command: { kind: "health" } } as const;

const moveTo = (...nodes: number[]): ActionBody => ({
  kind: "admin",
  command: { kind: "reassign", ...PARTITION, replicas: nodes.map(nodeId) },
});

afterEach(() => void vi.restoreAllMocks());

/** Five brokers, of which n5 is the controller, and a partition on n1, n2 and n3. */
class Cluster {
  readonly world = new World({
    seed: 1,
    options: {
      ...DEFAULT_RUN_OPTIONS,
      ...FAST_IO,
      nodeCount: 5,
      checkProgress: true,
      ...PRODUCTION_LIMITS,
      replicaLagTimeMaxUs: 10_000_000,
      // The faults that these tests plant would fail an earlier check.
      skippedInvariants: ["partitions-recover", "high-watermark-waits"],
    },
    actions: [],
  });

  constructor(replicationMode: ReplicationMode, configs?: string) {
    const sizes = { partitionCount: 1, replicationFactor: 3, minInsyncReplicas: 2 };
    const more = { replicationMode, ...(configs !== undefined && { configs }) };
    this.play(1, { kind: "timeOut", node: 5 });
    this.play(7, { kind: "createTopic", topic: "orders", ...sizes, ...more });
    expect(this.broker(5).metadata.partitions.get("orders-0")!.replicas).toEqual([1, 2, 3]);
  }

  broker(node: number): Broker {
    return this.world.processes[node - 1]!.broker!;
  }

  /** Returns the violation as "Invariant: text", or null. */
  play(seconds: number, ...actions: ActionBody[]): string | null {
    const { world } = this;
    for (const action of actions)
      if (world.violation === null) expect(world.act(action)).toEqual({ ok: true });
    world.runUntil(world.nowUs + seconds * 1_000_000);
    return world.violation && `${world.violation.rule}: ${world.violation.text}`;
  }
}

describe("An operation does no harm", () => {
  /** Makes leaders believe that all members have all entries. */
  function trustAllMembers(): void {
    // oxlint-disable-next-line typescript/unbound-method -- It is called on its object.
    const { status } = RawNode.prototype;
    vi.spyOn(RawNode.prototype, "status").mockImplementation(function (this: RawNode) {
      const real = status.call(this);
      const progress = real.progress.map((one) => ({
        ...one,
        match: real.commit,
        state: "replicate" as const,
      }));
      return { ...real, progress };
    });
  }

  test("a move must not make a dead replica necessary", () => {
    const cluster = new Cluster("raft");
    trustAllMembers();
    expect(cluster.play(8, { kind: "kill", node: 2 }, moveTo(1, 2))).toMatch(
      /^An operation does no harm: Although n1 and n3 stayed up .* no quorum without n2/,
    );
  });

  test.each(["raft", "isr"] as const)("a move to a dead broker may wait in %s mode", (mode) => {
    const cluster = new Cluster(mode);
    expect(cluster.play(8, { kind: "kill", node: 4 }, moveTo(1, 4), PRODUCE)).toBeNull();
    expect(cluster.world.history.acknowledged).toHaveLength(1);
  });

  test("a replica that fails after the move may take the smaller group with it", () => {
    const cluster = new Cluster("raft");
    cluster.play(2, moveTo(1, 2));
    expect(cluster.play(10, { kind: "kill", node: 2 }, PRODUCE)).toBeNull();
    expect(cluster.world.history.acknowledged).toEqual([]);
  });

  test("so may a distant replica whose disk fills up", () => {
    const cluster = new Cluster("raft");
    const link = { ...HEALTHY_LINK, bothWays: true, extraLatencyUs: 250_000 };
    cluster.play(
      0,
      ...[1, 3, 4, 5].map((to) => ({ kind: "setLink", from: 2, to, ...link }) as const),
    );
    const capacityBytes = (cluster.world.disk(nodeId(2)) as Disk).usedBytes + 3_000;
    cluster.play(8, { kind: "limitDisk", node: 2, capacityBytes }, moveTo(1, 2));
    expect(cluster.broker(5).metadata.partitions.get("orders-0")!.replicas).toEqual([1, 2]);
    const large = { ...PRODUCE, value: "v".repeat(1_000) };
    cluster.play(1, large, large, large, large);
    expect(cluster.play(10, PRODUCE)).toBeNull();
    expect(cluster.broker(2).isDiskFull).toBe(true);
  });

  test("writes must not wait for a replica that is being added", () => {
    const cluster = new Cluster("isr");
    cluster.play(7, { kind: "kill", node: 4 });
    cluster.play(1, moveTo(1, 2, 4));
    vi.spyOn(LedPartition.prototype, "isInMaximalIsr").mockReturnValue(true);
    expect(cluster.play(4, PRODUCE)).toMatch(
      /^An operation does no harm: .* offset 0 is not committed/,
    );
  });
});

describe("A healthy report is true", () => {
  function starveVoter(): Cluster {
    const cluster = new Cluster("raft");

    const { raft } = cluster.broker(3).raftPartitions!.groups.get("orders-0")!;
    const step = raft.step.bind(raft);
    vi.spyOn(raft, "step").mockImplementation((m) => (m.type === "MsgApp" ? "ok" : step(m)));
    cluster.play(7, PRODUCE);
    return cluster;
  }

  test("a voter that lacks records must be reported", () => {
    vi.spyOn(VoterLag.prototype, "measure").mockReturnValue();
    expect(starveVoter().play(1, HEALTH)).toMatch(
      /^A healthy report is true: n5 reported "healthy", .* with only n1 and n2 in sync/,
    );
  });

  test("a broker that reports the voter passes", () => {
    expect(starveVoter().play(1, HEALTH)).toBeNull();
  });

  test.each(["raft", "isr"] as const)("a recent crash need not be known in %s mode", (mode) => {
    const cluster = new Cluster(mode);
    cluster.play(0.5, { kind: "kill", node: 3 });
    expect(cluster.play(5, HEALTH)).toBeNull();
    expect(cluster.world.history.requests.at(-1)!.outcome).toMatchObject({
      result: { facts: [{ value: "healthy" }] },
    });
  });
});

describe("Writes are acknowledged", () => {
  const rejectAll = (): void =>
    void vi
      .spyOn(RaftPartitions.prototype, "propose")
      .mockReturnValue(ErrorCode.NOT_LEADER_OR_FOLLOWER);

  test("an idempotent record is no exception", () => {
    const cluster = new Cluster("raft");
    rejectAll();
    expect(cluster.play(7, { ...PRODUCE, idempotent: true })).toMatch(/^Writes are acknowledged/);
  });

  test.each(["retention.ms=60000", "max.message.bytes=1000"])("%s is no excuse", (configs) => {
    const cluster = new Cluster("raft", configs);
    rejectAll();
    expect(cluster.play(7, PRODUCE)).toMatch(/^Writes are acknowledged/);
  });

  test("a config may reject a record", () => {
    const cluster = new Cluster("raft", "max.message.bytes=20");
    expect(cluster.play(7, PRODUCE)).toBeNull();
    expect(cluster.world.history.operations.at(-1)!.state).toBe("gaveUp");
  });

  test("a move is no excuse", () => {
    const cluster = new Cluster("raft");
    rejectAll();
    cluster.play(0.05, moveTo(1, 2, 4));
    expect(cluster.play(7, PRODUCE)).toMatch(/^Writes are acknowledged/);
  });
});
