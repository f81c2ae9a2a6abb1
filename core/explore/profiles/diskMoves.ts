/** The requests that fill a disk, and the rounds that crash a node while it writes. */
import { createTopic, diskFault, flipBit, isolate, plain, reboot } from "../faults/moves.ts";
import type { Process } from "../../machines/node/process.ts";
import type { Director, Move } from "../director.ts";
import { anyPartitionLeader, produceFor, shrinkIsr, TOPIC } from "./partitionMoves.ts";

const CLEANING = [
  "segment.bytes=300",
  "segment.bytes=300 retention.bytes=600",
  "segment.bytes=300 retention.ms=300",
  "segment.bytes=300 cleanup.policy=compact min.cleanable.dirty.ratio=0.1",
] as const;

/** The points in a disk's work at which a crash round strikes. Each names a trigger. */
const MOMENTS = [
  "appending",
  "appending",
  "synced",
  "creating",
  "syncingDirectory",
  "renaming",
  "removing",
  "truncating",
  "snapshotting",
] as const;

const sleepTicks = (director: Director, count: number): void =>
  director.sleep(count * director.world.options.tickUs);

export function createOrders(director: Director): void {
  const { nodeCount, standalone, logRetentionCheckIntervalMs } = director.world.options;
  director.act({
    kind: "createTopic",
    topic: TOPIC,
    partitionCount: director.pick([1, 1, 1, 2]),
    replicationFactor: Math.min(nodeCount, 3),
    minInsyncReplicas: Math.min(nodeCount, director.pick([1, 2])),
    ...(!standalone && director.oneIn(2)
      ? { replicationMode: "raft" }
      : nodeCount > 1 && director.oneIn(2) && { uncleanLeaderElection: true }),
    ...(logRetentionCheckIntervalMs !== undefined && { configs: director.pick(CLEANING) }),
  });
  director.calm();
}

function produceBytes(director: Director, length: number, node: number | null = null): void {
  const acks = node === null ? -1 : 1;
  director.act({
    kind: "produce",
    topic: TOPIC,
    partition: 0,
    key: director.pick(["a", "b"]),
    value: `${director.world.history.operations.length}`.padEnd(length, "."),
    acks,
    node,
    ...(acks === -1 && director.oneIn(3) && { idempotent: true }),
  });
}

/** A long value spans several sectors. */
export const produce: Move = (director) => produceBytes(director, director.pick([1, 1, 200, 900]));

/** Fills several segments, with batches in flight at the end. The WAL does not copy the longest batches. */
export const fillSegments: Move = (director) => {
  const valueBytes = director.pick([10, 150, 150, 2_500, 5_000]);
  const idempotent = director.oneIn(2);
  const us = director.chance.between(50_000, valueBytes > 1_000 ? 80_000 : 200_000);
  produceFor(director, us, { idempotent, valueBytes });
};

/** Leaves a transaction open, or ends it. */
export const transact: Move = (director) => {
  const client = 3;
  const settings = { transactionalId: "t", transactionVersion: 2, timeoutMs: 2_000 } as const;
  director.act({ kind: "startTransactionalProducer", client, ...settings });
  director.act({ kind: "beginTransaction", client });
  const record = { topic: TOPIC, partition: 0, key: "t", value: "t" };
  director.act({ kind: "produceInTransaction", client, ...record });
  if (director.oneIn(3)) return;
  director.act({ kind: director.pick(["commitTransaction", "abortTransaction"]), client });
};

export const recreate: Move = (director) => {
  director.act({ kind: "deleteTopic", topic: TOPIC });
  director.calm();
  if (director.oneIn(3)) sleepTicks(director, 1);
  createOrders(director);
};

/** Brokers flush, compact and retry at their ticks. */
export const awaitTick: Move = (director) => sleepTicks(director, 1);

/** Long enough for the checkers to expect that no obsolete file is left. */
export const rest: Move = (director) => sleepTicks(director, 8);

/** No cluster survives the loss of every replica, so one disk at most is corrupted. */
export const flipBitOnce: Move = (director, at) => {
  const hasFlipped = director.world.run.actions.some(({ kind }) => kind === "flipBit");
  (hasFlipped ? reboot : flipBit)(director, at);
};

/** Ends all faults, and skips the wait for an election timeout. */
function resume(director: Director): void {
  for (const { action } of director.remedies()) director.act(action);
  if (director.anyLeader() !== undefined) return;
  director.calm();
  plain("timeOut")(director, director.anyNode());
  director.calm();
}

