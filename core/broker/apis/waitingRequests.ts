import { required } from "../../base/assert.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import type { Clock } from "../clock.ts";
import { connectionOf } from "../outbox.ts";
import type { Origin } from "../outbox.ts";
import type { PartitionChanges } from "../replicas/partitionChanges.ts";

interface Waiting {
  readonly origin: Origin;
  readonly deadlineUs: number;
}

/** A partition or a connection. */
type Key = PartitionKey | number;

interface Entry<Request> {
  readonly request: Request;
  readonly arrival: number;
  readonly keys: readonly Key[];
}

/**
 * The requests of one kind that wait for their partitions (Kafka: DelayedOperationPurgatory). A request is
 * examined only if one of its partitions has changed, it was woken, or it is overdue.
 */
export class WaitingRequests<Request extends Waiting> {
  readonly #clock: Pick<Clock, "nowUs">;
  readonly #entries = new Map<Request, Entry<Request>>();
  readonly #byKey = new Map<Key, Set<Entry<Request>>>();
  /** Sorted by deadline, then by arrival. */
  readonly #byDeadline: Entry<Request>[] = [];
  readonly #woken = new Set<Entry<Request>>();
  #arrivalCount = 0;
  /** Null after a change. The simulator reads the list after every step. */
  #all: readonly Request[] | null = null;

  constructor(clock: Pick<Clock, "nowUs">, changes: PartitionChanges) {
    this.#clock = clock;
    changes.listen((key) => {
      const entries = this.#byKey.get(key);
      if (entries !== undefined) for (const entry of entries) this.#woken.add(entry);
    });
  }

  /** Oldest first. */
  get all(): readonly Request[] {
    return (this.#all ??= [...this.#entries.keys()]);
  }

  get isAnyOverdue(): boolean {
    return this.#clock.nowUs >= (this.#byDeadline[0]?.request.deadlineUs ?? Infinity);
  }

  add(request: Request, partitions: readonly PartitionKey[]): void {
    const connection = connectionOf(request.origin);
    const keys = connection === null ? partitions : [connection, ...partitions];
    const entry = { request, arrival: this.#arrivalCount++, keys };
    this.#entries.set(request, entry);
    for (const key of keys) {
      const entries = this.#byKey.get(key);
      if (entries === undefined) this.#byKey.set(key, new Set<Entry<Request>>().add(entry));
      else entries.add(entry);
    }
    this.#byDeadline.splice(this.#positionOf(entry), 0, entry);
    this.#all = null;
  }

  /** Makes the next call of `complete` examine a request, even if its partitions do not change. */
  wake(request: Request): void {
    const entry = this.#entries.get(request);
    if (entry !== undefined) this.#woken.add(entry);
  }

  /** Calls `tryRespond` for the requests that may be complete, oldest first, and removes those that are. */
  complete(tryRespond: (request: Request) => boolean): void {
    for (const entry of this.#byDeadline) {
      if (entry.request.deadlineUs > this.#clock.nowUs) break;
      this.#woken.add(entry);
    }
    if (this.#woken.size === 0) return;
    for (const entry of [...this.#woken].sort((a, b) => a.arrival - b.arrival)) {
      this.#woken.delete(entry);
      if (tryRespond(entry.request)) this.#remove(entry);
    }
  }

  /** Drops the requests of a closed connection. */
  disconnected(connection: number): void {
    for (const entry of this.#byKey.get(connection) ?? []) this.#remove(entry);
  }

  #remove(entry: Entry<Request>): void {
    if (!this.#entries.delete(entry.request)) return;
    this.#woken.delete(entry);
    for (const key of entry.keys) {
      const entries = this.#byKey.get(key);
      if (entries?.delete(entry) === true && entries.size === 0) this.#byKey.delete(key);
    }
    this.#byDeadline.splice(this.#positionOf(entry), 1);
    this.#all = null;
  }

  /** The number of entries that precede this one in `#byDeadline`. */
  #positionOf({ request: { deadlineUs }, arrival }: Entry<Request>): number {
    let [low, high] = [0, this.#byDeadline.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = required(this.#byDeadline[middle], "a search must stay inside the list");
      const otherUs = other.request.deadlineUs;
      if (otherUs === deadlineUs ? other.arrival < arrival : otherUs < deadlineUs) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
