import type { DiskView } from "../../model/disk.ts";
import type { SentenceView } from "../../model/event.ts";
import type { RaftView } from "../../model/raft.ts";
import type { RequestView } from "../../model/request.ts";
import type { RichText } from "../../model/text.ts";
import type { WorldView } from "../../model/world.ts";
import type { Configuration } from "../majority.ts";
import type { News } from "./step.ts";

/** How long an important event stays in the status sentence. */
const EVENT_SHOWN_US = 2_500_000;

/** The subset of the view used to derive the status sentence and the suggestion. */
export type Scene = Pick<
  WorldView,
  | "nowUs"
  | "summary"
  | "nodeNames"
  | "nodes"
  | "logs"
  | "readies"
  | "flights"
  | "partitions"
  | "requests"
  | "quorum"
  | "safety"
  | "cuts"
  | "links"
  | "network"
  | "diskFaults"
  | "groups"
  | "clients"
> & {
  readonly raft?: Pick<RaftView, "checkQuorum" | "withheldIndex" | "followed" | "joint"> &
    Partial<Pick<RaftView, "reads">>;
  readonly sent?: WorldView["sent"];
  readonly heartbeatUs: number;
  /** The configuration that a node has applied or, for 0, the last leader's. */
  readonly configurationOf?: (node: number) => Configuration;
  /** How long a client waits for a powered-off node. Absent if such a node refuses connections. */
  readonly silenceTimeoutUs?: number;
  /** Returns null for an unknown node. */
  readonly diskOf: (node: string) => DiskView | null;
};

/** A headline and its explanation. */
export interface Sentences {
  readonly what: RichText;
  readonly why: RichText;
  readonly subject?: string;
  readonly eventId?: number;
}

/**
 * The status sentence of a run whose timers are running. The step's main event gives way to the state once it is old,
 * unless it stays true and the state is only about roles.
 */
export function sentenceView(
  scene: Scene,
  all: readonly News[],
  stateSentence: (scene: Scene) => Sentences,
  describe: (main: News) => Sentences | null = newsSentence,
): SentenceView {
  // Repeated campaigns are no news while a leader is at work.
  const news = all.filter(({ view }) => scene.summary.leader === null || view.series === undefined);
  // Events expire together, or a lesser one would flash up after the main one.
  const lastUs = news.at(-1)?.atUs ?? 0;
  const main = mainNews(news.filter(({ atUs }) => atUs >= lastUs - EVENT_SHOWN_US));
  const state = (): SentenceView => ({ eventId: 0, ...stateSentence(scene) });
  if (main === undefined) return state();
  if (rankOf(main) < DISASTER && (waitingProduce(scene)?.sentAtUs ?? -1) >= main.atUs)
    return state();
  const later = lastUs < scene.nowUs - EVENT_SHOWN_US ? state() : null;
  if (
    later !== null &&
    !(/^(leader|role:)/.test(later.subject ?? "") && LASTING.has(main.event.kind))
  )
    return later;
  return { eventId: main.id, ...(describe(main) ?? stateSentence(scene)) };
}

/** The results that stay true until there is other news. */
const LASTING: ReadonlySet<News["event"]["kind"]> = new Set([
  "produceAnswered",
  "requestEnded",
  "duplicateFound",
  "readProgressed",
  "membershipChanged",
  "logTruncated",
  "replicaTruncated",
  "snapshotTaken",
  "snapshotInstalled",
]);

const [ASIDE, PROGRESS, RESULT, DISASTER] = [0, 1, 2, 3];

function rankOf({ event, view }: News): number {
  if (view.drama === "loss" || view.drama === "violation") return DISASTER;
  switch (event.kind) {
    case "roleChanged":
      return event.to === "leader" ? RESULT : PROGRESS;
    case "commandApplied":
      return event.command.kind === "updateIsr" ? PROGRESS : RESULT;
    case "requestEnded":
      return view.tone === "warn" ? ASIDE : RESULT;
    case "damageFound":
      return RESULT;
    default:
      return LASTING.has(event.kind) ? RESULT : PROGRESS;
  }
}

/** The newest event of the highest rank. */
export function mainNews(news: readonly News[]): News | undefined {
  const rank = Math.max(...news.map(rankOf));
  const main = news.findLast((one) => rankOf(one) === rank);
  // A duplicate is acknowledged like a new record, which would hide it.
  return (
    (main?.event.kind === "produceAnswered" &&
      news.find(({ event }) => event.kind === "duplicateFound")) ||
    main
  );
}

export function newsSentence(news: News | undefined): Sentences | null {
  if (news === undefined) return null;
  const { id, what, why, subject, isIntervention } = news.view;
  return {
    eventId: id,
    what,
    why,
    ...(subject !== undefined && { subject: isIntervention ? "waiting" : subject }),
  };
}

export const waitingProduce = (scene: Scene): RequestView | null =>
  scene.requests.findLast(({ state, kind }) => state === "waiting" && kind === "produce") ?? null;
