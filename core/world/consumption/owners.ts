import { leastIndex } from "./line.ts";

export interface OwnerSpan {
  readonly fromUs: number;
  readonly owner: string | null;
}

const SPANS_MAX = 64;
/** Enough for a session timeout and the rebalance after it. */
const HANDOVER_US = 10_000_000;

/** The members that have read one partition for a group. */
export class Owners {
  /** Replaced by every change. A long run loses its shortest spans. */
  spans: readonly OwnerSpan[] = [];
  #longestPauseUs = 0;

  get current(): string | null {
    return this.spans.at(-1)?.owner ?? null;
  }

  /** The time for which the partition has had no reader, or 0 if it has one or never had one. */
  pauseUs(nowUs: number): number {
    const last = this.spans.at(-1);
    return last?.owner === null ? nowUs - last.fromUs : 0;
  }

  longestPauseUs(nowUs: number): number {
    return Math.max(this.#longestPauseUs, this.pauseUs(nowUs));
  }

  /** Whether the partition is in an ordinary pause between two readers, or has just left one. */
  isChanging(nowUs: number): boolean {
    const [before, last] = [this.spans.at(-2), this.spans.at(-1)];
    if (last === undefined || before === undefined) return false;
    if (last.owner === null) return nowUs - last.fromUs < HANDOVER_US;
    const pauseUs = before.owner === null ? last.fromUs - before.fromUs : 0;
    return nowUs - last.fromUs < Math.min(pauseUs, HANDOVER_US);
  }

  set(atUs: number, owner: string | null): void {
    if (owner === this.current) return;
    this.#longestPauseUs = this.longestPauseUs(atUs);
    const spans = [...this.spans.filter(({ fromUs }) => fromUs < atUs), { fromUs: atUs, owner }];
    const lengthUs = (at: number): number => spans[at + 1]!.fromUs - spans[at]!.fromUs;
    if (spans.length > SPANS_MAX) spans.splice(leastIndex(1, spans.length - 2, lengthUs), 1);
    this.spans = spans.filter((one, at) => one.owner !== spans[at - 1]?.owner);
  }
}
