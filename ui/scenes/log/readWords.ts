import type { MetadataReadView, NodeView } from "@chronik/core/view";
import type { Tone } from "../marks/paint.ts";

/** A read's row. Each list runs from the longest wording to the shortest. */
export interface ReadWords {
  readonly title: string;
  /** How the node made sure that its state is current. */
  readonly check: readonly string[];
  readonly outcome: readonly string[];
  readonly tone: Tone;
}

const MODES: Readonly<Record<MetadataReadView["mode"], string>> = {
  local: "Local read",
  readIndex: "ReadIndex",
  lease: "Lease read",
};

const FAILURES: Readonly<Record<NonNullable<MetadataReadView["failure"]>, string>> = {
  noLeader: "no leader",
  leaderChanged: "leader changed",
  timedOut: "timed out",
  nodeDown: "node is down",
};

/** The facts about the reading node that explain a read. */
export type Reader = Pick<NodeView, "votesNeeded" | "clockPercent">;

/** `cutAtUs` is the start of the present network partition, if there is one. */
export function readWords(read: MetadataReadView, reader: Reader, cutAtUs?: number): ReadWords {
  const isBeforeCut = read.endedAtUs !== null && read.endedAtUs <= (cutAtUs ?? 0);
  const at = isBeforeCut ? "before the partition" : `at ${seconds(read.startedAtUs)}`;
  return {
    title: `${MODES[read.mode]} on ${read.node}`,
    check: [...checkOf(read, reader).map((check) => `${at}, ${check}`), at],
    ...outcomeOf(read),
  };
}

const seconds = (us: number): string => `${(us / 1_000_000).toFixed(1)} s`;

function checkOf(read: MetadataReadView, { votesNeeded, clockPercent }: Reader): readonly string[] {
  const { mode, confirmedBy, index, leaseLeftUs, failure } = read;
  if (mode === "local") return ["asked no other node"];
  if (leaseLeftUs !== null) {
    const left = `${seconds(leaseLeftUs)} of lease left`;
    const clock = `${read.node}’s ${clockPercent < 100 ? "slow " : ""}clock`;
    return [`asked no other node: ${clock} shows ${left}`, `${clock} shows ${left}`, left];
  }
  if (failure === "noLeader") return [];
  if (confirmedBy.length === 0)
    return index === null ? ["asked the leader"] : [`the leader confirmed read index ${index}`];
  const names = confirmedBy.join(", ");
  const who =
    confirmedBy.length < votesNeeded ? `confirmed only by ${names}` : `confirmed by ${names}`;
  const count = `${who} (${votesNeeded} needed)`;
  return [`read index ${index}, ${count}`, count, who];
}

function outcomeOf({
  state,
  topics,
  record,
  isStale,
  failure,
}: MetadataReadView): Pick<ReadWords, "outcome" | "tone"> {
  if (failure !== null)
    return { outcome: [`failed: ${FAILURES[failure]}`, "failed"], tone: "warn" };
  if (state !== "served") {
    const reason = state === "applying" ? "waits for the entry" : "waits for a majority";
    return { outcome: [reason, "waiting"], tone: "warn" };
  }
  const values =
    topics === null
      ? [record ? `record ${record.key ?? record.value}` : "no record"]
      : [topics.join(", ") || "no topics", `${topics.length} topics`];
  return isStale
    ? {
        outcome: [
          ...values.flatMap((value) => [`returned ${value}: stale`, `stale: ${value}`]),
          "stale",
        ],
        tone: "bad",
      }
    : { outcome: values.flatMap((value) => [`returned ${value}`, value]), tone: "ok" };
}
