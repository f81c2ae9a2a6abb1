import { describe, expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { utf8Decode } from "../../base/utf8.ts";
import { encodeMetadata, METADATA_VERSION, metadataVersionOf } from "../../metadata/index.ts";
import { FIELD_VERSIONS } from "../../metadata/metadataVersion.ts";
import type { BrokerConfig } from "../config.ts";
import { adminResult, TestCluster, topicRequest } from "../testing/testCluster.ts";

const SECOND_US = 1_000_000;

/** Brokers that agree on their version. Those in `old` announce none, like a broker of release 0.6.0. */
class MixedCluster extends TestCluster {
  readonly old: Set<number>;

  constructor(size: number, old: readonly number[], config: Partial<BrokerConfig> = {}) {
    const ids = new Set(old);
    super(size, { ...config, versionOf: (id) => (ids.has(id) ? { metadataVersion: 1 } : {}) });
    this.old = ids;
    this.boot();
  }

  get versions(): number[] {
    return this.alive.map(({ metadata }) => metadataVersionOf(metadata));
  }

  restartAs(release: "old" | "new", id: number): void {
    if (this.alive.some((one) => one.id === id)) this.kill(id);
    if (release === "old") this.old.add(id);
    else this.old.delete(id);
    this.restart(id);
  }
}

/** Only the controller has the new release. */
function withNewController(size: number, config: Partial<BrokerConfig> = {}): MixedCluster {
  const cluster = new MixedCluster(size, [2, 3, 4, 5], config);
  while (cluster.controller.id !== 1) {
    cluster.restartAs("old", cluster.controller.id);
    cluster.run(5 * SECOND_US);
  }
  return cluster;
}

test.each([
  ["a new cluster", 3, {}],
  ["a standalone broker", 1, { peers: [] }],
])("%s raises its version, and keeps it in a snapshot", (_, size, config) => {
  const cluster = new MixedCluster(size, [], config);
  cluster.run(2 * SECOND_US);
  expect(new Set(cluster.versions)).toEqual(new Set([METADATA_VERSION]));
  cluster.step(1, { kind: "takeSnapshot" });
  cluster.run(SECOND_US);
  cluster.kill(1);
  expect(metadataVersionOf(cluster.restart(1).metadata)).toBe(METADATA_VERSION);
});

test("the version rises only when the last broker is upgraded, and is not stored until then", () => {
  const cluster = new MixedCluster(3, [1, 2, 3]);
  for (const id of [1, 2, 3]) {
    expect(cluster.versions).toEqual([1, 1, 1]);
    expect(utf8Decode(encodeMetadata(cluster.controller.metadata))).not.toContain("Version");
    cluster.restartAs("new", id);
    cluster.run(10 * SECOND_US);
  }
  expect(cluster.versions).toEqual([2, 2, 2]);
});

test("a broker that is down holds the version back until it is removed", () => {
  const cluster = withNewController(3);
  cluster.restartAs("new", 2);
  cluster.run(3 * SECOND_US);
  cluster.kill(3);
  cluster.run(10 * SECOND_US);
  expect(cluster.versions).toEqual([1, 1]);
  cluster.removeNode(3, cluster.controller.id);
  cluster.run(5 * SECOND_US);
  expect(cluster.versions).toEqual([2, 2]);
});

describe("the last broker of the previous release, while its disk is replaced,", () => {
  /** Node 3 is down, and the cluster has removed its lost disk. */
  function replacing(): MixedCluster {
    const cluster = new MixedCluster(3, [3], { diskMarks: [] });
    cluster.wipe(3, 0);
    const lost = cluster.restart(3);
    cluster.runUntil(() => lost.nextGeneration !== null);
    cluster.wipe(3, 1);
    cluster.run(5 * SECOND_US);
    expect(nodeOf(cluster)).toMatchObject({ state: "removed", isReplacing: true });
    return cluster;
  }

  const nodeOf = ({ controller }: MixedCluster) => controller.metadata.nodes.get(nodeId(3));

  test("holds the version back, also under a new controller, until it is upgraded", () => {
    const cluster = replacing();
    cluster.restartAs("new", cluster.controller.id);
    cluster.run(10 * SECOND_US);
    expect(cluster.versions).toEqual([1, 1]);
    cluster.restartAs("old", 3);
    cluster.run(10 * SECOND_US);
    expect(nodeOf(cluster)?.state).toBe("member");
    expect(cluster.versions).toEqual([1, 1, 1]);
    cluster.restartAs("new", 3);
    cluster.run(10 * SECOND_US);
    expect(cluster.versions).toEqual([2, 2, 2]);
  });

  test.each([
    ["the same", false],
    ["a new", true],
  ])("can be removed for good by %s controller, and join again later", (_, restarts) => {
    const cluster = replacing();
    if (restarts) cluster.restartAs("new", cluster.controller.id);
    cluster.run(10 * SECOND_US);
    expect(cluster.versions).toEqual([1, 1]);
    const removal = cluster.removeNode(3);
    cluster.run(5 * SECOND_US);
    expect(adminResult(removal).errorCode).toBe(0);
    expect(cluster.versions).toEqual([2, 2]);
    expect(cluster.controller.raft!.status().progress).toHaveLength(2);
    cluster.wipe(3, nodeOf(cluster)!.generation);
    cluster.restartAs("new", 3);
    cluster.runUntil(() => nodeOf(cluster)?.state === "member");
  });
});

test.each([
  ["has already restarted", 3 * SECOND_US],
  ["is still down, with an open session", 0],
])("an announcement no longer counts if its broker goes back, and %s", (_, downUs) => {
  const cluster = withNewController(5, { brokerSessionTimeoutUs: 9 * SECOND_US });
  for (const id of [2, 3, 4]) {
    cluster.restartAs("new", id);
    cluster.run(3 * SECOND_US);
  }
  cluster.kill(2);
  if (downUs > 0) cluster.restartAs("old", 2);
  cluster.run(downUs + 100_000);
  cluster.restartAs("new", 5);
  cluster.run(4 * SECOND_US);
  cluster.restartAs("old", 2);
  cluster.run(15 * SECOND_US);
  expect(cluster.versions).toEqual([1, 1, 1, 1, 1]);
  cluster.restartAs("new", 2);
  cluster.run(5 * SECOND_US);
  expect(cluster.versions).toEqual([2, 2, 2, 2, 2]);
});

test("a fixed version needs no log entry and no field in a heartbeat", () => {
  const [latest, first] = [METADATA_VERSION, 1].map((metadataVersion) => {
    const cluster = new TestCluster(3, { metadataVersion });
    cluster.fateOf = (_from, _to, message) => {
      expect(message).not.toHaveProperty("request.metadataVersion");
      return "arrives";
    };
    cluster.boot();
    cluster.run(2 * SECOND_US);
    expect(metadataVersionOf(cluster.controller.metadata)).toBe(metadataVersion);
    return cluster.controller.appliedIndex;
  });
  expect(latest).toBe(first);
});

test.for([
  ["a cluster", 3, {}],
  ["a standalone broker", 1, { peers: [] }],
] as const)("in %s, a command that is too new waits for the version", ([, size, config], test) => {
  Object.assign(FIELD_VERSIONS, { createTopic: { kind: 2 } });
  test.onTestFinished(() => void Reflect.deleteProperty(FIELD_VERSIONS, "createTopic"));
  const cluster = new MixedCluster(size, [1], config);
  const create = (): boolean => {
    cluster.request(1, topicRequest("orders", 1, 1));
    cluster.run(10 * SECOND_US);
    return cluster.broker(1).metadata.topics.has("orders");
  };
  expect(create()).toBe(false);
  cluster.restartAs("new", 1);
  cluster.run(10 * SECOND_US);
  expect(create()).toBe(true);
});
