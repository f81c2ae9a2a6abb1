import type { Applications } from "../applications/applications.ts";
import type { Fault } from "../steps/steps.ts";

/** A cluster's size. The first brokers are also its controllers. */
export interface Shape {
  readonly brokers: number;
  readonly controllers: number;
}

export const ONE_CONTROLLER: Shape = { brokers: 4, controllers: 1 };
export const ONE_BROKER: Shape = { brokers: 1, controllers: 1 };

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
  /** A target that cannot have the shape `ONE_CONTROLLER` is only asked to kill. */
  stopBroker(broker: number, fault: Fault): Promise<void>;
  /** Ends the fault that stopped the broker. */
  startBroker(broker: number, fault: Fault): Promise<void>;
  /** The core simulates these consumers. Other targets run Kafka's, which takes Java. */
  applications(group: string, topic: string): Promise<Applications>;
  stop(): Promise<void>;
}

/** A connection to a broker. Frames include their size. */
export interface Link {
  send(frame: Uint8Array): void;
  receive(timeoutMs: number): Promise<Uint8Array | "connection closed" | "no response">;
  close(): void;
}
