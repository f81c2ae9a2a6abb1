import type { MetadataCommand } from "../../../metadata/command.ts";
import type { WorldEvent } from "../../../sim/world/worldEvent.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import { isInternal } from "../../cluster/partitionView.ts";
import type { EventView } from "../../model/event.ts";
import { say } from "../richText.ts";
import { foldOf } from "./folds.ts";
import type { Fold } from "./folds.ts";

/** An event since the last action, with its description. */
export interface News extends WorldEvent {
  readonly view: EventView;
  /** Set if the last action was a fault, so that any client's request is from before it. */
  readonly followsFault?: boolean;
}

/** An event that stays news until the next action. */
export interface Result extends News {
  /** Stays the same while a fold grows, and when the same thing happens again. */
  readonly key: string;
}

interface Unfolded extends Result {
  readonly fold: Fold | undefined;
}

/** Collects the events that stay news until the next action. */
export class Results {
  /** Oldest first, and keyed by their subjects, so that their number does not grow with time. */
  readonly #results = new Map<string, Unfolded>();
  #folded: readonly Result[] | null = null;

  /** Has one item for a change to many partitions. */
  get all(): readonly Result[] {
    return (this.#folded ??= folded([...this.#results.values()]));
  }

  /** `state` names the state that the event changes, if a result may describe it. */
  observe(news: News, state: string | null, context: EventContext): void {
    const { event } = news;
    if (state !== null && this.#results.delete(state)) this.#folded = null;
    if (rankOf(news) === null) return;
    const fold = event.kind === "commandApplied" ? foldOf(event.command, context) : undefined;
    const key = (isAboutState(news) && state) || subjectOf(news, fold);
    this.#results.delete(key);
    this.#results.set(key, { ...news, key: fold?.key ?? key, fold });
    this.#folded = null;
  }
}

/** A later event can make such a sentence false. */
const isAboutState = ({ event }: News): boolean =>
  event.kind === "commandApplied" || (event.kind === "roleChanged" && event.to === "leader");

function subjectOf({ node, event, view }: News, fold: Fold | undefined): string {
  if (fold !== undefined) return `${fold.key}:${fold.partition.text}`;
  switch (event.kind) {
    case "commandApplied":
      return event.command.kind;
    case "membershipChanged":
      return `members:${event.voters.join()}:${event.learners.join()}`;
    case "brokerSessionEnded":
      return `session:${event.broker}`;
    default:
      return `${event.kind}:${node}:${view.tone}`;
  }
}

function folded(results: readonly Unfolded[]): Result[] {
  const lines = new Map<string, Unfolded[]>();
  for (const one of results) {
    if (lines.has(one.key)) lines.get(one.key)!.push(one);
    else lines.set(one.key, [one]);
  }
  return [...lines.values()].map((line) => {
    const last = line.at(-1)!;
    const { fold, view } = last;
    if (fold === undefined) return last;
    if (line.length === 1) return { ...last, view: { ...view, what: fold.one ?? view.what } };
    const what = fold.many(line.map((one) => one.fold!.partition));
    return { ...last, view: { ...view, what, why: say`The last change: ${view.what}` } };
  });
}

/** How much an event matters to the user, least first. */
const RANKS = [
  "response",
  "progress",
  "replication",
  "partitionLeader",
  "raftLeader",
  "outcome",
  "duplicate",
  "disaster",
] as const;

type Rank = (typeof RANKS)[number];

/** The newest event of the highest rank. */
export const mainNews = (news: readonly News[]): News | undefined => byImportance(news).at(-1);

/** Sorts the most important event last. */
export function byImportance<One extends News>(news: readonly One[]): One[] {
  return news.toSorted((a, b) => weightOf(a) - weightOf(b) || a.id - b.id);
}

/** The greater, the more the event matters to the user. */
export const weightOf = (news: News): number => RANKS.indexOf(rankOf(news) ?? "progress");

export const isDisaster = (news: News): boolean => rankOf(news) === "disaster";

/** Whether the event only responds to a request. */
export const isResponse = (news: News): boolean => rankOf(news) === "response";

/** Null unless the event is a result, whose sentence holds until a later event outdates it. */
function rankOf({ event, view, followsFault }: News): Rank | null {
  if (view.drama === "loss" || view.drama === "violation") return "disaster";
  if (event.kind === "commandApplied")
    return event.noOpReason === null ? commandRank(event.command) : null;
  const served = followsFault ? "progress" : "outcome";
  if (event.kind === "requestEnded") {
    // A request that fails is usually retried, and a change that succeeds has a more telling result.
    if (view.importance === 1 || view.tone === "warn") return "response";
    return view.tone === "bad" ? "duplicate" : served;
  }
  if (view.importance === 1) return null;
  switch (event.kind) {
    // A duplicate is acknowledged like a new record, which would hide it.
    case "duplicateFound":
      return "duplicate";
    case "produceAnswered":
      return served;
    case "membershipChanged":
    case "damageFound":
      return "outcome";
    case "readProgressed":
      return event.read.state === "confirming" ? null : served;
    case "roleChanged":
      return event.to === "leader" ? "raftLeader" : event.to === "follower" ? "progress" : null;
    case "logTruncated":
    case "replicaTruncated":
    case "snapshotTaken":
    case "snapshotInstalled":
      return "partitionLeader";
    case "brokerSessionEnded":
    case "recovered":
    case "groupOpened":
    case "writeTorn":
    case "syncFailed":
    case "syncLied":
    case "groupAssigned":
      return "progress";
    default:
      return null;
  }
}

function commandRank(command: MetadataCommand): Rank | null {
  switch (command.kind) {
    case "createTopic":
      return isInternal(command.topic) ? null : "outcome";
    case "deleteTopic":
    case "createPartitions":
    case "alterTopic":
    case "deleteRecords":
    case "reassignPartition":
    case "completeReassignment":
    case "removeNode":
      return "outcome";
    case "setPartitionLeader":
      return "partitionLeader";
    case "reportPartitionLeader":
      return command.lagging === undefined ? "partitionLeader" : null;
    case "updateIsr":
      return "replication";
    default:
      return null;
  }
}
