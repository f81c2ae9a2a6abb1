import type { NodeId } from "../base/ids.ts";
import type { BrokerConfig } from "../broker/config.ts";
import type { RaftDecision } from "../raft/trace.ts";
import type { SocketAnswer } from "../clients/clientSide.ts";
import type { HistoryLog } from "../clients/historyLog.ts";
import type { Cut, LinkFault, NetworkSettings } from "../machines/network/linkFaults.ts";
import type { Process } from "../machines/node/process.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import type { Codecs } from "../run/brokerSettings.ts";
import type { Recording } from "../run/run.ts";
import type { CauseLog } from "./causeLog.ts";
import type { Ledger } from "./ledger.ts";
import type { WorldEvent } from "./worldEvent.ts";

/** The members of a `World` that `WorldHooks.onStep` may read. */
export interface SteppedWorld {
  readonly nowUs: number;
  readonly options: RunOptions;
  /** Sorted by node ID. */
  readonly processes: readonly Process[];
  readonly cuts: readonly Cut[];
  readonly links: readonly LinkFault[];
  readonly network: NetworkSettings;
}

/** Selects what a world reports and keeps. Pass it to `createWorld` or `replay`. */
export interface WorldHooks {
  /** Receives every event as it happens. Without this or `causes`, brokers emit no events. */
  readonly onEvent?: (event: WorldEvent) => void;
  /** Called after the events of each timestamp, and after each action. */
  readonly onStep?: (world: SteppedWorld) => void;
  /** Records what caused each event and message. Use a new log for each world. */
  readonly causes?: CauseLog;
  /**
   * Replaces the world's own ledger, for example to change its size.
   *
   * @internal
   */
  readonly ledger?: Ledger;
  /** The partition, such as "orders-0", whose Raft group also emits events. Pass it to `Projector.follow` too. */
  readonly followedGroup?: string | null;
  /** Called after any Raft group has handled a message, with all that it decided. */
  readonly onDecisions?: (decisions: readonly RaftDecision[]) => void;
  /** Whether finished messages and writes are kept for two seconds. Default true. */
  readonly keepRecent?: boolean;
  /** Whether `World.history` keeps all operations of the clients, or only the recent ones. Default true. */
  readonly keepHistory?: boolean;
  /** External storage for the actions taken. `World.run` then rebuilds its list from this. */
  readonly recording?: Recording;
  /** Whether invariants are checked after every step. Default true. */
  readonly checkers?: boolean;
  /** Whether a known anomaly ends the run if its producer asked for KIP-890's protocol. Default false. */
  readonly haltsAtAnomaly?: boolean;
  /** Receives the frames and disconnects that brokers send to external clients. Must not call `act`. */
  readonly onSocketAnswer?: (answer: SocketAnswer) => void;
  /** Decodes the frames of external clients. The default is portable, but slower than Node's. */
  readonly decodeBase64?: (text: string) => Uint8Array;
  /** Replaces the brokers' compression codecs. Default: those of `@chronik/core/wire/codecs`. */
  readonly codecs?: Codecs;
}

/** The broker settings that the hooks imply. */
export function observingConfig({
  followedGroup,
  causes,
  onDecisions,
}: WorldHooks): Partial<BrokerConfig> {
  const decided = (decisions: readonly RaftDecision[]): void => {
    causes?.decided(decisions);
    onDecisions?.(decisions);
  };
  return {
    ...(followedGroup != null && { followedGroup }),
    ...((causes ?? onDecisions) && { onDecisions: decided }),
  };
}

/** Numbers a world's events, and passes them to its observers. */
export type EventSink = (atUs: number, node: NodeId, event: WorldEvent["event"]) => void;

/** Null unless the hooks receive events. */
export function eventSink(
  hooks: WorldHooks,
  ledger: Ledger,
  history: HistoryLog,
): EventSink | null {
  if (hooks.onEvent === undefined && hooks.causes === undefined) return null;
  history.onProduceFrame = (frame, request) => ledger.sent(frame, request);
  history.onAcknowledged = (record, tookUs) =>
    ledger.consumption.acknowledged(record, record.atUs, tookUs);
  history.onProcessed = (run) => ledger.consumption.processed(run);
  history.onSeek = (seek) => ledger.consumption.sought(seek);
  history.onAssigned = (change) => ledger.consumption.assigned(change);
  let id = 0;
  return (atUs, node, event) => {
    const one = { id: ++id, atUs, node, event };
    ledger.happened(one);
    hooks.causes?.happened(one);
    hooks.onEvent?.(one);
  };
}
