import { nodeName } from "../../../base/format.ts";
import type { NodeId } from "../../../base/ids.ts";
import type { Broker, BrokerInput, BrokerOutput } from "../../../broker/index.ts";
import { decodeCommand } from "../../../metadata/index.ts";
import type { MetadataCommand } from "../../../metadata/index.ts";
import type { Report } from "../checker.ts";
import { LOGS_BOUNDED, NO_NEEDLESS_WORK } from "../rules.ts";

/** The metadata snapshots of one incarnation of a broker. */
interface SnapshotCount {
  taken: number;
  /** The number of snapshots that have a cause other than the length of the log. */
  excused: number;
  saving: object | null;
  readonly fromIndex: number;
  /** The oldest WAL segment, which may be from an earlier incarnation. */
  readonly fromSegment: number;
}

/** Checks for work that has no cause. */
export class Cost {
  readonly #report: Report;
  readonly #snapshots = new WeakMap<Broker, SnapshotCount>();
  /** These brokers have been short of space, so they may hand their partitions to other replicas. */
  readonly #shortOfSpace = new Set<NodeId>();

  constructor(report: Report) {
    this.#report = report;
  }

  stepped(broker: Broker, input: BrokerInput): void {
    if (broker.wal?.isOnReserve) this.#shortOfSpace.add(broker.id);
    const saving = broker.snapshotSaving;
    const isRequested =
      input.kind === "takeSnapshot" ||
      (input.kind === "peerMessage" &&
        input.message.kind === "raft" &&
        input.message.message.type === "MsgSnap");
    if (saving?.group !== 0 && !isRequested) return;
    const { appliedIndex, config, metadata } = broker;
    const segment = broker.wal?.segments.at(-1)?.segment ?? 0;
    const count = this.#snapshots.get(broker) ?? {
      taken: 0,
      excused: 0,
      saving: null,
      fromIndex: appliedIndex,
      fromSegment: broker.wal?.segments[0]?.segment ?? 0,
    };
    this.#snapshots.set(broker, count);
    if (isRequested) count.excused++;
    if (saving?.group !== 0 || saving === count.saving) return;
    count.saving = saving;
    if (!broker.isDiskFull) count.taken++;
    const applied = appliedIndex - count.fromIndex;
    // A new member needs a snapshot that lists it, and a full WAL segment may need one to be removed.
    let allowed = 2 + count.excused + 2 * (segment - count.fromSegment);
    for (const { node, generation } of metadata.nodes.values())
      allowed += 3 * (generation + (config.peers.includes(node) ? 0 : 1));
    if (count.taken <= allowed + applied / (config.snapshotEntries || Infinity)) return;
    this.#report(
      LOGS_BOUNDED,
      `${nodeName(broker.id)} took ${count.taken} snapshots within ${applied + 1} entries, although one is due every ${config.snapshotEntries}.`,
    );
  }

  /** Only a follower sends proposals, and a follower is not the controller. */
  releasing(node: NodeId, outputs: readonly BrokerOutput[]): void {
    for (const output of outputs) {
      if (output.kind !== "send" || output.message.kind !== "raft") continue;
      const { group, message } = output.message;
      if (group > 0 || message.type !== "MsgProp" || message.from !== node) continue;
      for (const { type, data } of message.entries) {
        const decoded = type === "EntryNormal" ? decodeCommand(data) : null;
        if (!decoded?.ok || !this.#isControllers(decoded.command, node)) continue;
        const text = `${nodeName(node)} proposed ${decoded.command.kind}, although it is not the controller.`;
        this.#report(NO_NEEDLESS_WORK, text);
      }
    }
  }

  #isControllers(command: MetadataCommand, proposer: NodeId): boolean {
    // A restarted leader requests a new epoch for itself.
    if (command.kind === "setPartitionLeader")
      return command.leader !== proposer && !this.#shortOfSpace.has(proposer);
    return command.kind.endsWith("Broker") || command.kind === "assignPartition";
  }
}
