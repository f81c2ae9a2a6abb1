import type { ConsumerEvent } from "../../../clients/consumer/consumerEvent.ts";
import { ErrorCode, errorName } from "../../../wire/index.ts";
import type { WorldEvent } from "../../../world/worldEvent.ts";
import type { RichText } from "../../model/text.ts";
import { clientNoun, count, duration, partitionNoun, say } from "../richText.ts";
import { draft } from "./eventDraft.ts";
import type { EventDraft } from "./eventDraft.ts";

type Of<Kind> = Extract<ConsumerEvent, { kind: Kind }>;

/** Describes what a simulated consumer's application would log. Returns null for other events. */
export function consumerEventView(event: WorldEvent["event"]): EventDraft | null {
  switch (event.kind) {
    case "pollDeadlineMissed": {
      const { client, intervalMs, doneCount, recordCount, workMs, isStatic } = event;
      return draft(
        2,
        "warn",
        say`${clientNoun(client)} missed its ${duration(intervalMs * 1_000)} poll deadline, and ${isStatic ? "stopped its heartbeats" : "left its group"}.`,
        say`It had processed ${doneCount} of ${count(recordCount, "record", "records")}, at ${workMs} ms each; max.poll.interval.ms limits the time between two polls.`,
      );
    }
    case "commitFailed":
      return draft(
        2,
        "warn",
        say`${clientNoun(event.client)}'s commit failed.`,
        say`${commitFailure(event).reason}; Kafka's consumer reports ${commitFailure(event).exception}.`,
      );
    case "poisonRead":
      return poisonView(event);
    case "positionReset":
      return resetView(event);
    case "consumerFailed":
      return draft(
        2,
        "bad",
        say`${clientNoun(event.client)} has failed with ${errorName(event.errorCode)}.`,
        say`${FAILURES[event.errorCode] ?? "A consumer reads nothing more after this error"}.`,
      );
    case "consumerRestarted":
      return draft(
        1,
        "plain",
        say`${clientNoun(event.client)} is running again.`,
        event.after === "poison"
          ? say`Its supervisor restarts it after a crash.`
          : say`The new process knows nothing of the old one's work.`,
      );
    default:
      return null;
  }
}

const FAILURES: Partial<Record<ErrorCode, string>> = {
  [ErrorCode.OFFSET_OUT_OF_RANGE]:
    "It has no valid offset, and auto.offset.reset is none; Kafka's consumer throws OffsetOutOfRangeException or NoOffsetForPartitionException",
  [ErrorCode.FENCED_INSTANCE_ID]:
    "Another consumer has joined with its group.instance.id; Kafka's consumer throws FencedInstanceIdException",
  [ErrorCode.UNRELEASED_INSTANCE_ID]:
    "Another member still has its group.instance.id; Kafka's consumer throws UnreleasedInstanceIdException",
  [ErrorCode.INVALID_SESSION_TIMEOUT]: "Its session.timeout.ms is outside the broker's limits",
};

/** Why a commit failed, and the exception with which Kafka's consumer reports that. */
export function commitFailure({ errorCode }: Of<"commitFailed">): {
  readonly reason: string;
  readonly exception: string;
} {
  const reason =
    errorCode === null
      ? "It is no longer a member of its group"
      : `The coordinator responded with ${errorName(errorCode)}`;
  if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS)
    return { reason, exception: "RebalanceInProgressException" };
  if (errorCode === ErrorCode.FENCED_INSTANCE_ID)
    return { reason, exception: "FencedInstanceIdException" };
  const isMembership =
    errorCode === null ||
    errorCode === ErrorCode.UNKNOWN_MEMBER_ID ||
    errorCode === ErrorCode.ILLEGAL_GENERATION;
  return { reason, exception: isMembership ? "CommitFailedException" : "KafkaException" };
}

function poisonView(event: Of<"poisonRead">): EventDraft {
  const c = clientNoun(event.client);
  const record = say`the poison record at offset ${event.offset} of ${partitionNoun(event)}`;
  const view = (what: RichText, choice: string): EventDraft =>
    draft(2, "warn", what, say`The application cannot process it, and ${choice}.`);
  if (event.handling === "crash")
    return view(say`${c} crashed on ${record}.`, "does not catch the error");
  return event.handling === "skip"
    ? view(say`${c} skipped ${record}.`, "continues with the next record")
    : view(say`${c} set aside ${record}.`, "sends it to a dead-letter topic");
}

function resetView(event: Of<"positionReset">): EventDraft | null {
  const { fromOffset, toOffset, policy } = event;
  const [c, partition] = [clientNoun(event.client), partitionNoun(event)];
  if (fromOffset >= 0)
    return draft(
      2,
      "warn",
      say`${c} jumped from offset ${fromOffset} to ${toOffset} of ${partition}.`,
      say`Offset ${fromOffset} is not in the log, and auto.offset.reset is ${policy}; with none, Kafka's consumer throws OffsetOutOfRangeException.`,
    );
  if (toOffset === 0) return null;
  return draft(
    1,
    "plain",
    say`${c} starts at offset ${toOffset} of ${partition}, and does not read the earlier records.`,
    say`It has no committed offset, and auto.offset.reset is ${policy}.`,
  );
}

/** Sums up an event that has happened several times in one group. `isAlone` means to only one of its members. */
export function recurrenceText(
  { kind, client, group }: Of<"pollDeadlineMissed" | "commitFailed">,
  times: number,
  isAlone: boolean,
): RichText {
  const who = isAlone ? say`${clientNoun(client)} has` : say`Members of group ${group!} have`;
  return kind === "commitFailed"
    ? say`${who} failed to commit ${times} times.`
    : say`${who} missed ${times} poll deadlines.`;
}
