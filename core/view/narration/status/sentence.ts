import type { Action } from "../../../actions/actions.ts";
import type { GroupHistory } from "../../../world/consumption/groupHistory.ts";
import type { SentenceView } from "../../model/event.ts";
import type { RaftView } from "../../model/raft.ts";
import type { RequestView } from "../../model/request.ts";
import type { RichText } from "../../model/text.ts";
import type { WorldView } from "../../model/world.ts";
import type { Configuration } from "../majority.ts";
import type { Rank } from "./importance.ts";
import { recordHarms } from "./recordHarm.ts";
import { mainNews, weightOf } from "./results.ts";
import type { News } from "./results.ts";
import type { Step } from "./step.ts";

/** How long an event counts as recent. */
const EVENT_SHOWN_US = 2_500_000;

/** The ranks of the states that do not yield to recent news of a lower rank. */
const FIRM: readonly Rank[] = ["request", "consumer", "harm"];

/** The subset of the view used to derive the status sentence. */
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
  readonly wait?: WorldView["wait"];
  /** The user's last action. */
  readonly action?: Action | null;
  readonly transactions?: WorldView["transactions"];
  readonly losses?: WorldView["losses"];
  readonly duplicates?: NonNullable<WorldView["duplicates"]>;
  readonly consumerGroups?: readonly GroupHistory[];
  readonly sent?: WorldView["sent"];
  readonly heartbeatUs: number;
  /** The configuration that a node has applied or, for 0, the last leader's. */
  readonly configurationOf?: (node: number) => Configuration;
  /** How long a client waits for a powered-off node. */
  readonly silenceTimeoutUs: number;
};

/** A headline and its explanation. */
export interface Sentences {
  readonly what: RichText;
  readonly why: RichText;
  /** The fact that "Why?" asks about. */
  readonly subject: string;
  readonly eventId?: number;
  /** A state yields to a result of a higher rank and, unless its rank is firm, to recent news. Default: "pending". */
  readonly rank?: Rank;
}

/** A headline whose caller knows its fact. */
export type Wording = Pick<Sentences, "what" | "why">;

/**
 * The status sentence of a run whose timers are running. Harm that lasts comes first, and then a timer that holds
 * up the cluster. Otherwise it is the outcome of what the user asked for, or the last link of the chain that the action
 * started. Once nothing has happened for a while, only a result stays, and only if it outranks the state.
 */
export function sentenceView(
  scene: Scene,
  step: Step,
  stateSentence: (scene: Scene) => Sentences,
  describe: (main: News) => Sentences | null = newsSentence,
): SentenceView {
  const recent = recentNews(scene, step);
  // The state tells more about a record that is still on its way.
  const main = mainNews([...recent, ...step.results.filter(({ rank }) => rank !== "record")]);
  const { rank = "pending", ...state } = stateSentence({ ...scene, action: step.asked.action });
  // The start of a cluster, and the state on which a scenario opens, say more than a timer.
  const isOpening = step.isSetup || scene.summary.term === 0;
  const [harm] = recordHarms(scene, step);
  const isNew =
    harm?.isFirm &&
    (harm.rank === "disaster" || rank !== "harm") &&
    (harm.atUs >= (step.action?.atUs ?? 0) ||
      (harm.key === "disaster" && main?.rank === "disaster"));
  if (harm && (isNew || (!scene.wait && weightOf({ rank }) < weightOf({ rank: "duplicate" })))) {
    const { eventId, what, why, subject } = harm;
    return { eventId, what, why, subject, isLasting: true };
  }
  // A consumer's trouble is the cause of the wait that follows it.
  const isUrgent =
    main?.rank === "disaster" || (main?.rank === "consumer" && !isOld(main.atUs, scene.nowUs));
  if (scene.wait && !isOpening && rank !== "harm" && !isUrgent) {
    const { what, why, subject } = scene.wait;
    return { eventId: 0, what, why, subject };
  }
  const isShown =
    main !== undefined &&
    ((isUrgent && (main.rank === "disaster" || rank !== "harm")) ||
      ((waitingProduce(scene)?.sentAtUs ?? -1) < main.atUs &&
        (weightOf(main) > weightOf({ rank }) ||
          (!FIRM.includes(rank) && recent.some(({ id }) => id === main.id)))));
  if (isShown) return { eventId: main.id, ...(describe(main) ?? state) };
  return { eventId: 0, ...state, ...(rank === "harm" && { isLasting: true }) };
}

function recentNews({ summary, nowUs }: Scene, step: Step): News[] {
  // Repeated campaigns are no news while a leader is at work.
  const news = step.news.filter(
    ({ view, rank }) => rank !== "internal" && (summary.leader === null || !view.series),
  );
  // Events expire together, or a lesser one would flash up after the main one.
  const lastUs = news.at(-1)?.atUs ?? -Infinity;
  return isOld(lastUs, nowUs) ? [] : news.filter(({ atUs }) => !isOld(atUs, lastUs));
}

export const isOld = (atUs: number, nowUs: number): boolean => atUs < nowUs - EVENT_SHOWN_US;

export function newsSentence(news: News | undefined): Sentences | null {
  if (news === undefined) return null;
  const { id, what, why, isIntervention, subject = `event:${id}` } = news.view;
  return { eventId: id, what, why, subject: isIntervention ? "waiting" : subject };
}

export const waitingProduce = (scene: Scene): RequestView | null =>
  scene.requests.findLast(({ state, kind }) => state === "waiting" && kind === "produce") ?? null;
