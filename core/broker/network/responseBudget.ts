import { required } from "../../base/assert.ts";
import type { ClientApi } from "../../wire/index.ts";
import type { Clock } from "../clock.ts";

/** The host's account of the responses that it has not sent yet. */
export interface ResponseMemory {
  /** The memory for the responses of all connections. */
  readonly bytesMax: number;
  /** The size of the responses that the host can still take. It may be negative. */
  freeBytes(): number;
  /**
   * Whether the connection has too many unsent bytes, or will have once the host takes `newBytes`. The host
   * reports the end of each backlog with a `responsesSent` input.
   */
  isBacklogged(connection: number, newBytes: number): boolean;
}

/** The share of the free memory that one fetch may use, so that N slow consumers get about 1/N each. */
const FETCH_SHARE = 1 / 8;
/** Smaller responses would waste more time than they save memory. */
const FETCH_BYTES_MIN = 65_536;
/** The fetches on trial that may be read from disk concurrently, and as many again beside each other fetch. */
const TRIAL_READS = 4;
/** Fixed because it depends only on clients: slow ones can keep the memory full, and producers need Metadata. */
const LISTING_WAIT_US = 1_000_000;

/** Apart from Fetch, the requests whose responses grow with the cluster. */
export const LARGE_RESPONSES: ReadonlySet<ClientApi> = new Set([
  "consumerGroupDescribe",
  "describeConfigs",
  "describeGroups",
  "describeLogDirs",
  "describeProducers",
  "describeTopicPartitions",
  "listConfigResources",
  "listGroups",
  "listPartitionReassignments",
  "listTransactions",
  "metadata",
  "offsetFetch",
]);

/** The requests that wait for memory, and the fetches that are being read from disk, by connection. */
interface Lane {
  /** How each request continues, oldest first. */
  readonly waiting: Map<number, () => void>;
  /** The size of the records. */
  readonly reading: Map<number, number>;
}

/**
 * Keeps the responses to clients within the host's memory. Fetches shrink as it fills, and once it is full,
 * large responses wait in the order of their arrival. Other brokers and small responses never wait. An
 * overdue listing may exceed the memory, unless the previous one has left a backlog.
 *
 * A consumer is on trial until it sends a request after a fetch response, because socket buffers hide whether
 * it reads. Fetches on trial have their own lane, so that any number of them cannot hold up the others.
 */
export class ResponseBudget {
  readonly #memory: ResponseMemory;
  readonly #clock: Pick<Clock, "nowUs">;
  readonly #regular: Lane = { waiting: new Map(), reading: new Map() };
  readonly #trial: Lane = { waiting: new Map(), reading: new Map() };
  /** By connection: when each waiting request other than a fetch is overdue, oldest first. */
  readonly #listingDeadlines = new Map<number, number>();
  /** The connection that got the last overdue listing, until it has no backlog. */
  #overdrawn: number | null = null;
  /** The connections that have passed their trial. */
  readonly #readers = new Set<number>();
  /** By connection: the responses that the host may not have taken yet. */
  readonly #untaken = new Map<number, number>();
  #readingBytes = 0;
  #untakenBytes = 0;
  /** The connection whose wait is ending. */
  #admitted: number | null = null;
  #isTrialNext = false;

  constructor(memory: ResponseMemory, clock: Pick<Clock, "nowUs">) {
    this.#memory = memory;
    this.#clock = clock;
  }

  endTrial(connection: number): void {
    this.#readers.add(connection);
  }

  fetchBytesMax(connection: number): number {
    const isTight = this.#trial.waiting.size > 0 || this.#freeBytes < this.#memory.bytesMax / 2;
    if (isTight && !this.#readers.has(connection)) return FETCH_BYTES_MIN;
    return Math.max(FETCH_BYTES_MIN, Math.floor(FETCH_SHARE * this.#freeBytes));
  }

  isBacklogged(connection: number): boolean {
    return this.#memory.isBacklogged(connection, this.#untaken.get(connection) ?? 0);
  }

  /** Returns true if a large response must wait, in which case `resume` is called at its turn. */
  defers(connection: number, api: ClientApi, resume: () => void): boolean {
    if (connection === this.#admitted) return false;
    const lane = api === "fetch" ? this.#laneOf(connection) : this.#regular;
    if (lane.waiting.size === 0 && this.#hasRoom(lane)) return false;
    lane.waiting.set(connection, resume);
    if (api !== "fetch")
      this.#listingDeadlines.set(connection, this.#clock.nowUs + LISTING_WAIT_US);
    return true;
  }

  /** Counts a fetch's records from before they are read until its response. */
  reserve(connection: number, sizeBytes: number): void {
    this.#laneOf(connection).reading.set(connection, sizeBytes);
    this.#readingBytes += sizeBytes;
  }

  responded(connection: number, sizeBytes: number): void {
    this.#release(connection);
    this.#untaken.set(connection, (this.#untaken.get(connection) ?? 0) + sizeBytes);
    this.#untakenBytes += sizeBytes;
  }

  /** Called at the end of a step, after which the host counts the responses. */
  handedOver(): void {
    if (this.#untakenBytes > 0) this.#untaken.clear();
    this.#untakenBytes = 0;
  }

  disconnected(connection: number): void {
    this.#release(connection);
    this.#readers.delete(connection);
  }

  /** Resumes the waiting requests that have room, from both lanes in turn. Returns false if there was none. */
  run(): boolean {
    let hasResumed = false;
    while (this.#resumeNext() || this.#resumeNext() || this.#resumeOverdueListing())
      hasResumed = true;
    return hasResumed;
  }

  #resumeNext(): boolean {
    const lane = this.#isTrialNext ? this.#trial : this.#regular;
    this.#isTrialNext = !this.#isTrialNext;
    if (lane.waiting.size === 0 || !this.#hasRoom(lane)) return false;
    const [first] = lane.waiting.keys();
    this.#resume(lane, required(first, "a lane that is not empty has a first request"));
    return true;
  }

  #resumeOverdueListing(): boolean {
    if (this.#overdrawn !== null && this.isBacklogged(this.#overdrawn)) return false;
    this.#overdrawn = null;
    if (this.#listingDeadlines.size === 0) return false;
    const [first] = this.#listingDeadlines;
    const [connection, deadlineUs] = required(first, "a map that is not empty has a first entry");
    if (this.#clock.nowUs < deadlineUs) return false;
    this.#overdrawn = connection;
    this.#resume(this.#regular, connection);
    return true;
  }

  #resume({ waiting }: Lane, connection: number): void {
    const resume = required(waiting.get(connection), "only a waiting request can be resumed");
    waiting.delete(connection);
    this.#listingDeadlines.delete(connection);
    this.#admitted = connection;
    resume();
    this.#admitted = null;
  }

  #hasRoom(lane: Lane): boolean {
    const readsMax = TRIAL_READS * (1 + this.#regular.reading.size);
    return this.#freeBytes > 0 && (lane === this.#regular || lane.reading.size < readsMax);
  }

  #laneOf(connection: number): Lane {
    return this.#readers.has(connection) ? this.#regular : this.#trial;
  }

  #release(connection: number): void {
    for (const { waiting, reading } of [this.#regular, this.#trial]) {
      this.#readingBytes -= reading.get(connection) ?? 0;
      reading.delete(connection);
      waiting.delete(connection);
    }
    this.#listingDeadlines.delete(connection);
  }

  get #freeBytes(): number {
    return this.#memory.freeBytes() - this.#readingBytes - this.#untakenBytes;
  }
}
