import { assert } from "../../../base/assert.ts";
import { nodeId, offset } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import { finish } from "../../../base/steps.ts";
import {
  applyCommand,
  DEFAULT_TOPIC_CONFIG,
  EMPTY_METADATA,
  partitionKey,
} from "../../../metadata/index.ts";
import type { ClusterMetadata, MetadataCommand } from "../../../metadata/index.ts";
import type { DiskCompletion, DiskOperation } from "../../../wal/disk.ts";
import { WalWriter } from "../../../wal/index.ts";
import { readBatchHeader, splitBatches } from "../../../wire/index.ts";
import type { Clock } from "../../clock.ts";
import { DEFAULT_BROKER_CONFIG } from "../../config.ts";
import type { BrokerConfig } from "../../config.ts";
import { DiskQueue } from "../../diskQueue.ts";
import type { DiskUser } from "../../diskQueue.ts";
import type { PeerMessage } from "../../io.ts";
import { Outbox } from "../../outbox.ts";
import { ReplicaLog } from "../../replicas/replicaLog.ts";
import { openBatches } from "../../segments/sealedBatches.ts";
import { SegmentFlusher } from "../../segments/segmentFlusher.ts";
import { SegmentReader } from "../../segments/segmentReader.ts";
import { RaftStore } from "../../storage/raftStore.ts";
import { recover } from "../../storage/recover.ts";
import { RecoveredReplicas } from "../../storage/recoveredReplicas.ts";
import { TestDisk } from "../../testing/testDisk.ts";
import { RaftPartitions } from "../raftPartitions.ts";

export type RaftMessage = Extract<PeerMessage, { kind: "raft" }>;

/** The parts of a node that only runs partitions in mode "raft". */
interface RunningNode {
  readonly queue: DiskQueue;
  readonly log: DiskUser;
  readonly wal: WalWriter;
  readonly store: RaftStore;
  readonly out: Outbox;
  readonly partitions: RaftPartitions;
  readonly flusher: SegmentFlusher;
  readonly reader: SegmentReader;
  readonly logs: Map<string, ReplicaLog>;
  readonly dropped: ReplicaLog[];
  /** The disk operations in flight. */
  readonly inFlight: Set<DiskOperation>;
}

interface Member {
  readonly id: NodeId;
  disk: TestDisk;
  generation: number;
  /** Null while the node is down. */
  running: RunningNode | null;
}

interface Due {
  readonly atUs: number;
  readonly act: () => void;
}

const TICK_US = 100_000;

/**
 * Nodes that run the Raft groups of partitions on their logs and disks. The metadata is not
 * replicated: running nodes see each change at once, the others when they start.
 */
export class PartitionCluster {
  readonly clock: Clock = { nowUs: 0 };
  metadata: ClusterMetadata = EMPTY_METADATA;
  /** Called for every message; false drops it. */
  arrives: (from: number, to: number, message: RaftMessage) => boolean = () => true;
  /** Why recovery refused to start a node, by node. */
  readonly refused = new Map<number, string>();
  /** Called before every disk operation. An operation without power never completes. */
  hasPower: (id: number, operation: DiskOperation) => boolean = () => true;
  /** The duration of a disk operation. */
  diskUs = 500;
  sentCount = 0;
  readonly #config: Partial<BrokerConfig>;
  readonly #members = new Map<number, Member>();
  #due: Due[] = [];
  #seed: number;

  constructor(nodeCount: number, config: Partial<BrokerConfig> = {}, seed = 1) {
    this.#config = { contract: "on", ...config };
    this.#seed = seed;
    for (let at = 1; at <= nodeCount; at++) {
      const id = nodeId(at);
      this.#members.set(at, { id, disk: new TestDisk(), generation: 0, running: null });
      this.apply({ kind: "addNode", node: id, address: `n${at}:9092`, generation: 0 });
    }
    for (let at = 1; at <= nodeCount; at++) this.start(at);
  }

