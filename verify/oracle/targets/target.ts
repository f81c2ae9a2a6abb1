/** A cluster that cases run against. Its brokers are numbered from 1. */
export interface Target {
  /** Such as "127.0.0.1:9092". */
  readonly addresses: readonly string[];
  /** The brokers' wall-clock time. */
  nowMs(): number;
  sleep(ms: number): Promise<void>;
  connect(broker: number): Link;
  /** Resolves once every running broker has applied the metadata changes so far. */
  settle(): Promise<void>;
  /** Kills a broker's process. */
  stopBroker(broker: number): Promise<void>;
  startBroker(broker: number): Promise<void>;
  stop(): Promise<void>;
}

/** A connection to a broker. Frames include their size. */
export interface Link {
  send(frame: Uint8Array): void;
  receive(timeoutMs: number): Promise<Uint8Array | "connection closed" | "no response">;
  close(): void;
}
