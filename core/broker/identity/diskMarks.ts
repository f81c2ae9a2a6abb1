import type { NodeId } from "../../base/ids.ts";

/**
 * The last known synced position of a broker's disk. A disk that is behind its mark has lost synced writes.
 */
export interface DiskMark {
  readonly node: NodeId;
  readonly generation: number;
  /** The sequence number of the last durable WAL record; 0 if there is none. */
  readonly sequence: number;
}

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
  #all: readonly DiskMark[];

  constructor(saved: readonly DiskMark[]) {
    this.#all = saved;
  }

  /** Returns the same array until a mark changes. */
  get all(): readonly DiskMark[] {
    return this.#all;
  }

  of(node: NodeId): DiskMark {
    return this.#all.find((mark) => mark.node === node) ?? { node, generation: 0, sequence: 0 };
  }

  raise(mark: DiskMark): void {
    const at = this.#all.findIndex(({ node }) => node === mark.node);
    if (at < 0) this.#all = [...this.#all, mark];
    else if (isAhead(mark, this.of(mark.node))) this.#all = this.#all.with(at, mark);
  }
}