function work(director: Director, countMax: number): void {
  for (let left = director.chance.between(1, countMax); left > 0; left--) {
    director.request();
    if (director.oneIn(2)) director.calm();
  }
}

/** Injects a fault in one of the node's disk operations, and possibly again while it recovers. */
function strike(director: Director, victim: Process, moments: readonly string[] = MOMENTS): void {
  do {
    const awaited = [director.pick(moments)!, director.pick(moments)!];
    const patience = director.pick(["roundTrip", "heartbeat"]);
    for (let left = director.pick([1, 1, 2, 3]); left > 0; left--) {
      if (director.until(awaited, patience, [victim.node]) === null) break;
    }
    director.fault(victim);
    if (victim.state === "running" && victim.sinceUs < director.world.nowUs) director.calm();
    for (const { action } of director.remedies()) director.act(action);
    moments = MOMENTS;
  } while (director.oneIn(3));
  resume(director);
  if (director.oneIn(4)) rest(director, victim);
}

export function crashRound(director: Director): void {
  const victim = director.oftenTheLeader();
  const leniency = director.pick(["lostCache", "tornSectors", "lostNames", null] as const);
  if (leniency !== null) diskFault(leniency)(director, victim);
  resume(director);
  work(director, 4);
  director.request(victim);
  strike(director, victim);
}

/** The disk fills up in the middle of its work, and has space again after a few retries. */
export function fullRound(director: Director): void {
  const victim = director.anyNode();
  resume(director);
  work(director, 3);
  director.request(victim);
  director.until([director.pick(["creating", "snapshotting", "appending"])], "heartbeat", [
    victim.node,
  ]);
  diskFault("full")(director, victim);
  director.request(victim);
  sleepTicks(director, director.chance.between(1, 3));
  for (const { action } of director.remedies()) director.act(action);
  if (director.oneIn(2)) strike(director, victim);
  else rest(director, victim);
}

/** A node keeps writes that the others lack, misses theirs, and fails while it truncates or installs a snapshot. */
export function absenceRound(director: Director): void {
  resume(director);
  const leader = director.oneIn(2) ? anyPartitionLeader(director) : director.anyLeader();
  const victim = (director.oneIn(4) ? undefined : leader) ?? director.anyNode();
  if (director.oneIn(3)) {
    // Only an unclean election truncates records that were flushed.
    shrinkIsr(director, victim);
    director.calm();
  }
  if (director.oneIn(3)) createTopic(1, 4)(director, victim);
  if (director.oneIn(2)) director.until(["committed"], "roundTrip", [victim.node]);
  isolate(director, victim);
  for (let left = director.chance.below(4); left > 0; left--) {
    produceBytes(director, director.pick([1, 200]), victim.node);
  }
  if (director.oneIn(2)) {
    sleepTicks(director, 2);
    plain("kill")(director, victim);
  }
  if (victim === leader) director.until(["leadsPartition"], "election");
  work(director, 4);
  director.calm("heartbeat");
  const controller = director.anyLeader();
  if (controller !== undefined && director.oneIn(2)) plain("snapshot")(director, controller);
  director.calm();
  for (const { action } of director.remedies()) director.act(action);
  director.until(["installing", "truncated", "recordAppended"], "election", [victim.node]);
  strike(director, victim, ["appending", "renaming", "syncingDirectory", "truncating"]);
}

/** The power fails during a write of several sectors, of which any may survive. */
export function tornSectorsRound(director: Director): void {
  resume(director);
  for (const process of director.world.processes) diskFault("tornSectors")(director, process);
  produceBytes(director, 1_000);
  const writer = director.until(["appendingSectors"], "heartbeat");
  if (writer === null) return;
  director.act({ kind: director.oneIn(2) ? "tear" : "kill", node: writer.node });
  director.calm();
  director.act({ kind: "restart", node: writer.node });
  resume(director);
  // Only the next recovery reads what the node has appended after the torn write.
  if (director.oneIn(2)) reboot(director, writer);
}

/** A bit flips right after an fsync, while the last record in the log is one that others rely on. */
export function corruptionRound(director: Director): void {
  resume(director);
  const isVote = director.world.processes.length > 1 && director.oneIn(3);
  (isVote ? plain("timeOut") : produce)(director, director.anyNode());
  const writer = director.until([isVote ? "synced" : "recordCommitted"], "heartbeat");
  if (writer !== null) flipBitOnce(director, writer);
  director.calm();
}