  /** Returns a random integer in [0, n). */
  random(n: number): number {
    this.#seed = (Math.imul(this.#seed, 1_103_515_245) + 12_345) & 0x7fffffff;
    return (this.#seed >>> 8) % n;
  }

  partitions(id: number): RaftPartitions {
    return this.#up(id).partitions;
  }

  wal(id: number): WalWriter {
    return this.#up(id).wal;
  }

  store(id: number): RaftStore {
    return this.#up(id).store;
  }

  log(id: number, topic: string, partition = 0): ReplicaLog {
    const log = this.#up(id).logs.get(partitionKey(topic, partition));
    assert(log !== undefined, `node ${id} keeps ${topic}-${partition}`);
    return log;
  }

  /** All batches of a log, in memory or not. */
  batchesOf(id: number, topic: string): readonly Uint8Array[] {
    const log = this.log(id, topic);
    const image = this.disk(id).image();
    const batches: Uint8Array[] = [];
    let { firstOffset: from } = log;
    while (from < log.logEndOffset) {
      const read = log.read(from, log.logEndOffset, Number.POSITIVE_INFINITY);
      if (read.kind === "bytes") {
        const split = splitBatches(read.bytes);
        assert(split.ok, "a log holds whole batches");
        batches.push(...split.batches);
      } else {
        const { file, position, sizeBytes } = read;
        const bytes = image.get(file)!.subarray(position, position + sizeBytes);
        const opened = openBatches(bytes, 0, from);
        assert(opened.problem === null, `${file} is intact: ${opened.problem}`);
        batches.push(...opened.batches.map((batch) => batch.bytes));
      }
      from = offset(readBatchHeader(batches.at(-1)!)!.lastOffset + 1);
    }
    return batches;
  }

  disk(id: number): TestDisk {
    return this.#member(id).disk;
  }

  isUp(id: number): boolean {
    return this.#member(id).running !== null;
  }

  get alive(): number[] {
    return [...this.#members.values()]
      .filter(({ running }) => running !== null)
      .map(({ id }) => id);
  }

  /** The node that leads a partition and can serve reads; null if there is none. */
  leaderOf(topic: string, partition = 0): number | null {
    const key = partitionKey(topic, partition);
    let best: { readonly id: number; readonly term: number } | null = null;
    for (const id of this.alive) {
      const group = this.partitions(id).groups.get(key);
      if (group === undefined || !group.isReadable) continue;
      if (best === null || group.raft.term > best.term) best = { id, term: group.raft.term };
    }
    return best === null ? null : best.id;
  }

  /** Changes the metadata of all running nodes. */
  apply(command: MetadataCommand): void {
    const { state, noOpReason, changedPartitions, removedPartitions } = applyCommand(
      this.metadata,
      command,
    );
    if (noOpReason !== null) return;
    this.metadata = state;
    for (const { id, running } of this.#members.values()) {
      if (running === null) continue;
      for (const { topic, partition } of removedPartitions) {
        this.#removed(running, partitionKey(topic, partition));
      }
      for (const key of changedPartitions) this.#changed(id, running, key);
      this.#settle(id, running);
    }
  }

  createTopic(topic: string, replicas: readonly (readonly number[])[]): void {
    this.apply({
      kind: "createTopic",
      topic,
      topicId: String(this.metadata.nextGroup).padStart(32, "0"),
      partitionCount: replicas.length,
      replicationFactor: replicas[0]!.length,
      assignment: null,
      config: { ...DEFAULT_TOPIC_CONFIG, replicationMode: "raft" },
    });
    for (const [partition, nodes] of replicas.entries()) {
      this.apply({ kind: "assignPartition", topic, partition, replicas: nodes.map(nodeId) });
    }
  }

  start(id: number): void {
    const member = this.#member(id);
    assert(member.running === null, `node ${id} is down`);
    const random = (n: number): number => this.random(n);
    const own = { id: member.id, peers: [...this.#members.values()].map((one) => one.id), random };
    const joins = member.generation === 0 ? {} : { joinGeneration: member.generation };
    const config = { ...DEFAULT_BROKER_CONFIG, ...own, ...joins, ...this.#config };
    const out = new Outbox(false, this.clock.nowUs);
    const recovery = finish(recover(config, member.disk.crash(), new RecoveredReplicas()));
    if (!recovery.ok) {
      this.refused.set(id, recovery.reason);
      return;
    }
    const { recovered } = recovery;
    const { generation, logs } = recovered;
    out.generation = generation;
    const queue = new DiskQueue(this.clock);
    const nextOperationId = queue.nextId;
    const wal: WalWriter = new WalWriter(recovered.walStart, {
      segmentBytesMax: config.segmentBytesMax,
      nextOperationId,
      carryOver: () => [...store.carryOver(), ...flusher.carryOver()],
    });
    const neededElsewhere = (): number =>
      Math.min(flusher.neededSequence, ...[...logs.values()].map((log) => log.neededSequence));
    const store = new RaftStore({ recovered, wal, nextOperationId, neededElsewhere });
    const reader = new SegmentReader({ mayCompleteRequests: false }, nextOperationId);
    const partitions = new RaftPartitions({
      reader,
      config,
      clock: this.clock,
      out,
      wal,
      store,
      generation,
      metadata: () => this.metadata,
      propose: (command) => {
        this.#schedule(2_000, () => this.apply(command));
        return true;
      },
      onProgress: () => {},
    });
    const dropped: ReplicaLog[] = [];
    const flusher: SegmentFlusher = new SegmentFlusher({
      config,
      wal,
      partitions: { logs, dropped },
      out,
      leftovers: recovered.leftovers,
      owner: { node: member.id, generation },
      nextOperationId,
      release: () => store.release(),
    });
    // It may begin a segment of the log, with what the flusher carries over.
    store.begin();
    const inFlight = new Set<DiskOperation>();
    const log: DiskUser = {
      nextOperation: () => wal.nextOperation(),
      complete: (completion) => {
        assert(wal.complete(completion).outcome === "completed", "there is room");
        store.writeCompleted();
        return null;
      },
    };
    const running: RunningNode = {
      queue,
      log,
      wal,
      store,
      out,
      partitions,
      flusher,
      reader,
      logs,
      dropped,
      inFlight,
    };
    member.running = running;
    for (const key of logs.keys()) {
      if (!this.metadata.partitions.has(key)) this.#removed(running, key);
    }
    for (const key of this.metadata.partitions.keys()) this.#changed(member.id, running, key);
    this.#settle(member.id, running);
    this.#scheduleTick(member, running, this.random(TICK_US));
  }

  /**
   * Cuts the power of a node. `survivingBytes` of the unsynced bytes of each file survive,
   * including those of the write in flight, and unsynced names do if the disk keeps them.
   */
  kill(id: number, survivingBytes = 0, keepsNames = false): void {
    const { disk, running } = this.#member(id);
    for (const operation of running?.inFlight ?? []) {
      if (operation.kind === "append") disk.complete({ ...operation, sync: false });
      else if (operation.kind !== "syncDirectory" && keepsNames) disk.complete(operation);
    }
    this.#member(id).running = null;
    disk.crash(survivingBytes, keepsNames);
  }

  /**
   * Loses the disk of a node. The cluster removes the node and admits it again with an empty disk.
   */
  replaceDisk(id: number): boolean {
    const member = this.#member(id);
    const generation = member.generation + 1;
    this.apply({ kind: "removeNode", node: member.id, generation });
    if (this.metadata.nodes.get(member.id)!.generation !== generation) return false;
    member.running = null;
    member.disk = new TestDisk();
    member.generation = generation;
    const address = `n${id}:9092`;
    this.apply({ kind: "admitNode", node: member.id, address, generation });
    this.apply({ kind: "addNode", node: member.id, address, generation });
    this.start(id);
    return true;
  }

  /** Calls a function on a running node, then handles what follows. */
  act<T>(id: number, what: (partitions: RaftPartitions) => T): T {
    const running = this.#up(id);
    const result = what(running.partitions);
    this.#settle(nodeId(id), running);
    return result;
  }

  run(us: number): void {
    const end = this.clock.nowUs + us;
    for (;;) {
      const next = this.#due[0];
      if (next === undefined || next.atUs > end) break;
      this.#due.shift();
      this.clock.nowUs = next.atUs;
      next.act();
    }
    this.clock.nowUs = end;
  }

  runUntil(isTrue: () => boolean, limitUs = 30_000_000): void {
    const end = this.clock.nowUs + limitUs;
    while (!isTrue()) {
      assert(this.clock.nowUs < end, `not true after ${limitUs} us: ${isTrue}`);
      this.run(5_000);
    }
  }

  #removed({ logs, dropped, partitions }: RunningNode, key: string): void {
    partitions.removed(key);
    const log = logs.get(key);
    if (log === undefined) return;
    logs.delete(key);
    dropped.push(log);
  }

  #changed(id: NodeId, running: RunningNode, key: string): void {
    const { logs, partitions } = running;
    const metadata = this.metadata.partitions.get(key)!;
    const own = this.metadata.nodes.get(id)!;
    // As in `Partitions`: a node takes no role until its log has reached the generation of its
    // disk.
    if (!metadata.replicas.includes(id) || own.generation !== this.#member(id).generation) return;
    const { topicId } = this.metadata.topics.get(metadata.topic)!;
    let log = logs.get(key);
    if (log !== undefined && log.topicId !== topicId) {
      this.#removed(running, key);
      log = undefined;
    }
    if (log === undefined) {
      log = new ReplicaLog(metadata.topic, metadata.partition, topicId);
      logs.set(key, log);
    }
    log.startAt(metadata.logStartOffset ?? offset(0));
    partitions.changed(metadata, log);
  }

  /** Runs the node until it has to wait, and starts its messages and disk operations. */
  #settle(id: NodeId, running: RunningNode): void {
    const { partitions, queue, log, wal, store, flusher, reader, out } = running;
    flusher.takeRemovedReplicas();
    partitions.run();
    const operation = queue.next(log);
    if (operation !== null) {
      const { id: writeId, bytes, lastSequence } = wal.inFlight!;
      partitions.writeStarted(writeId, lastSequence, bytes);
      this.#write(id, running, operation);
    }
    const ofSnapshot = queue.next(store);
    if (ofSnapshot !== null) this.#write(id, running, ofSnapshot);
    for (const user of [flusher, flusher.indexes, reader]) {
      const ofSegment = user === undefined ? null : queue.next(user);
      if (ofSegment !== null) this.#write(id, running, ofSegment);
    }
    for (const output of out.take()) {
      assert(
        output.kind === "send" && output.message.kind === "raft",
        "only Raft messages are sent",
      );
      this.#send(id, output.to, output.message);
    }
  }

  #write(id: NodeId, running: RunningNode, operation: DiskOperation): void {
    const { disk } = this.#member(id);
    running.inFlight.add(operation);
    if (!this.hasPower(id, operation)) return;
    this.#schedule(this.diskUs, () => {
      if (this.#member(id).running !== running) return;
      running.inFlight.delete(operation);
      this.#completed(id, running, disk.complete(operation));
    });
  }

  #completed(id: NodeId, running: RunningNode, completion: DiskCompletion): void {
    const reason = running.queue.complete(completion);
    assert(reason === null, `no node stops: ${reason}`);
    running.partitions.diskCompleted();
    this.#settle(id, running);
  }

