import { expect, test } from "vitest";
import { assert } from "../../base/assert.ts";
import { NO_NODE, index, nodeId } from "../../base/ids.ts";
import { DEFAULT_TOPIC_CONFIG } from "../../metadata/index.ts";
import type { ClusterMetadata } from "../../metadata/index.ts";
import { confStateOf } from "../../raft/index.ts";
import { seenEpochs } from "../../metadata/clusterMetadata.ts";
import { nextForPartition } from "../controller/elector.ts";
import { applyAll, fence, inRacks, nodesOf, withTopic } from "../testing/metadataOf.ts";
import { adminText } from "./adminText.ts";
import { parseAdminCommand } from "./commandLine.ts";
import { rebalance } from "./partitionChanges.ts";
import { isRead, readCluster } from "./reads.ts";
import type { KnownCluster } from "./reads.ts";
import { createPartitions } from "./topicChanges.ts";

/** Runs a command line and returns the text of its result. */
function transcript(known: KnownCluster, line: string): string {
  const parsed = parseAdminCommand(line);
  if (!parsed.ok) return parsed.message;
  assert(isRead(parsed.command), "expected a read-only command");
  const step = readCluster(known, parsed.command);
  return step.kind === "done"
    ? adminText(step.result)
    : step.kind === "rejected"
      ? step.message
      : "";
}

/** The metadata after applying all of the elector's proposals. */
function elected(before: ClusterMetadata): ClusterMetadata {
  for (const partition of before.partitions.values()) {
    const command = nextForPartition(before, partition);
    if (command !== null) return elected(applyAll(before, command));
  }
  return before;
}

function knownOf(metadata: ClusterMetadata): KnownCluster {
  const confState = { ...confStateOf([1, 2, 3].map(nodeId)), learners: [nodeId(4)] };
  return { metadata, appliedIndex: index(42), controller: nodeId(2), confState };
}

const whole = withTopic(
  withTopic(nodesOf(4), "orders", 3, 3, { minInsyncReplicas: 3 }),
  "lonely",
  4,
  1,
);
const moved = applyAll(whole, {
  kind: "reassignPartition",
  ...seenEpochs(whole.partitions.get("orders-0")!),
  replicas: [4, 2, 3].map(nodeId),
});
const known = knownOf(elected(fence(moved, 3)));

test("all commands describe a healthy cluster", () => {
  expect(transcript(knownOf(whole), "health")).toMatchInlineSnapshot(`
    "health: healthy
    if n1, n2, n3 or n4 fails: partitions of lonely go offline; partitions of orders stop accepting acks=all

    (none)"
  `);
  expect(transcript(knownOf(whole), "isr-status")).toMatchInlineSnapshot(`
    "under-replicated: 0
    under min ISR: 0
    offline: 0

    (none)"
  `);
});

