import { afterEach, expect, test, vi } from "vitest";
import { encodeBase64 } from "../../base/base64.ts";
import { ShardLog } from "../../broker/coordinator/shardLog.ts";
import { InternalLog } from "../../broker/apis/internalLog.ts";
import { OffsetStore } from "../../broker/groups/offsetStore.ts";
import { Shard } from "../../broker/groups/shard.ts";
import { decodeResponse, encodeRequest, ErrorCode } from "../../wire/index.ts";
import type { ClientRequest } from "../../wire/index.ts";
import type { ActionBody } from "../../actions/actions.ts";
import { NetworkClient } from "../../clients/networkClient.ts";
import { Work } from "../../clients/consumer/work.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import { AuditedWorld } from "../../../verify/audits/auditedWorld.ts";
import { COORDINATORS_MATCH_LOGS, OFFSETS_KEPT } from "../rules.ts";

const ORDERS_0 = { topic: "orders", partition: 0 } as const;
const SIZES = { partitionCount: 1, replicationFactor: 1, minInsyncReplicas: 1 };
const CREATE = { kind: "createTopic", topic: "orders", ...SIZES } as const;
const PRODUCE = { kind: "produce", ...ORDERS_0, key: "k", value: "v", acks: -1, node: 1 } as const;
const CONSUME = { kind: "startConsumer", client: 3, topic: "orders", group: "g" } as const;
const REBOOT = [
  { kind: "kill", node: 1 },
  { kind: "restart", node: 1 },
] as const;
const SEND_OFFSET = [
  {
    kind: "startTransactionalProducer",
    client: 2,
    transactionalId: "shop",
    transactionVersion: 2,
    timeoutMs: 20_000,
  },
  { kind: "beginTransaction", client: 2 },
  { kind: "sendOffsetsToTransaction", client: 2, group: "g", ...ORDERS_0, offset: 9 },
] as const;

afterEach(() => void vi.restoreAllMocks());

/** One broker, and an external client that commits offsets for group g. */
class Cluster {
  readonly world: AuditedWorld;
  #frame: Uint8Array = new Uint8Array();
  #socket = 0;

