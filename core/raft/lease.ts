import type { RaftConfig } from "./config.ts";

/** A numbered round of heartbeats (see `ReadOnly`), and the end of the lease that its responses grant. */
interface Round {
  readonly number: number;
  readonly endsAt: number;
}

/**
 * The period in which no other leader can be elected (Raft thesis, section 6.4.1). It counts from the start of a
 * round of heartbeats, because the responses may be delayed for any time.
 */
export class Lease {
  readonly #durationTicks: number;
  readonly #promiseTicks: number;
  readonly #clock: (() => number) | undefined;
  #tickCount = 0;
  #promiseEndsAt = 0;
  /** Leader: the recent rounds of its term, oldest first. Null after `giveUp`. */
  #rounds: Round[] | null = [];

  constructor({ electionTicks, leaseTicks, leaseClock, readOnly }: RaftConfig) {
    this.#durationTicks = leaseTicks ?? electionTicks - 2;
    this.#promiseTicks = readOnly === "leaseBased" ? electionTicks : 0;
    this.#clock = leaseClock;
  }

  tick(): void {
    this.#tickCount++;
  }

  /** Follower: with lease-based reads, promises neither to vote nor to campaign for an election timeout. */
  promise(): void {
    this.#promiseEndsAt = this.#tickCount + this.#promiseTicks;
  }

  /** The promise outlasts a change of term, which the leader may not know about. */
  get promisedTicks(): number {
    return Math.max(0, this.#promiseEndsAt - this.#tickCount);
  }

  becameLeader(): void {
    this.#rounds = [];
  }

  roundStarted(number: number): void {
    const rounds = this.#rounds;
    if (rounds === null) return;
    const now = this.#now();
    while (rounds.length > 0 && rounds[0]!.endsAt <= now) rounds.shift();
    const endsAt = now + this.#durationTicks;
    if (rounds.at(-1)?.endsAt !== endsAt) rounds.push({ number, endsAt });
  }

  /** Leader: holds no lease for the rest of its term. */
  giveUp(): void {
    this.#rounds = null;
  }

  /** The rest of the lease, if the rounds up to `confirmed` count. */
  ticksLeft(confirmed: number): number {
    const round = this.#rounds?.findLast(({ number }) => number <= confirmed);
    return round === undefined ? 0 : Math.max(0, round.endsAt - this.#now());
  }

  #now(): number {
    return this.#clock?.() ?? this.#tickCount;
  }
}
