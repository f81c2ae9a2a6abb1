import type { NodeId } from "../../base/ids.ts";
import type { ClusterMetadata } from "../../metadata/clusterMetadata.ts";
import type { WalStart } from "../../wal/index.ts";
import type { BrokerConfig } from "../config.ts";
import type { PeerMessage } from "../io.ts";
import type { Outbox } from "../outbox.ts";
import { DiskMarks, diverge, isAhead } from "./diskMarks.ts";
import type { DiskMark, DiskStamp } from "./diskMarks.ts";

/** Every message carries the starts, so only this many remain once a majority has checked them all. */
const STARTS_KEPT = 4;

/**
 * Detects that this broker's disk is not the one the cluster expects. Brokers report to each other how far
 * each disk has synced. The first message from a peer with a higher or diverging mark therefore exposes an
 * empty or outdated disk, before the broker can respond with a vote or an acknowledgment.
 */
export class DiskGuard {
  readonly marks: DiskMarks;
  readonly #config: BrokerConfig;
  readonly #out: Outbox;
  #own: DiskMark;
  #nodes: ClusterMetadata["nodes"] | null = null;
  #stamp: DiskStamp;
  /** The peers that have been sent a disk status since the last tick. */
  readonly #notified = new Set<NodeId>();
  #announced: DiskMark | null = null;
  #mayAnnounce = true;

  constructor(config: BrokerConfig, wal: WalStart, out: Outbox) {
    this.#config = config;
    this.#out = out;
    this.marks = new DiskMarks(config.id, config.diskMarks ?? []);
    this.#own = this.marks.start(wal, config.startId);
    const { diskId = "" } = config;
    this.#stamp = { diskId, generation: wal.generation, marks: this.marks.all };
  }

  /** The actual generation and durable sequence of this broker's disk. */
  get own(): DiskMark {
    return this.#own;
  }

  get stamp(): DiskStamp {
    const marks = this.marks.all;
    const { diskId, generation, marks: stamped } = this.#stamp;
    if (stamped !== marks) this.#stamp = { diskId, generation, marks };
    return this.#stamp;
  }

  get isLost(): boolean {
    const { node } = this.#own;
    return isAhead(this.marks.of(node), this.#own) || this.#isUnregistered(node, this.#stamp);
  }

  /** Whether a message may be handled. Notifies the sender if its disk is not the current one. */
  accepts(from: NodeId, { stamp }: PeerMessage): boolean {
    if (stamp === undefined) return true;
    const known = this.marks.of(from);
    // Ignoring the marks of a wrong disk lets the right one return.
    const isWrongDisk =
      this.#isUnregistered(from, stamp) ||
      stamp.marks.some((mark) => mark.node === from && diverge(mark, known));
    if (!isWrongDisk) for (const mark of stamp.marks) this.marks.raise(mark);
    if (isWrongDisk || stamp.generation < this.marks.of(from).generation) this.#notify(from);
    return !isWrongDisk && !this.isLost;
  }

  synced(sequence: number): void {
    if (sequence <= this.#own.sequence) return;
    this.#setOwn({ ...this.#own, sequence });
    this.#announce();
  }

  /** Called once a majority has committed this start's registration. */
  registered(): void {
    const { starts = [] } = this.#own;
    if (starts.length > STARTS_KEPT)
      this.#setOwn({ ...this.#own, starts: starts.slice(-STARTS_KEPT) });
  }

  #setOwn(own: DiskMark): void {
    this.#own = own;
    this.marks.set(own);
  }

  metadataApplied({ nodes }: ClusterMetadata): void {
    if (nodes === this.#nodes) return;
    // A disk written by an earlier release has no marks, but its metadata shows which brokers have stored
    // data.
    const isAdopted = this.#nodes === null && this.#config.diskMarks?.length === 0;
    this.#nodes = nodes;
    for (const { node, generation, state, brokerEpoch } of nodes.values()) {
      const hasWritten = isAdopted && state === "member" && brokerEpoch > 0;
      this.marks.raise({ node, generation, sequence: hasWritten ? 1 : 0 });
    }
  }

  tick(): void {
    this.#notified.clear();
    this.#mayAnnounce = true;
    this.#announce();
  }

  /** The first sync after a pause is announced immediately, later ones once per tick. */
  #announce(): void {
    const { id, peers, announceSyncs = false } = this.#config;
    if (!announceSyncs || !this.#mayAnnounce || this.#announced === this.#own) return;
    this.#mayAnnounce = false;
    this.#announced = this.#own;
    for (const node of new Set([...peers, ...(this.#nodes?.keys() ?? [])])) {
      if (node === id || this.#nodes?.get(node)?.state === "removed") continue;
      this.#out.sendRequest(node, { api: "diskStatus" });
    }
  }

  #notify(peer: NodeId): void {
    if (this.#notified.has(peer)) return;
    this.#notified.add(peer);
    this.#out.sendRequest(peer, { api: "diskStatus" });
  }

  /** Whether the metadata lists a different disk ID for this generation of the node. */
  #isUnregistered(node: NodeId, { diskId, generation }: DiskStamp): boolean {
    const known = this.#nodes?.get(node);
    if (diskId === "" || known?.diskId === undefined) return false;
    return known.generation === generation && known.diskId !== diskId;
  }
}
