import type { ClientApi } from "../../wire/index.ts";

/** The host's account of the responses that it has not sent yet. */
export interface ResponseMemory {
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

/**
 * Keeps the responses to clients within the host's memory. Fetches shrink as it fills, and once it is full,
 * large responses wait in the order of their arrival. Other brokers and small responses never wait.
 */
export class ResponseBudget {
  readonly #memory: ResponseMemory;
  /** How each waiting connection continues, oldest first. */
  readonly #waiting = new Map<number, () => void>();
  /** By connection: the records that are being read from disk. */
  readonly #reading = new Map<number, number>();
  /** By connection: the responses that the host may not have taken yet. */
  readonly #untaken = new Map<number, number>();
  #readingBytes = 0;
  #untakenBytes = 0;
  /** The connection whose wait is ending. */
  #admitted: number | null = null;

  constructor(memory: ResponseMemory) {
    this.#memory = memory;
  }

  get fetchBytesMax(): number {
    return Math.max(FETCH_BYTES_MIN, Math.floor(FETCH_SHARE * this.#freeBytes));
  }

  isBacklogged(connection: number): boolean {
    return this.#memory.isBacklogged(connection, this.#untaken.get(connection) ?? 0);
  }

  /** Returns true if a large response must wait, in which case `resume` is called at its turn. */
  defers(connection: number, resume: () => void): boolean {
    if (connection === this.#admitted) return false;
    if (this.#waiting.size === 0 && this.#freeBytes > 0) return false;
    this.#waiting.set(connection, resume);
    return true;
  }

  /** Counts a fetch's records from before they are read until its response. */
  reserve(connection: number, sizeBytes: number): void {
    this.#readingBytes += sizeBytes - (this.#reading.get(connection) ?? 0);
    if (sizeBytes > 0) this.#reading.set(connection, sizeBytes);
    else this.#reading.delete(connection);
  }

  responded(connection: number, sizeBytes: number): void {
    this.reserve(connection, 0);
    this.#untaken.set(connection, (this.#untaken.get(connection) ?? 0) + sizeBytes);
    this.#untakenBytes += sizeBytes;
  }

  /** Called at the end of a step, after which the host counts the responses. */
  handedOver(): void {
    if (this.#untakenBytes > 0) this.#untaken.clear();
    this.#untakenBytes = 0;
  }

  disconnected(connection: number): void {
    this.reserve(connection, 0);
    this.#waiting.delete(connection);
  }

  /** Resumes the waiting requests that have room. Returns false if there was none. */
  run(): boolean {
    let hasResumed = false;
    for (const [connection, resume] of this.#waiting) {
      if (this.#freeBytes <= 0) break;
      this.#waiting.delete(connection);
      this.#admitted = connection;
      resume();
      this.#admitted = null;
      hasResumed = true;
    }
    return hasResumed;
  }

  get #freeBytes(): number {
    return this.#memory.freeBytes() - this.#readingBytes - this.#untakenBytes;
  }
}