test("all commands describe a cluster with a broker down", () => {
  expect(transcript(known, "status")).toMatchInlineSnapshot(`
    "controller: n2
    voters: n1, n2, n3
    learners: n4
    members: 4
    fenced: n3
    topics: 2
    partitions: 7
    under-replicated: 0
    under min ISR: 3
    offline: 1
    applied index: 42
    metadata hash: 2524710465"
  `);
  expect(transcript(known, "health")).toMatchInlineSnapshot(`
    "health: critical
    if n1 or n2 fails: the controller loses its quorum; partitions of orders and lonely go offline
    if n4 fails: partitions of lonely go offline

    problem        where
    offline        lonely-2
    under min ISR  orders-0
    under min ISR  orders-1
    under min ISR  orders-2
    fenced         n3"
  `);
  expect(transcript(known, "list-nodes")).toMatchInlineSnapshot(`
    "controller: n2

    node  address  state   raft     broker epoch  disk  leads  keeps
    n1    n1:9092  alive   voter               1     0      2      3
    n2    n2:9092  alive   voter               1     0      2      3
    n3    n3:9092  fenced  voter               1     0      0      4
    n4    n4:9092  alive   learner             1     0      2      4"
  `);
  expect(transcript(known, "list-partitions")).toMatchInlineSnapshot(`
    "topic   partition  leader  leader epoch  replicas        ISR     state
    lonely          0  n1                 0  n1              n1      whole
    lonely          1  n2                 0  n2              n2      whole
    lonely          2  none               1  n3              n3      offline
    lonely          3  n4                 0  n4              n4      whole
    orders          0  n1                 0  n4, n2, n3, n1  n2, n1  under min ISR
    orders          1  n2                 0  n2, n3, n4      n2, n4  under min ISR
    orders          2  n4                 1  n3, n4, n1      n4, n1  under min ISR"
  `);
  expect(transcript(known, "describe orders")).toMatchInlineSnapshot(`
    "topic: orders
    topic id: 00000000000000000000000000000001
    partitions: 3
    replication factor: 3
    replication.mode: isr
    min.insync.replicas: 3
    unclean.leader.election.enable: false

    topic   partition  leader  leader epoch  replicas        ISR     state
    orders          0  n1                 0  n4, n2, n3, n1  n2, n1  under min ISR
    orders          1  n2                 0  n2, n3, n4      n2, n4  under min ISR
    orders          2  n4                 1  n3, n4, n1      n4, n1  under min ISR"
  `);
  expect(transcript(known, "partition-info orders-0")).toMatchInlineSnapshot(`
    "topic: orders
    partition: 0
    mode: isr
    state: under min ISR
    leader: n1
    leader epoch: 0
    partition epoch: 2
    min ISR: 3
    eligible: n3
    waiting for: n4 to catch up

    replica  role      in sync  alive  moving
    n4       follower  no       yes    coming
    n2       follower  yes      yes
    n3       follower  no       no
    n1       leader    yes      yes    going"
  `);
  expect(transcript(known, "isr-status orders")).toMatchInlineSnapshot(`
    "under-replicated: 0
    under min ISR: 3
    offline: 0

    topic   partition  leader  leader epoch  replicas        ISR     out of sync  min ISR  state          eligible
    orders          0  n1                 0  n4, n2, n3, n1  n2, n1  n4, n3             3  under min ISR  n3
    orders          1  n2                 0  n2, n3, n4      n2, n4  n3                 3  under min ISR  n3
    orders          2  n4                 1  n3, n4, n1      n4, n1  n3                 3  under min ISR  n3"
  `);
});

test("unknown topics and partitions are named in the error", () => {
  expect(transcript(known, "describe nothing")).toBe("Topic nothing does not exist.");
  expect(transcript(known, "partition-info orders-3")).toBe(
    "Partition 3 of topic orders does not exist.",
  );
});

test("a cluster without a controller or with unassigned partitions is not healthy", () => {
  const bare = { ...knownOf(nodesOf(3)), controller: NO_NODE };
  expect(transcript(bare, "health")).toContain("health: critical");
  const unassigned = applyAll(nodesOf(3), {
    kind: "createTopic",
    topic: "t",
    topicId: "1".repeat(32),
    partitionCount: 1,
    replicationFactor: 1,
    assignment: null,
    config: DEFAULT_TOPIC_CONFIG,
  });
  expect(transcript(knownOf(unassigned), "health")).toMatchInlineSnapshot(`
    "health: degraded

    problem          where
    no replicas yet  t-0"
  `);
});

test("the live replicas of a Raft group count as in sync, and the required minimum is a quorum", () => {
  const raft = withTopic(nodesOf(3), "r", 1, 3, { replicationMode: "raft" });
  const state = (metadata: ClusterMetadata): string =>
    /state: (.*)/.exec(transcript(knownOf(metadata), "partition-info r-0"))![1]!;
  expect(state(raft)).toBe("whole");
  expect(state(fence(raft, 3))).toBe("under-replicated");
  expect(state(fence(fence(raft, 3), 1))).toBe("offline");
});

