import type { ThrottleLimit } from "../../metadata/throttleLimits.ts";

/** Fixed because a rate is given per second. */
const WINDOW_US = 1_000_000;

/**
 * This broker's part of one throttled rate. Credit spreads the messages evenly. Credit alone would allow a burst
 * once several transfers have saved some, so the budget also limits every second to the rate and one message.
 */
export class ThrottleBudget {
  limit: ThrottleLimit;
  /** The brokers that split the rate, and with it the one message by which they may exceed it. */
  senderCount = 1;
  /** Earned, and not yet given to a transfer. */
  creditBytes = 0;
  /** True if the last second has held back a paid message since the last tick. */
  isFull = false;
  /** The sends of the last second, oldest first, each with the size of its largest indivisible part. */
  #sent: { readonly atUs: number; readonly sizeBytes: number; readonly partBytes: number }[] = [];
  #sentBytes = 0;
  #largestBytes = 0;

  constructor(limit: ThrottleLimit) {
    this.limit = limit;
  }

  changeTo(limit: ThrottleLimit): void {
    if (limit.rate < this.limit.rate) this.creditBytes = 0;
    this.limit = limit;
  }

  bytesIn(us: number): number {
    return (this.limit.rate * us) / WINDOW_US / this.senderCount;
  }

  /** A full budget earns nothing, so that a held message gets through before others can pay. */
  earn(elapsedUs: number, savedUs: number): void {
    const earned = Math.min(this.creditBytes + this.bytesIn(elapsedUs), this.bytesIn(savedUs));
    this.creditBytes = this.isFull ? 0 : earned;
    this.isFull = false;
  }

  /** The bytes that may be sent now, if they include an indivisible part of this size. */
  roomBytes(nowUs: number, partBytes: number): number {
    this.#forgetBefore(nowUs - WINDOW_US);
    const excessBytes = Math.max(this.#largestBytes, partBytes);
    const room = (this.limit.rate + excessBytes) / this.senderCount - this.#sentBytes;
    return this.#sentBytes === 0 ? Math.max(room, partBytes) : room;
  }

  sent(atUs: number, sizeBytes: number, partBytes: number): void {
    this.#sent.push({ atUs, sizeBytes, partBytes });
    this.#sentBytes += sizeBytes;
    this.#largestBytes = Math.max(this.#largestBytes, partBytes);
  }

  #forgetBefore(fromUs: number): void {
    if ((this.#sent[0]?.atUs ?? Infinity) >= fromUs) return;
    const kept = this.#sent.filter(({ atUs }) => atUs >= fromUs);
    this.#sent = [];
    this.#sentBytes = this.#largestBytes = 0;
    for (const { atUs, sizeBytes, partBytes } of kept) this.sent(atUs, sizeBytes, partBytes);
  }
}
