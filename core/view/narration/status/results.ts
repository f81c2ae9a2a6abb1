import { groupBy } from "../../../base/maps.ts";
import type { WorldEvent } from "../../../world/worldEvent.ts";
import type { EventView, SentenceView } from "../../model/event.ts";
import { say } from "../richText.ts";
import type { Fold } from "./folds.ts";
import { RANKS } from "./importance.ts";
import type { Rank } from "./importance.ts";

/** An event since the last action, with its description. */
export interface News extends WorldEvent {
  readonly view: EventView;
  readonly rank: Rank;
}

/** An event that stays news until the next action. */
export interface Result extends News {
  /** Stays the same while a fold grows, and when the same thing happens again. */
  readonly key: string;
}

/** A result that comes from the ledger, and has no event. */
export interface RecordHarm extends Required<
  Pick<SentenceView, "eventId" | "what" | "why" | "subject">
> {
  readonly atUs: number;
  readonly rank: Extract<Rank, "disaster" | "duplicate">;
  /** Tells the kinds of harm apart. */
  readonly key: string;
  /** Whether it also outranks a wait, if it is newer than the last action. */
  readonly isFirm: boolean;
}

interface Change extends Result {
  readonly fold?: Fold;
}

/** Collects the events that stay news until the next action. */
export class Results {
  /** Oldest first, and keyed by their subjects, so that their number does not grow with time. */
  readonly #changes = new Map<string, Change>();
  #folded: readonly Result[] | null = null;

  /** Has one item for a change to many partitions. */
  get all(): readonly Result[] {
    return (this.#folded ??= folded([...this.#changes.values()]));
  }

  about(subject: string): News | undefined {
    return this.#changes.get(subject);
  }

  /** Replaces the result about the same subject. */
  set(subject: string, news: News, fold?: Fold): void {
    this.#changes.delete(subject);
    this.#changes.set(subject, { ...news, key: fold?.key ?? subject, ...(fold && { fold }) });
    this.#folded = null;
  }

  delete(subject: string): void {
    if (this.#changes.delete(subject)) this.#folded = null;
  }
}

function folded(changes: readonly Change[]): Result[] {
  return [...groupBy(changes, ({ key }) => key).values()].map((line) => {
    const last = line.at(-1)!;
    const { view } = last;
    const what = last.fold?.sentence(line.map(({ fold }) => fold!)) ?? view.what;
    const isOneEvent = line[0].id === last.id || last.rank === "record";
    const why = isOneEvent ? view.why : say`The last change: ${view.what}`;
    // The first partition is the one that the sentence names first.
    const { subject = view.subject } = line[0].view;
    return { ...last, view: { ...view, what, why, ...(subject && { subject }) } };
  });
}

/** The greater, the more the event matters to the user. */
export const weightOf = ({ rank }: Pick<News, "rank">): number => RANKS.indexOf(rank);

/** Sorts the most important event last. */
export function byImportance<One extends News>(news: readonly One[]): One[] {
  return news.toSorted((a, b) => weightOf(a) - weightOf(b) || a.id - b.id);
}

/** The newest event of the highest rank. */
export const mainNews = (news: readonly News[]): News | undefined => byImportance(news).at(-1);

/** Whether the event only responds to a request. */
export const isResponse = ({ rank }: News): boolean => rank === "response";
