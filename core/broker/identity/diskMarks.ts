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

/** The other brokers that could be the controller: the initial voters and any that joined later. */
export function othersOf(
  id: NodeId,
  peers: readonly NodeId[],
  marks: readonly DiskMark[],
): NodeId[] {
  return [...new Set([...peers, ...marks.map(({ node }) => node)])].filter((node) => node !== id);
}

/** The highest known mark for each broker. */
export class DiskMarks {
  readonly #self: NodeId;
  #all: readonly DiskMark[];

  constructor(self: NodeId, saved: readonly DiskMark[]) {
    this.#self = self;
    this.#all = saved;
  }

  /** Returns the same array until a mark changes. */
  get all(): readonly DiskMark[] {
    return this.#all;
  }

  of(node: NodeId): DiskMark {
    return this.#all.find((mark) => mark.node === node) ?? { node, generation: 0, sequence: 0 };
  }

  /** Records a start on a recovered log, unless that log is behind its mark. Returns the log's actual mark. */
  start({ node, generation, lastSequence: sequence }: WalStart, id: number | undefined): DiskMark {
    const saved = this.of(node);
    const earlier = saved.generation === generation ? (saved.starts ?? []) : [];
    // A start that wrote nothing is dropped, so that a crash loop does not grow the list.
    const starts = earlier.filter(({ afterSequence }) => afterSequence < sequence);
    if (id !== undefined) starts.push({ id, afterSequence: sequence });
    const own = { node, generation, sequence, ...(starts.length > 0 && { starts }) };
    if (!isAhead(saved, own)) this.set(own);
    return own;
  }

  /** A broker keeps the starts of its own disk, because a write in flight may still carry it past the mark. */
  raise(mark: DiskMark): void {
    const { node, generation } = mark;
    const known = this.#all.find((one) => one.node === node);
    if (known === undefined || generation > known.generation) this.set(mark);
    else if (diverge(mark, known)) this.set({ node, generation, sequence: FORKED });
    else if (!isAhead(mark, known)) return;
    else this.set(node === this.#self ? { ...known, sequence: mark.sequence } : mark);
  }

  set(mark: DiskMark): void {
    const at = this.#all.findIndex(({ node }) => node === mark.node);
    this.#all = at < 0 ? [...this.#all, mark] : this.#all.with(at, mark);
  }
}
