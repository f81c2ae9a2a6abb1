import type { ReadMode } from "../../broker/consensus/metadataRead.ts";
import { describeKeyRequest } from "../../invariants/linearizability.ts";
import type { KeyHistory, KeyOperation } from "../../invariants/linearizability.ts";
import type { ReadHistory } from "../../world/readHistory.ts";
import type { HistoryView, OperationView } from "../model/history.ts";
import { nodeName } from "../narration/richText.ts";

interface Wording {
  lane(client: number): string;
  label(operation: KeyOperation): string;
  value(value: number): string;
  readonly unwritten: string;
}

const KEY_VALUE: Wording = {
  lane: (client) => `c${client}`,
  label: ({ request }) => describeKeyRequest(request),
  value: String,
  unwritten: "missing",
};

const READ_LABELS: Readonly<Record<ReadMode, string>> = {
  local: "local read",
  readIndex: "ReadIndex",
  lease: "lease read",
};

export function historyView(history: KeyHistory, wording: Wording = KEY_VALUE): HistoryView {
  const { misfit } = history;
  const shown = history.operations.filter(
    (one) => one.result?.type !== "rejected" || one === misfit?.operation,
  );
  const { events, points } = positionsOf(
    shown,
    history.points().map(({ operation }) => operation),
  );
  const clients = new Set(history.operations.map(({ client }) => client));
  return {
    lanes: [...clients].toSorted((a, b) => a - b).map((client) => wording.lane(client)),
    operations: shown.map((operation): OperationView => {
      const { id, client, request, result, calledAtUs, isAbandoned } = operation;
      const isWithoutEffect =
        operation !== misfit?.operation &&
        (result?.type === "missing" || result?.type === "mismatch");
      return {
        id,
        lane: wording.lane(client),
        key: request.key,
        isRead: request.type === "read",
        label: wording.label(operation),
        outcome: outcomeOf(operation, wording),
        calledAtUs,
        start: events.get(operation.start)!,
        end: events.get(operation.end) ?? null,
        isAbandoned,
        point: points.get(operation) ?? null,
        stored:
          request.type === "read" || isWithoutEffect
            ? null
            : wording.value(request.type === "cas" ? request.to : request.value),
      };
    }),
    unwritten: wording.unwritten,
    rejectedCount: history.operations.length - shown.length,
    misfit: misfit && {
      operation: misfit.operation.id,
      possibleValues: misfit.possibleValues.map((value) =>
        value === null ? wording.unwritten : wording.value(value),
      ),
    },
  };
}

/** Has a lane for every node, whether or not a client has asked it. */
export function readHistoryView(
  { history, modes, values, words, partition }: ReadHistory,
  nodeNames: readonly string[],
): HistoryView {
  const view = historyView(history, {
    lane: (node) => (node === 0 ? "c1" : nodeName(node)),
    label: (one) =>
      one.request.type === "write"
        ? `${words.write} ${partition ? values[one.request.value] : one.request.key}`
        : READ_LABELS[modes.get(one)!],
    value: (value) => values[value]!,
    unwritten: words.unwritten,
  });
  return { ...view, lanes: [...new Set([...nodeNames, ...view.lanes])] };
}

/** Numbers the calls and returns, and puts each point of `order` just before the first return that needs it. */
function positionsOf(
  operations: readonly KeyOperation[],
  order: readonly KeyOperation[],
): { events: Map<number, number>; points: Map<KeyOperation, number> } {
  const events = new Map<number, number>();
  const points = new Map<KeyOperation, number>();
  const dueCounts = new Map(order.map(({ end }, index) => [end, index + 1]));
  const all = operations.flatMap(({ start, end }) => (end === Infinity ? [start] : [start, end]));
  for (const event of all.toSorted((a, b) => a - b)) {
    for (const operation of order.slice(points.size, dueCounts.get(event) ?? 0)) {
      points.set(operation, events.size + points.size);
    }
    events.set(event, events.size + points.size);
  }
  return { events, points };
}

function outcomeOf({ request, result, isAbandoned }: KeyOperation, wording: Wording): string {
  if (result === null) return isAbandoned ? "unknown" : "no result";
  if (result.type === "read_ok") return wording.value(result.value);
  if (result.type === "missing") return wording.unwritten;
  return result.type === `${request.type}_ok` ? "ok" : result.type;
}