  #send(from: NodeId, to: NodeId, message: RaftMessage): void {
    this.sentCount++;
    if (!this.arrives(from, to, message)) return;
    this.#schedule(500 + this.random(1_000), () => {
      const running = this.#member(to).running;
      if (running === null) return;
      // As in `Generations`.
      const agreed = this.metadata.nodes.get(from)!.generation;
      if (message.generation < agreed || message.toGeneration < this.#member(to).generation) return;
      running.partitions.step(from, message);
      this.#settle(to, running);
    });
  }

  #scheduleTick(member: Member, running: RunningNode, inUs: number): void {
    this.#schedule(inUs, () => {
      if (member.running !== running) return;
      running.flusher.tick();
      running.partitions.tick();
      this.#settle(member.id, running);
      this.#scheduleTick(member, running, TICK_US);
    });
  }

  #schedule(inUs: number, act: () => void): void {
    const atUs = this.clock.nowUs + inUs;
    let at = this.#due.length;
    while (at > 0 && this.#due[at - 1]!.atUs > atUs) at--;
    this.#due.splice(at, 0, { atUs, act });
  }

  #member(id: number): Member {
    const member = this.#members.get(id);
    assert(member !== undefined, `node ${id} exists`);
    return member;
  }

  #up(id: number): RunningNode {
    const { running } = this.#member(id);
    assert(running !== null, `node ${id} is up`);
    return running;
  }
}