test("a removed node affects health only while it is still a replica or a voter", () => {
  const removal = { kind: "removeNode", node: nodeId(4), generation: 1 } as const;
  const without = (metadata: ClusterMetadata): KnownCluster =>
    knownOf(applyAll(elected(fence(metadata, 4)), removal));
  expect(transcript(without(nodesOf(4)), "health")).toMatch(/^health: healthy/);
  expect(transcript(without(withTopic(nodesOf(4), "t", 1, 4)), "health")).toMatch(/removed +n4/);
  const voting = { ...without(nodesOf(4)), confState: confStateOf([1, 2, 3, 4].map(nodeId)) };
  expect(transcript(voting, "health")).toMatch(/^health: degraded/);
});

const risksOf = (metadata: ClusterMetadata, voters = [1, 2, 3]): string[] => {
  const cluster = { ...knownOf(metadata), confState: confStateOf(voters.map(nodeId)) };
  return transcript(cluster, "health").split("\n\n")[0]!.split("\n");
};

test("health warns of a topic that tolerates no failure, but not of a standalone broker", () => {
  expect(risksOf(withTopic(nodesOf(3), "pair", 1, 2, { minInsyncReplicas: 2 }))).toEqual([
    "health: healthy",
    "if n1 or n2 fails: partitions of pair stop accepting acks=all",
  ]);
  expect(risksOf(withTopic(nodesOf(3), "t", 3, 3))).toEqual(["health: healthy"]);
  expect(risksOf(inRacks(withTopic(nodesOf(1), "t", 3, 1), ["A"]), [1])).toEqual([
    "health: healthy",
  ]);
});

test("health reports what the loss of a rack would stop, and a rebalance the racks that it repairs", () => {
  const placed = withTopic(nodesOf(4), "t", 1, 3, { minInsyncReplicas: 2 });
  const tolerant = ["health: healthy", "if one broker or rack fails: nothing stops"];
  expect(risksOf(inRacks(placed, ["A", "B", "C", "A"]))).toEqual(tolerant);
  const crowded = inRacks(placed, ["A", "B", "B", "C"]);
  expect(risksOf(crowded, [1, 2, 4])).toEqual([
    "health: healthy",
    "if rack B fails: partitions of t stop accepting acks=all",
    'crowded racks: partitions of t have more replicas in one rack than needed. Run "rebalance"',
  ]);
  const change = rebalance(crowded);
  const step = change(crowded);
  assert(step.kind === "waiting", "expected a proposal");
  const end = change(applyAll(crowded, ...step.proposals.map(({ command }) => command)));
  assert(end.kind === "done", "expected a result");
  expect(adminText(end.result)).toContain("partitions that leave a crowded rack: 1");
});

test("the warnings stay short, however many brokers and topics they concern", () => {
  let metadata = nodesOf(30);
  for (let at = 1; at <= 30; at++) metadata = withTopic(metadata, `t${at}`, at, 1);
  const lines = risksOf(metadata);
  expect(lines).toHaveLength(8);
  expect(lines[1]).toBe("if n1 fails: partitions of t1, t2, t3 and 27 more go offline");
  expect(lines.at(-1)).toMatch(/^if n7, .* n15 or 15 more fails: /);
});

test("added partitions report the failures that they do not tolerate", () => {
  const before = withTopic(nodesOf(3), "t", 1, 1);
  const { topicId } = before.topics.get("t")!;
  const after = applyAll(
    before,
    { kind: "createPartitions", topic: "t", topicId, partitionCount: 2 },
    { kind: "assignPartition", topic: "t", partition: 1, replicas: [nodeId(2)] },
  );
  const end = createPartitions(before, "t", 2)(after);
  assert(end.kind === "done", "expected a result");
  expect(adminText(end.result)).toContain("if n2 fails: partitions of t go offline");
});