  constructor() {
    const options = {
      ...DEFAULT_RUN_OPTIONS,
      checkSpecifications: true,
      nodeCount: 1,
      groupInitialRebalanceDelayMs: 0,
      advertisedAddresses: ["n1:9092"],
      skippedInvariants: [COORDINATORS_MATCH_LOGS.name],
    };
    this.world = new AuditedWorld(
      { seed: 1, options, actions: [] },
      {
        onSocketAnswer: (answer) => void (answer.kind === "frame" && (this.#frame = answer.frame)),
      },
    );
    this.play(3, CREATE, { ...CREATE, topic: "__consumer_offsets" });
  }

  /** The text of the violation, or null. */
  get problem(): string | null {
    const { violation } = this.world;
    if (violation !== null) expect(violation.rule).toBe(OFFSETS_KEPT.name);
    return violation?.text ?? null;
  }

  play(seconds: number, ...actions: readonly ActionBody[]): void {
    for (const action of actions) expect(this.world.act(action)).toEqual({ ok: true });
    this.world.runUntil(this.world.nowUs + seconds * 1_000_000);
  }

  send(request: ClientRequest, apiVersion: number): void {
    const socket = ++this.#socket;
    const frame = encodeBase64(
      encodeRequest(request, { apiVersion, correlationId: 1, clientId: "app" }),
    );
    this.play(
      0.3,
      { kind: "connect", socket, node: 1, clientId: "app" },
      { kind: "send", socket, frame },
    );
  }

  commit(committedOffset: number, retentionTimeMs = -1): void {
    const partitions = [{ ...ORDERS_0, committedOffset, committedLeaderEpoch: -1, metadata: "" }];
    const sender = { groupId: "g", generationId: -1, memberId: "", groupInstanceId: null };
    this.send({ api: "offsetCommit", ...sender, retentionTimeMs, partitions }, 4);
  }

  /** Returns the committed offset, or -1. */
  fetch(partitions: readonly (typeof ORDERS_0)[] | null = [ORDERS_0], requireStable = false) {
    this.send({ api: "offsetFetch", groups: [{ groupId: "g", partitions }], requireStable }, 8);
    if (this.problem !== null) return undefined;
    const decoded = decodeResponse(this.#frame, "offsetFetch", 8);
    return decoded.ok ? (decoded.response.groups[0]!.partitions[0]?.committedOffset ?? -1) : NaN;
  }
}

type ArgumentsOf<Method> = Method extends (...args: infer Args) => unknown ? Args : never;

/** Changes the arguments of a method. */
function distort<Owner extends object, Name extends keyof Owner>(
  owner: Owner,
  name: Name,
  change: (args: ArgumentsOf<Owner[Name]>) => unknown[],
): void {
  const original = owner[name] as (...args: unknown[]) => unknown;
  vi.spyOn(owner as Record<string, typeof original>, name as string).mockImplementation(function (
    this: Owner,
    ...args
  ) {
    return original.apply(this, change(args as never));
  });
}

/** Makes coordinators load only the first batches of their logs. */
function loadOnly(batchCount: number): void {
  const read: InternalLog["read"] = Reflect.get(InternalLog.prototype, "read");
  vi.spyOn(InternalLog.prototype, "read").mockImplementation(function (this: InternalLog, at) {
    const led = read.call(this, at);
    return led && { ...led, batches: [...led.batches].slice(0, batchCount) };
  });
}

test.each<[string, (cluster: Cluster) => void]>([
  ["its group is deleted", (it) => it.send({ api: "deleteGroups", groups: ["g"] }, 2)],
  [
    "it is deleted",
    (it) => it.send({ api: "offsetDelete", groupId: "g", partitions: [ORDERS_0] }, 0),
  ],
  [
    "its topic is recreated",
    (it) => {
      it.play(1, { kind: "deleteTopic", topic: "orders" });
      it.play(1, CREATE);
    },
  ],
  ["it expires", (it) => it.play(1, { kind: "moveWallClock", node: 1, byMs: 3_600_000 })],
])("an external client may commit any offset, which is gone once %s", (_, remove) => {
  const cluster = new Cluster();
  cluster.commit(1_000);
  cluster.commit(7, 1_800_000);
  expect(cluster.fetch()).toBe(7);
  remove(cluster);
  expect([cluster.fetch(), cluster.fetch(null)]).toEqual([-1, -1]);
});

test.each([
  [0, [ORDERS_0], /returned no offset .* committed offset 7, which was not deleted/],
  [0, null, /returned no offset .* committed offset 7, which was not deleted/],
  [1, [ORDERS_0], /returned offset 5 of orders-0 for group g, but offset 7 has replaced it/],
])("a coordinator that loads %i batches is caught by a fetch of %j", (count, partitions, text) => {
  const cluster = new Cluster();
  cluster.commit(5);
  cluster.commit(7);
  loadOnly(count);
  cluster.play(4, ...REBOOT);
  cluster.fetch(partitions);
  expect(cluster.problem).toMatch(text);
});

test("a deleted offset must not return", () => {
  const cluster = new Cluster();
  cluster.commit(5);
  cluster.send({ api: "deleteGroups", groups: ["g"] }, 2);
  loadOnly(1);
  cluster.play(4, ...REBOOT);
  cluster.fetch();
  expect(cluster.problem).toMatch(/returned offset 5 .* but it was deleted/);
});

test("a deletion must not be acknowledged without its tombstone", () => {
  const cluster = new Cluster();
  cluster.commit(5);
  vi.spyOn(OffsetStore.prototype, "latest").mockReturnValue(new Map());
  cluster.send({ api: "offsetDelete", groupId: "g", partitions: [ORDERS_0] }, 0);
  expect(cluster.problem).toMatch(/acknowledged the deletion of offset 5 .* has not committed it/);
});

test("a commit must not be acknowledged before it is replicated", () => {
  const cluster = new Cluster();
  vi.spyOn(ShardLog.prototype, "track").mockImplementation((_, { complete }) =>
    complete?.(ErrorCode.NONE),
  );
  cluster.commit(5);
  expect(cluster.problem).toMatch(/acknowledged offset 5 .* has not committed it/);
});

test("a coordinator must store the offset that was sent", () => {
  const cluster = new Cluster();
  distort(Shard.prototype, "write", ([group, records, ...rest]) => {
    const changed = records.map((one) =>
      one.kind === "offset" ? { ...one, value: { ...one.value!, committedOffset: 6 } } : one,
    );
    return [group, changed, ...rest];
  });
  cluster.commit(5);
  expect(cluster.problem).toMatch(/has offset 6 .* but no client committed it/);
});

test.each([
  ["commitTransaction", 9, /returned offset 5 .* but offset 9 has replaced it/],
  ["abortTransaction", 5, /returned offset 9 .* but the transaction of that offset is aborted/],
] as const)("after %s the offset is %i, and the other one is caught", (kind, expected, text) => {
  const play = (): Cluster => {
    const cluster = new Cluster();
    cluster.commit(5);
    cluster.play(3, ...SEND_OFFSET);
    expect(cluster.fetch()).toBe(5);
    cluster.play(1, { kind, client: 2 });
    return cluster;
  };
  expect(play().fetch()).toBe(expected);
  distort(OffsetStore.prototype, "endTransaction", ([producer, isCommit]) => [producer, !isCommit]);
  const broken = play();
  broken.fetch();
  expect(broken.problem).toMatch(text);
});

test("a fetch of stable offsets must wait for an open transaction", () => {
  const cluster = new Cluster();
  cluster.play(3, ...SEND_OFFSET);
  expect(cluster.fetch([ORDERS_0], true)).toBe(-1);
  vi.spyOn(OffsetStore.prototype, "isUnstable").mockReturnValue(false);
  cluster.fetch([ORDERS_0], true);
  expect(cluster.problem).toMatch(/an open transaction may still commit offset 9/);
});

test.each([
  [1, /c3 committed offset 1 of orders-0 for group g, but it has not read offset 0/],
  [2, /c3 committed offset 2 of orders-0 for group g, but the high watermark is 1/],
])("a simulated consumer that has read nothing must not commit offset %i", (offset, text) => {
  const cluster = new Cluster();
  distort(NetworkClient.prototype, "send", ([node, request, ...rest]) => {
    if (request.api !== "offsetCommit") return [node, request, ...rest];
    const partitions = request.partitions.map((one) => ({ ...one, committedOffset: offset }));
    return [node, { ...request, partitions }, ...rest];
  });
  const fault = { api: "Fetch", error: "OFFSET_NOT_AVAILABLE", times: 100 } as const;
  cluster.play(3, { kind: "injectFault", effect: "error", ...fault }, PRODUCE, CONSUME);
  expect(cluster.problem).toMatch(text);
});

test.each([
  ["after", "c3 committed offset 2 of orders-0 for group g, but no member has processed offset 0."],
  ["auto", "c3 committed offset 2 of orders-0 for group g, but no member has processed offset 0."],
  ["before", null],
] as const)("a consumer that commits %s must not drop a poll's records", (commit, text) => {
  const cluster = new Cluster();
  vi.spyOn(Work.prototype, "run").mockImplementation((then) => then());
  cluster.play(1, PRODUCE, PRODUCE);
  cluster.play(3, { ...CONSUME, commit });
  expect(cluster.problem).toBe(text);
});
