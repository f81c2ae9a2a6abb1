import FlatQueue from "flatqueue";
import { assert } from "../base/assert.ts";

/**
 * A priority queue of events by time, first in, first out within one timestamp. The heap holds one list per
 * timestamp, because it does not preserve the order of equal keys.
 */
export class Scheduler<Event> {
  readonly #queue = new FlatQueue<Event[]>();
  readonly #byTime = new Map<number, Event[]>();
  #nowUs = 0;

  get nowUs(): number {
    return this.#nowUs;
  }

  /**
   * `atUs` must be at least 1 µs in the future, so that an action always follows all events with its
   * timestamp.
   */
  schedule(atUs: number, event: Event): void {
    assert(Number.isSafeInteger(atUs), "a timestamp must be an integer number of microseconds");
    assert(atUs > this.#nowUs, "an event must be scheduled in the future");
    const events = this.#byTime.get(atUs);
    if (events !== undefined) {
      events.push(event);
      return;
    }
    const created = [event];
    this.#byTime.set(atUs, created);
    this.#queue.push(created, atUs);
  }

  nextAtUs(): number | null {
    return this.#queue.peekValue() ?? null;
  }

  /** Advances the time without an event. */
  advanceTo(atUs: number): void {
    assert(atUs >= this.#nowUs, "time must not go backward");
    assert(atUs < (this.nextAtUs() ?? Infinity), "advancing the time must not skip an event");
    this.#nowUs = atUs;
  }

  /** Advances to the next timestamp that has events, and removes and returns those events. */
  takeNext(): readonly Event[] {
    const atUs = this.nextAtUs();
    assert(atUs !== null, "the scheduler must not be empty");
    this.#nowUs = atUs;
    this.#byTime.delete(atUs);
    return this.#queue.pop() ?? [];
  }
}
