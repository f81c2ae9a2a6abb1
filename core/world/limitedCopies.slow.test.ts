import { expect, test } from "vitest";
import { PRODUCTION_LIMITS } from "../broker/productionConfig.ts";
import { changedOptions } from "../run/runText.ts";
import { nodeId } from "../base/ids.ts";
import { isReassigning } from "../metadata/index.ts";
import { encodeRequest } from "../wire/index.ts";
import { scriptedRun } from "../scenario/scriptedRun.ts";
import { AuditedWorld } from "../../verify/audits/auditedWorld.ts";

const KEY = "orders-0";
const PIECES =
  "fetchMaxBytes=2000 partitionFlushBytes=4000 snapshotEntries=20 snapshotTrailingEntries=2";
const [TOPIC, BROKER] = [2, 4];

/** Four brokers under all checks, with about 100 kB in a partition on three of them. */
function filled(mode: string, options: string) {
  const checks = "checkProgress=true checkSpecifications=true";
  const { run } = scriptedRun(
    [
      `cluster seed=3 nodeCount=4 ${checks} ${options}`,
      "timeOut n4",
      "run 1s",
      `createTopic orders replicationFactor=3 minInsyncReplicas=1 replicationMode=${mode}`,
    ].join("\n"),
  );
  const advertisedAddresses = [1, 2, 3, 4].map((node) => `n${node}:9092`);
  const world = new AuditedWorld({
    ...run,
    options: {
      ...run.options,
      ...PRODUCTION_LIMITS,
      ...changedOptions(run.options),
      advertisedAddresses,
    },
  });
  const wait = (seconds: number): void => {
    world.runUntil(world.nowUs + seconds * 1_000_000);
    expect(world.violation).toBeNull();
  };
  const act = (action: Parameters<typeof world.act>[0], thenSeconds = 0.5): void => {
    const result = world.act(action);
    if (!result.ok) throw new Error(result.message);
    wait(thenSeconds);
  };
  const partition = () => world.processes[3]!.broker!.metadata.partitions.get(KEY)!;
  let socket = 0;
  const alter = (resourceType: number, resourceName: string, name: string, value: string): void => {
    const resources = [
      { resourceType, resourceName, configs: [{ name, configOperation: 0, value }] },
    ];
    const request = { api: "incrementalAlterConfigs", validateOnly: false, resources } as const;
    const frame = encodeRequest(request, { apiVersion: 1, correlationId: 1, clientId: "test" });
    act({ kind: "connect", socket: ++socket, node: 4, clientId: "test" });
    act({ kind: "send", socket, frame: btoa(String.fromCharCode(...frame)) });
  };
  wait(3);
  const producer = { client: 2, topic: "orders", acks: -1, idempotent: true, keyCount: 0 } as const;
  act({ kind: "startProducer", ...producer, recordsPerSecond: 20, valueBytes: 1_000 }, 5);
  act({ kind: "stopClient", client: 2, crash: false });
  const spare = [1, 2, 3, 4].map(nodeId).find((node) => !partition().replicas.includes(node))!;
  const move = (): void => {
    const replicas = [...partition().replicas.slice(0, 2), spare];
    act({ kind: "admin", command: { kind: "reassign", topic: "orders", partition: 0, replicas } });
  };
  return { spare, wait, act, alter, move, isMoving: () => isReassigning(partition()) };
}

test.each([
  ["isr", PIECES],
  ["raft", ""],
  ["raft", PIECES],
])("a paused copy in %s mode violates no invariant (%s)", (mode, options) => {
  const { wait, alter, move, isMoving } = filled(mode, options);
  alter(TOPIC, "orders", "follower.replication.throttled.replicas", "*");
  alter(BROKER, "", "follower.replication.throttled.rate", "0");
  move();
  wait(20);
  expect(isMoving()).toBe(true);
  alter(BROKER, "", "follower.replication.throttled.rate", "50000");
  wait(15);
  expect(isMoving()).toBe(false);
});

test("a copy that backs off violates no invariant, and ends once the disk has space", () => {
  const { spare, wait, act, move, isMoving } = filled("raft", PIECES);
  act({ kind: "limitDisk", node: spare, capacityBytes: 70_000 });
  move();
  wait(25);
  act({ kind: "limitDisk", node: spare, capacityBytes: 0 });
  expect(isMoving()).toBe(true);
  wait(45);
  expect(isMoving()).toBe(false);
});
