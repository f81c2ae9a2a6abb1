import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { FrameSplitter } from "../../../core/wire/index.ts";
import type { Applications } from "../applications/applications.ts";
import { JavaProgram } from "../applications/java.ts";
import { Client } from "../client.ts";
import type { Fault } from "../steps/steps.ts";
import { TIMEOUT_MS } from "../steps/topics.ts";
import type { Link, Target } from "./target.ts";

/** Brokers that listen on sockets. */
export type Brokers = Pick<Target, "addresses" | "stopBroker" | "startBroker" | "stop">;

const MARKER = { resourceType: 2, resourceName: "oracle-marker" };
const MARKER_CONFIG = "retention.bytes";

/** A cluster in real time, on which many cases can run concurrently. */
export class SocketTarget implements Target {
  readonly addresses: readonly string[];
  readonly #brokers: Brokers;
  readonly #stopped = new Set<number>();
  #java: Promise<JavaProgram> | null = null;
  #marker = 0;
  #lastRound: Promise<void> = Promise.resolve();
  #nextRound: Promise<void> | null = null;

  constructor(brokers: Brokers) {
    this.addresses = brokers.addresses;
    this.#brokers = brokers;
  }

  nowMs(): number {
    return Date.now();
  }

  sleep(ms: number): Promise<void> {
    return sleep(ms);
  }

  connect(broker: number): Link {
    return socketLink(this.addresses[broker - 1]!);
  }

  /**
   * Brokers apply changes in order, so a broker that shows a later change has the earlier ones. Kafka shows a
   * change just before it takes effect, hence the second round.
   */
  async settle(): Promise<void> {
    await this.#joinRound();
    await this.#joinRound();
  }

  async stopBroker(broker: number, fault: Fault): Promise<void> {
    this.#stopped.add(broker);
    await this.#brokers.stopBroker(broker, fault);
  }

  async startBroker(broker: number, fault: Fault): Promise<void> {
    await this.#brokers.startBroker(broker, fault);
    this.#stopped.delete(broker);
  }

  async applications(group: string, topic: string): Promise<Applications> {
    this.#java ??= JavaProgram.start(this.addresses);
    return (await this.#java).applications(group, topic);
  }

  async stop(): Promise<void> {
    // The cases have reported a failure to start.
    (await this.#java?.catch(() => null))?.stop();
    await this.#brokers.stop();
  }

  /** All callers that arrive during a round share the next one. */
  #joinRound(): Promise<void> {
    const start = (): Promise<void> => {
      this.#nextRound = null;
      return this.#changeMarker();
    };
    if (this.#nextRound === null) {
      this.#lastRound = this.#nextRound = this.#lastRound.then(start, start);
    }
    return this.#lastRound;
  }

  async #changeMarker(): Promise<void> {
    const running = this.addresses.map((_, at) => at + 1).filter((id) => !this.#stopped.has(id));
    const client = new Client(this);
    try {
      if (this.#marker === 0) {
        const topics = [{ name: MARKER.resourceName, numPartitions: 1, replicationFactor: 1 }];
        await client.ask(running[0]!, "CreateTopics", 7, { topics, timeoutMs: TIMEOUT_MS }, (it) =>
          ["NONE", "TOPIC_ALREADY_EXISTS"].includes(it["topics"][0].errorCode),
        );
      }
      const value = `${2 ** 40 + ++this.#marker}`;
      const change = { resources: [{ ...MARKER, configs: [{ name: MARKER_CONFIG, value }] }] };
      await client.ask(running[0]!, "IncrementalAlterConfigs", 1, change, ({ responses }) => {
        return responses[0].errorCode === "NONE";
      });
      const query = { resources: [{ ...MARKER, configurationKeys: [MARKER_CONFIG] }] };
      for (const broker of running) {
        await client.ask(broker, "DescribeConfigs", 4, query, ({ results }) => {
          return results[0].configs[0]?.value === value;
        });
      }
    } finally {
      client.close();
    }
  }
}

function socketLink(address: string): Link {
  const [host, port] = address.split(":");
  const socket = connect({ host: host!, port: Number(port), noDelay: true });
  const splitter = new FrameSplitter();
  const frames: Uint8Array[] = [];
  let wake = (): void => {};
  socket.on("data", (chunk) => {
    const split = splitter.push(chunk);
    if (split.ok) frames.push(...split.frames);
    else socket.destroy();
    if (frames.length > 0) wake();
  });
  // "close" follows every error.
  socket.on("error", () => {}).on("close", () => wake());
  return {
    send: (frame) => socket.write(frame),
    receive: async (timeoutMs) => {
      if (frames.length === 0 && !socket.destroyed) {
        let timer: NodeJS.Timeout | undefined;
        await new Promise<void>((resolve) => (timer = setTimeout((wake = resolve), timeoutMs)));
        clearTimeout(timer);
      }
      return frames.shift() ?? (socket.destroyed ? "connection closed" : "no response");
    },
    close: () => socket.destroy(),
  };
}
