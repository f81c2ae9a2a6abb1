import { ErrorCode, errorName, isRetriable, NO_TOPIC_ID } from "../../wire/index.ts";
import type {
  ClientApi,
  MetadataPartition,
  MetadataResponse,
  MetadataTopic,
  RequestOf,
  ResponseOf,
} from "../../wire/index.ts";
import { NO_CREDENTIALS } from "../broker/security/security.ts";
import type { Credentials } from "../broker/security/security.ts";
import { CommandError } from "../terminal/commandError.ts";
import { Connection, ConnectionLost, ConnectionRefused } from "./connection.ts";

const RETRY_MS = 100;
/** How long a command retries before it gives up. */
const RETRY_TIMEOUT_MS = 15_000;
const NO_CONTROLLER =
  "The cluster has no controller. Check that a majority of its brokers are running and can reach each other";

/** A transient failure, such as a partition without a leader or a broker that is down. */
export class Retriable extends Error {}

/** A client's view of a Kafka cluster. Any broker may be down. */
export class Cluster {
  readonly #seeds: readonly string[];
  readonly #credentials: Credentials;
  readonly #connections = new Map<string, Promise<Connection>>();
  /** Addresses by broker id. */
  #brokers: ReadonlyMap<number, string> = new Map();
  #controller = -1;

  constructor(seeds: readonly string[], credentials = NO_CREDENTIALS) {
    this.#seeds = seeds;
    this.#credentials = credentials;
  }

  close(): void {
    for (const opened of this.#connections.values()) {
      opened.then((connection) => connection.close()).catch(() => {});
    }
  }

  /** Fetches the metadata of these topics, or of all topics if `topics` is null. */
  async metadata(
    topics: readonly string[] | null,
    allowAutoTopicCreation = false,
  ): Promise<MetadataResponse> {
    const named = topics?.map((topic) => ({ topic, topicId: NO_TOPIC_ID })) ?? null;
    const response = await this.requestAny({
      api: "metadata",
      topics: named,
      allowAutoTopicCreation,
    });
    this.#controller = response.controllerId;
    this.#brokers = new Map(
      response.brokers.map(({ nodeId, host, port }) => [
        nodeId,
        `${host.includes(":") ? `[${host}]` : host}:${port}`,
      ]),
    );
    return response;
  }

  /** Returns an existing topic's metadata, with its partitions sorted. */
  async topic(name: string, mayCreate = false): Promise<MetadataTopic> {
    const { topics } = await this.metadata([name], mayCreate);
    const [found] = topics;
    const errorCode = found?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
    if (found !== undefined && errorCode === ErrorCode.NONE) {
      const partitions = found.partitions.toSorted((a, b) => a.partition - b.partition);
      return { ...found, partitions };
    }
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      if (!mayCreate) throw new CommandError(`Topic ${name} does not exist.`);
      throw new Retriable(
        `Topic ${name} does not exist, and the brokers did not create it automatically`,
      );
    }
    throw brokerError(errorCode, name);
  }

  /** Sends the request to each broker in turn until one responds. */
  async requestAny<A extends ClientApi>(request: RequestOf<A>): Promise<ResponseOf<A>> {
    const lost: ConnectionLost[] = [];
    for (const address of new Set([...this.#brokers.values(), ...this.#seeds])) {
      try {
        return await (await this.#connect(address)).send(request);
      } catch (error) {
        if (!(error instanceof ConnectionLost)) throw error;
        lost.push(error);
      }
    }
    const text = `No broker responded. ${lost.map(({ message }) => message).join("; ")}`;
    const isStarting = lost.some((error) => error instanceof ConnectionRefused);
    throw isStarting ? new Retriable(text) : new CommandError(`${text}.`);
  }

  /**
   * Sends the request to the controller or, if none is known, to any broker, which forwards or rejects it.
   */
  async requestController<A extends ClientApi>(request: RequestOf<A>): Promise<ResponseOf<A>> {
    await this.metadata([]);
    const isKnown = this.#brokers.has(this.#controller);
    return isKnown ? await this.send(this.#controller, request) : await this.requestAny(request);
  }

  async send<A extends ClientApi>(
    broker: number,
    request: RequestOf<A>,
    timeoutMs?: number,
  ): Promise<ResponseOf<A>> {
    return await (await this.connectionTo(broker)).send(request, timeoutMs);
  }

  async connectionTo(broker: number): Promise<Connection> {
    const address = this.#brokers.get(broker);
    if (address === undefined)
      throw new Retriable(`Broker ${broker} is not in the cluster metadata`);
    return await this.#connect(address);
  }

  async #connect(address: string): Promise<Connection> {
    const known = await this.#connections.get(address)?.catch(() => null);
    if (known?.isOpen === true) return known;
    const opened = Connection.open(address, this.#credentials);
    this.#connections.set(address, opened);
    return await opened;
  }
}

/** Retries transient failures until `act` succeeds or the time is up. */
export async function withRetries<T>(
  act: () => Promise<T>,
  timeoutMs = RETRY_TIMEOUT_MS,
): Promise<T> {
  const untilMs = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await act();
    } catch (error) {
      if (!isTransient(error)) throw error;
      if (performance.now() > untilMs) throw new CommandError(`${error.message}.`);
      await pause(RETRY_MS);
    }
  }
}

export function isTransient(error: unknown): error is Retriable | ConnectionLost {
  return error instanceof Retriable || error instanceof ConnectionLost;
}

export const pause = (ms: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, ms));

/** Converts a broker's error code to an exception. */
export function brokerError(
  code: ErrorCode,
  what: string,
  message: string | null = null,
): CommandError | Retriable {
  // Requests go to the controller if any broker knows of one, so this error persists only while there is no
  // controller.
  if (code === ErrorCode.NOT_CONTROLLER) return new Retriable(NO_CONTROLLER);
  const text = message ?? `${what}: ${errorName(code)}`;
  if (isRetriable(code)) return new Retriable(text.replace(/\.$/, ""));
  return new CommandError(text.endsWith(".") ? text : `${text}.`);
}

/** Returns the partition's leader. Throws `Retriable` if it has none. */
export function leaderOf({ topic }: MetadataTopic, partition: MetadataPartition): number {
  if (partition.leaderId !== -1) return partition.leaderId;
  throw new Retriable(`${topic}-${partition.partition} has no leader`);
}

interface Result {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
}

export function throwIfFailed({ errorCode, errorMessage }: Result, topic: string): void {
  if (errorCode !== ErrorCode.NONE) throw brokerError(errorCode, topic, errorMessage);
}
