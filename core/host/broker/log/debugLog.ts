import type { Broker, BrokerEvent, BrokerOutput } from "../../../broker/index.ts";
import type { HardState } from "../../../raft/index.ts";
import type { EventLog } from "./eventLog.ts";

/** Raft and storage events. Per-request events would flood the log, and they contain client data. */
const LOGGED: ReadonlySet<BrokerEvent["kind"]> = new Set([
  "roleChanged",
  "voteGranted",
  "voteRefused",
  "logTruncated",
  "membershipChanged",
  "snapshotTaken",
  "snapshotInstalled",
  "snapshotSent",
  "snapshotSendFailed",
  "segmentStarted",
  "segmentsRemoved",
  "isrProposed",
  "leaderProposed",
  "replicaTruncated",
  "replicaRemoved",
  "batchesFlushed",
] as const);

/** Writes the output of `--log-level debug`. The broker must run with `events: true`. */
export class DebugLog {
  readonly #log: EventLog;
  #durable: { readonly lastIndex: number; readonly hardState: HardState | null } | null = null;

  constructor(log: EventLog) {
    this.#log = log;
  }

  stepped({ storage }: Broker, outputs: readonly BrokerOutput[]): void {
    if (storage !== null) this.#persisted(storage.lastIndex(), storage.initialState().hardState);
    for (const output of outputs) if (output.kind === "event") this.#event(output.event);
  }

  #persisted(lastIndex: number, hardState: HardState | null): void {
    const before = this.#durable;
    this.#durable = { lastIndex, hardState };
    if (before === null) return;
    if (lastIndex > before.lastIndex) {
      const entryCount = lastIndex - before.lastIndex;
      const message = `Persisted ${entryCount} Raft entries, up to index ${lastIndex}.`;
      this.#log.write("debug", "entriesPersisted", message, { entryCount, lastIndex });
    }
    if (hardState !== null && formatFields(hardState) !== formatFields(before.hardState ?? {})) {
      const message = `Persisted HardState ${formatFields(hardState)}`;
      this.#log.write("debug", "hardStatePersisted", message, { ...hardState });
    }
  }

  #event(event: BrokerEvent): void {
    // The contents of records must stay out of the log, and a command implies its changes.
    const { kind, batches: _, changes: __, ...fields } = { batches: null, changes: null, ...event };
    if (event.kind === "commandApplied") {
      const { kind: name, ...command } = event.command;
      const effect = event.noOpReason === null ? "" : ` without effect (${event.noOpReason})`;
      const applied = `Applied ${capitalized(name)} at index ${event.index}${effect}`;
      this.#log.write("debug", kind, `${applied}: ${formatFields(command)}`, fields);
    } else if (LOGGED.has(kind)) {
      this.#log.write("debug", kind, `${capitalized(kind)}: ${formatFields(fields)}`, fields);
    }
  }
}

const capitalized = (name: string): string => `${name.charAt(0).toUpperCase()}${name.slice(1)}`;

function formatFields(fields: object): string {
  const entries = Object.entries(fields);
  return entries.map(([name, value]) => `${name}=${JSON.stringify(value)}`).join(" ");
}
