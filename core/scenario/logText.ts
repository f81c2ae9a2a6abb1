import { nodeName } from "../base/format.ts";
import { assert } from "../base/assert.ts";
import { index } from "../base/ids.ts";
import type { Index } from "../base/ids.ts";
import type { Broker } from "../broker/index.ts";
import type { Process } from "../machines/node/process.ts";
import { hardStateText } from "./eventText.ts";

/** One row per node with its role and Raft state, which is read from disk if the node has crashed. */
export function logText(processes: readonly Process[]): string {
  return processes.map((process) => `${nodeName(process.node)}  ${rowOf(process)}\n`).join("");
}

function rowOf({ state, broker, remains, node }: Process): string {
  if (state === "crashed") return `crashed    ${remains === null ? "" : storedText(remains)}`;
  assert(broker !== null, "a node that has not crashed has a broker");
  if (state === "stopped") return `stopped    ${broker.stopped ?? ""}`;
  const { raft, storage } = broker;
  if (raft === null || storage === null) return "standalone";
  const isLearner = raft.status().confState.learners.includes(node);
  const role = (isLearner ? "learner" : raft.role).padEnd(9);
  const termAt = (i: Index): number | string => raft.termAt(i);
  const durable = storage.lastIndex();
  return [
    `${role}  ${hardStateText(raft)}`,
    `applied ${raft.applied}`,
    rangeText(raft.firstIndex, raft.lastIndex, termAt),
    ...(durable < raft.lastIndex ? [`durable to ${durable}`] : []),
    ...snapshotText(broker),
  ].join(", ");
}

/** The Raft state that a restart would recover, or the reason why recovery would fail. */
function storedText(broker: Broker): string {
  const { storage } = broker;
  if (storage === null) return broker.stopped ?? "";
  const state = hardStateText(storage.initialState().hardState);
  const log = rangeText(storage.firstIndex(), storage.lastIndex(), (i) => storage.term(i));
  return [state, log, ...snapshotText(broker)].join(", ");
}

function snapshotText({ storage }: Broker): string[] {
  const at = storage?.snapshot().metadata.index ?? 0;
  return at === 0 ? [] : [`snapshot ${at}`];
}

/** Formats a log as "log 3..9 of term 1" or "log 3..9 (3..5 of term 1, 6..9 of term 2)". */
function rangeText(first: Index, last: Index, termAt: (i: Index) => number | string): string {
  if (last < first) return first === 1 ? "empty log" : `no entries after ${first - 1}`;
  const runs: string[] = [];
  for (let from = first; from <= last;) {
    let to = from;
    while (to < last && termAt(index(to + 1)) === termAt(from)) to = index(to + 1);
    runs.push(`${formatRange(from, to)} of term ${termAt(from)}`);
    from = index(to + 1);
  }
  return runs.length === 1
    ? `log ${runs[0]}`
    : `log ${formatRange(first, last)} (${runs.join(", ")})`;
}

export const formatRange = (from: number, to: number): string =>
  from === to ? `${from}` : `${from}..${to}`;
