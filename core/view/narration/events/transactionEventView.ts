import type { NodeId } from "../../../base/index.ts";
import type { WorldEvent } from "../../../sim/index.ts";
import { count, nodeNoun, say } from "../richText.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";

type Change = Extract<WorldEvent["event"], { kind: "transactionChanged" }>;

/** Describes a change of a transactional id. Returns null for its expiry. */
export function transactionEventView(node: NodeId, event: Change): EventDraft | null {
  const { transactionalId: id, state, cause, partitions, producerEpoch } = event;
  switch (state) {
    case "Empty":
      return draft(
        1,
        "plain",
        say`Transactional id ${id} is in producer epoch ${producerEpoch}.`,
        say`Its coordinator, ${nodeNoun(node)}, rejects producers with an older epoch.`,
      );
    case "Ongoing":
      return cause === "load"
        ? draft(
            2,
            "plain",
            say`${nodeNoun(node)} now coordinates transaction ${id}.`,
            say`It found the transaction in the log, so the producer can continue.`,
          )
        : draft(
            1,
            "plain",
            say`Transaction ${id} spans ${count(partitions.length, "partition", "partitions")}.`,
            say`The last stable offset stays at its first record until it ends.`,
          );
    case "PrepareCommit":
    case "PrepareAbort":
      return decided(node, event);
    case "CompleteCommit":
    case "CompleteAbort":
      return draft(
        1,
        "plain",
        say`Transaction ${id} is ${state === "CompleteCommit" ? "committed" : "aborted"}, with all its markers.`,
        say`Consumers with read_committed ${state === "CompleteCommit" ? "can read" : "skip"} its records.`,
      );
    case "Dead":
      return null;
  }
}

function decided(node: NodeId, event: Change): EventDraft {
  const { transactionalId: id, cause, partitions } = event;
  const outcome = event.state === "PrepareCommit" ? "committed" : "aborted";
  const next = say`${nodeNoun(node)} now sends ${count(partitions.length, "marker", "markers")}, one per partition.`;
  if (cause === "load")
    return draft(2, "plain", say`A new coordinator finishes transaction ${id}.`, next);
  if (cause === "end") return draft(1, "plain", say`Transaction ${id} is ${outcome}.`, next);
  const why = cause === "timeout" ? "It timed out" : "A new producer took over its id";
  return draft(
    2,
    "warn",
    say`Transaction ${id} is aborted.`,
    say`${why}, so its producer is fenced. ${next}`,
  );
}
