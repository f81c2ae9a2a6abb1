import type { NodeId } from "../../base/ids.ts";
import type { WalStart } from "../../wal/index.ts";

/**
 * The last known synced position of a broker's disk. A disk that is behind its mark has lost synced writes.
 */
export interface DiskMark {
  readonly node: NodeId;
  readonly generation: number;
  /** The sequence number of the last durable WAL record; 0 if there is none. */
  readonly sequence: number;
  /** The broker's latest starts on this disk, oldest first. They tell two copies of a disk apart. */
  readonly starts?: readonly DiskStart[];
}

/** One start of a broker, which wrote the WAL records from `afterSequence + 1` until the next start. */
export interface DiskStart {
  /** See `BrokerConfig.startId`. */
  readonly id: number;
  readonly afterSequence: number;
}

/** The sequence of a mark that no disk can reach, because two copies have each synced records that the other lacks. */
export const FORKED: number = Number.MAX_SAFE_INTEGER;

/** Every message carries the starts, so only this many remain once a majority has checked them all. */
const STARTS_KEPT = 4;

/** The disk information attached to every inter-broker message. */
export interface DiskStamp {
  /** The ID of the sender's disk; empty if it has none. */
  readonly diskId: string;
  /** The generation of the sender's disk. */
  readonly generation: number;
  /**
   * Includes marks that the sender learned from other brokers, because followers do not talk to each other.
   */
  readonly marks: readonly DiskMark[];
}

export function isAhead(mark: DiskMark, of: DiskMark): boolean {
  if (mark.generation !== of.generation) return mark.generation > of.generation;
  return mark.sequence > of.sequence;
}

/** Whether different starts wrote the last record that both marks cover, which cannot happen on an intact disk. */
export function diverge(one: DiskMark, other: DiskMark): boolean {
  if (one.starts === other.starts || one.generation !== other.generation) return false;
  const sequence = Math.min(one.sequence, other.sequence);
  const writer = writerOf(sequence, one);
  return writer !== undefined && writer !== (writerOf(sequence, other) ?? writer);
}

function writerOf(sequence: number, { starts }: DiskMark): number | undefined {
  return starts?.findLast(({ afterSequence }) => afterSequence < sequence)?.id;
}

/** The start that wrote the mark's last record, if that is known. */
export const lastWriterOf = (mark: DiskMark): number | undefined => writerOf(mark.sequence, mark);

/** The other brokers that could be the controller: the initial voters and any that joined later. */
export function othersOf(
  id: NodeId,
  peers: readonly NodeId[],
  marks: readonly DiskMark[],
): NodeId[] {
  return [...new Set([...peers, ...marks.map(({ node }) => node)])].filter((node) => node !== id);
}

/** The highest mark that a broker, or a node of `replicate()`, knows of each disk, and where its own disk really is. */
export class DiskMarks {
  #all: readonly DiskMark[];
  #own: DiskMark;

  /** Records a start on a recovered log, unless that log is behind its mark. */
  constructor(
    saved: readonly DiskMark[],
    {
      node,
      generation,
      lastSequence: sequence,
    }: Pick<WalStart, "node" | "generation" | "lastSequence">,
    startId: number | undefined,
  ) {
    this.#all = saved;
    const known = this.of(node);
    const earlier = known.generation === generation ? (known.starts ?? []) : [];
    // A start that wrote nothing is dropped, so that a crash loop does not grow the list.
    const starts = earlier.filter(({ afterSequence }) => afterSequence < sequence);
    if (startId !== undefined) starts.push({ id: startId, afterSequence: sequence });
    this.#own = { node, generation, sequence, ...(starts.length > 0 && { starts }) };
    if (!this.isLost) this.#set(this.#own);
  }

  /** The actual generation and durable sequence of this node's disk. */
  get own(): DiskMark {
    return this.#own;
  }

  /** Whether this node's disk lacks records that it is known to have synced. */
  get isLost(): boolean {
    return isAhead(this.of(this.#own.node), this.#own);
  }

  /** Returns the same array until a mark changes. */
  get all(): readonly DiskMark[] {
    return this.#all;
  }

  /** The marks for the peers. A lost disk claims no records, or they would reject the right disk if it is found again. */
  reported(isLost: boolean = this.isLost): readonly DiskMark[] {
    if (!isLost) return this.#all;
    return this.#all.map((mark) =>
      mark.node === this.#own.node
        ? { node: mark.node, generation: mark.generation, sequence: 0 }
        : mark,
    );
  }

  of(node: NodeId): DiskMark {
    return this.#all.find((mark) => mark.node === node) ?? { node, generation: 0, sequence: 0 };
  }

  /** Returns whether that is news. */
  synced(sequence: number): boolean {
    if (sequence <= this.#own.sequence) return false;
    this.#setOwn({ ...this.#own, sequence });
    return true;
  }

  /** Called once a majority has committed an entry together with this start. */
  accepted(): void {
    const { starts = [] } = this.#own;
    if (starts.length > STARTS_KEPT)
      this.#setOwn({ ...this.#own, starts: starts.slice(-STARTS_KEPT) });
  }

  /** Takes over a peer's marks. Returns false if its disk is the wrong one, whose marks are ignored so that the right one can return. */
  merge(from: NodeId, marks: readonly DiskMark[]): boolean {
    const known = this.of(from);
    if (marks.some((mark) => mark.node === from && diverge(mark, known))) return false;
    for (const mark of marks) this.raise(mark);
    return true;
  }

  /** A node keeps the starts of its own disk, because a write in flight may still carry it past the mark. */
  raise(mark: DiskMark): void {
    const { node, generation } = mark;
    const known = this.#all.find((one) => one.node === node);
    const isOwn = node === this.#own.node;
    if (mark === known && !isOwn) return;
    if (known === undefined || generation > known.generation) this.#set(mark);
    else if (diverge(mark, isOwn ? this.#own : known))
      this.#set({ node, generation, sequence: FORKED });
    else if (isAhead(mark, known)) this.#set(isOwn ? { ...known, sequence: mark.sequence } : mark);
  }

  forget(isGone: (node: NodeId) => boolean): void {
    const kept = this.#all.filter(({ node }) => !isGone(node));
    if (kept.length < this.#all.length) this.#all = kept;
  }

  #setOwn(own: DiskMark): void {
    this.#own = own;
    this.#set(own);
  }

  #set(mark: DiskMark): void {
    const at = this.#all.findIndex(({ node }) => node === mark.node);
    this.#all = at < 0 ? [...this.#all, mark] : this.#all.with(at, mark);
  }
}
