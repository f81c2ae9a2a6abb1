import { joinBytes } from "../../core/base/bytes.ts";
import type { Snapshot } from "../../core/raft/message.ts";

type Metadata = Snapshot["metadata"];

interface AppliedState {
  readonly metadata: Metadata;
  /** The whole state if it came from a snapshot; otherwise only the bytes that the entry appended. */
  readonly data: Uint8Array;
  readonly isWhole: boolean;
}

/**
 * The history of a state machine that concatenates all commands, with one state per applied entry. Only the
 * appended bytes are stored, so that a long run does not copy the state for every entry.
 */
export class AppliedStates {
  readonly #states: AppliedState[];

  constructor(first: Snapshot) {
    this.#states = [{ ...first, isWhole: true }];
  }

  get first(): Metadata {
    return this.#states[0]!.metadata;
  }

  get latest(): Metadata {
    return this.#states[this.#states.length - 1]!.metadata;
  }

  /** Position of the state after the entry at `index`; -1 if there is none. */
  positionOf(index: number): number {
    return this.#states.findIndex((state) => state.metadata.index === index);
  }

  add(metadata: Metadata, addition: Uint8Array): void {
    this.#states.push({ metadata, data: addition, isWhole: false });
  }

  replaceBy(snapshot: Snapshot): void {
    this.#states.push({ ...snapshot, isWhole: true });
  }

  /** Discards all states after `position`. */
  returnTo(position: number): void {
    this.#states.length = position + 1;
  }

  /** Returns the full state at `position`, which defaults to the latest. */
  snapshot(position: number = this.#states.length - 1): Snapshot {
    const from = this.#states.findLastIndex((state, at) => at <= position && state.isWhole);
    const parts = this.#states.slice(from, position + 1);
    const data = joinBytes(parts.map((part) => part.data));
    return { metadata: this.#states[position]!.metadata, data };
  }
}
