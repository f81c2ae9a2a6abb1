import type { BrokerInput, BrokerOutput } from "../broker/index.ts";
import type { NodeProcess } from "../machines/node/process.ts";
import type { BrokerRules } from "./brokerRules.ts";
import type { Breach } from "./checker.ts";
import type { SyncedLog } from "./protocol/syncedLog.ts";

/** Compares the brokers of one world with a specification of their design. */
export interface Audit {
  stepping?(process: NodeProcess, input: BrokerInput, nowUs: number): void;
  /** Called before the outputs of a step, or of a broker that has just started, leave the node. */
  stepped?(process: NodeProcess, outputs: readonly BrokerOutput[], nowUs: number): void;
  /** Called once the outputs have left a node whose disk is healthy. */
  released?(process: NodeProcess, input: BrokerInput, synced: SyncedLog, nowUs: number): void;
}

export type Found = (breach: Breach | null, atUs: number) => void;

export type CreateAudits = (rules: BrokerRules, found: Found) => readonly Audit[];
