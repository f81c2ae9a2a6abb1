import { isEqual } from "../base/isEqual.ts";
import type { Run } from "../run/run.ts";
import { Observer } from "./observer.ts";

/** The conditions that a witness evaluates, in the syntax of the `claim` directive. */
export interface Watch {
  /** The time at which watching starts. */
  readonly sinceUs: number;
  /**
   * The witness records its observation as soon as all of these conditions hold. If null, it observes at the
   * current time.
   */
  readonly until: readonly string[] | null;
  /** The assertions to evaluate, such as "orders-0 n3 end=5". */
  readonly claims: readonly string[];
  /** The values to report, such as "orders-0 n3 end". */
  readonly facts: readonly string[];
}

/** An observation taken at `atUs`, or at the current time if `until` has not held yet. */
export interface Seen {
  readonly atUs: number | null;
  /** The result of each of `Watch.claims`. */
  readonly claims: readonly boolean[];
  /** The value of each of `Watch.facts`, or "" if it is unknown. */
  readonly facts: readonly string[];
}

/**
 * Replays a run event by event in a separate world, so that its observations do not depend on how often it is
 * polled.
 */
export class Witness {
  #observer: Observer | null = null;
  #watch: Watch | null = null;
  #seen: Seen | null = null;

  /** Returns the same object until the observation changes. */
  see(run: Run, nowUs: number, watch: Watch): Seen {
    const found = watch === this.#watch ? this.#seen : null;
    if (found !== null && found.atUs !== null && found.atUs <= nowUs) return found;
    const observer = this.#observerOf(run, nowUs, watch);
    if (this.#watch !== watch) this.#seen = null;
    this.#watch = watch;
    const { sinceUs, until } = watch;
    // An action may violate an invariant, in which case no further event occurs.
    const isMet = (isJudged: boolean): boolean =>
      isJudged && until !== null && observer.nowUs >= sinceUs && observer.holds(until);
    for (const change of observer.follow(run, nowUs)) {
      if (isMet(change === "events")) return this.#look(observer, watch, observer.nowUs);
    }
    return this.#look(observer, watch, isMet(observer.isHalted) ? observer.nowUs : null);
  }

  /** Reuses the current world if it can reach `nowUs` of this run, and otherwise starts from scratch. */
  #observerOf(run: Run, nowUs: number, watch: Watch): Observer {
    const observer = this.#observer;
    const isOnTheWay =
      observer !== null &&
      observer.canFollow(run) &&
      observer.nowUs <= nowUs &&
      (watch === this.#watch || watch.sinceUs >= observer.nowUs);
    if (isOnTheWay) return observer;
    this.#seen = null;
    this.#observer = new Observer(run);
    return this.#observer;
  }

  #look(observer: Observer, { claims, facts }: Watch, atUs: number | null): Seen {
    const seen = {
      atUs,
      claims: claims.map((text) => observer.holds([text])),
      facts: facts.map((words) => observer.fact(words)),
    };
    if (this.#seen === null || !isEqual(this.#seen, seen)) this.#seen = seen;
    return this.#seen;
  }
}
