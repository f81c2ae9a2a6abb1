import type { NodeId } from "../../base/ids.ts";
import { cached } from "../../base/maps.ts";
import type { Broker, BrokerInput, BrokerOutput } from "../../broker/index.ts";
import { EMPTY_METADATA } from "../../metadata/clusterMetadata.ts";
import type { ClusterMetadata } from "../../metadata/clusterMetadata.ts";
import type { RawNode } from "../../raft/index.ts";
import type { ProduceResponse } from "../../wire/index.ts";
import type { NodeProcess } from "../../machines/node/process.ts";
import type { Report, Rule } from "../checker.ts";
import { COMMIT_QUORUM, PERSIST_FIRST, RECOVERY_COMPLETE } from "../rules.ts";
import type { Touched } from "../touchedPartitions.ts";
import { checkAssignments } from "./assignments.ts";
import { BrokerRaft } from "./brokerRaft.ts";
import { BrokerWatch } from "./brokerWatch.ts";
import type { LinearizableReads } from "../linearizableReads.ts";
import { GroupHistory } from "./raftMember.ts";
import { SyncedLog } from "./syncedLog.ts";

/** The invariants that read a disk's synced records. */
const DISK_RULES: readonly Rule[] = [PERSIST_FIRST, COMMIT_QUORUM, RECOVERY_COMPLETE];

/** Checks what brokers send and decide against what they have received and what their disks have synced. */
export class ProtocolRules {
  readonly #report: Report;
  /** See `RaftDuties`. */
  readonly #checksDuties: boolean;
  readonly #synced = new Map<NodeId, SyncedLog>();
  /** The logs that cannot be read any further, because a bit flipped before its record was synced. */
  readonly #unreadable = new WeakSet<SyncedLog>();
  readonly #watches = new Map<NodeId, BrokerWatch>();
  readonly #groups = new Map<number, GroupHistory>();
  readonly #reads: LinearizableReads;
  /** The most recent metadata that any broker has applied. */
  #metadata = EMPTY_METADATA;
  #appliedIndex = 0;

  constructor(report: Report, reads: LinearizableReads, checksDuties: boolean) {
    this.#report = report;
    this.#reads = reads;
    this.#checksDuties = checksDuties;
  }

  started({ node, disk }: NodeProcess, broker: Broker): void {
    const checksDuties = this.#checksDuties;
    this.#adopt(broker);
    const synced = cached(this.#synced, node, () => new SyncedLog(disk));
    synced.catchUp();
    const report: Report = (rule, text, site) => {
      if (!this.#unreadable.has(synced) || !DISK_RULES.includes(rule))
        this.#report(rule, text, site);
    };
    const historyOf = (group: number): GroupHistory => this.#historyOf(group);
    const raft = new BrokerRaft({ broker, synced, historyOf, report, checksDuties });
    const watch = new BrokerWatch(broker, synced, raft, report);
    this.#watches.set(node, watch);
    watch.stepped(null, this.#metadata, null);
  }

  ended(node: NodeId): void {
    this.#watches.delete(node);
  }

  /** Undefined until the node has started on its current disk. */
  syncedLogOf(node: NodeId): SyncedLog | undefined {
    return this.#synced.get(node);
  }

  wiped(node: NodeId): void {
    this.#synced.delete(node);
  }

  /** Called when a disk completes an fsync. */
  synced(node: NodeId): void {
    this.#synced.get(node)?.catchUp();
  }

  /** Called before a bit flips. */
  flipping(node: NodeId, file: string, byte: number): void {
    const synced = this.#synced.get(node);
    synced?.catchUp();
    if (synced?.isUnread(file, byte)) this.#unreadable.add(synced);
  }

  stepping(node: NodeId, input: BrokerInput): void {
    const watch = this.#watches.get(node);
    watch?.raft.stepping(input);
    if (input.kind === "peerMessage") watch?.receiving(input.from, input.message);
  }

  stepped(
    { node, clock, broker }: NodeProcess,
    input: BrokerInput,
    nowUs: number,
    touched: Touched,
  ): void {
    if (broker === null) return;
    const watch = this.#watches.get(node);
    watch?.raft.readQuorum.stepped(input, nowUs, this.#reads.areLeasesValid(nowUs));
    this.#adopt(broker);
    watch?.raft.stepped(input, clock.shownUs(nowUs));
    watch?.stepped(input, this.#metadata, touched);
  }

  /** Checks the messages that are about to leave a node. */
  releasing(node: NodeId, outputs: readonly BrokerOutput[]): void {
    const watch = this.#watches.get(node);
    watch?.raft.releasing(outputs, this.#memberOf);
    for (const output of outputs) {
      if (output.kind !== "send") continue;
      const { message } = output;
      if (message.kind === "request" && message.request.api === "fetch") {
        watch?.fetching(message.request);
      }
    }
  }

  /** See `BrokerWatch.produced`. */
  produced(node: NodeId, response: ProduceResponse, atArrival: ClusterMetadata): void {
    this.#watches.get(node)?.produced(response, atArrival);
  }

  #adopt({ metadata, appliedIndex }: Broker): void {
    if (appliedIndex <= this.#appliedIndex) return;
    checkAssignments(this.#metadata, metadata, this.#report);
    this.#metadata = metadata;
    this.#appliedIndex = appliedIndex;
  }

  readonly #memberOf = (node: NodeId, group: number): RawNode | undefined =>
    this.#watches.get(node)?.raft.members.get(group)?.raft;

  #historyOf(group: number): GroupHistory {
    return cached(this.#groups, group, () => new GroupHistory());
  }
}
