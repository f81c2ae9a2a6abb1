import type { DiskView } from "../../model/disk.ts";
import type { EventView, SentenceView } from "../../model/event.ts";
import type { RaftView } from "../../model/raft.ts";
import type { RequestView } from "../../model/request.ts";
import type { RichText } from "../../model/text.ts";
import type { WorldView } from "../../model/world.ts";
import type { Configuration } from "../majority.ts";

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
  readonly raft?: Pick<RaftView, "checkQuorum" | "withheldIndex" | "followed">;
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
}

/**
 * Returns the status sentence. The latest important event is shown for `EVENT_SHOWN_US`, unless a newer produce
 * request is pending. Otherwise `stateSentence` describes the current state.
 */
export function sentenceView(
  scene: Scene,
  events: readonly EventView[],
  stateSentence: (scene: Scene) => Sentences,
): SentenceView {
  // Repeated campaigns are no news while a leader is at work.
  const isLed = scene.summary.leader !== null && !scene.raft?.followed?.isManual;
  const event = newestOf(
    isLed ? events.filter(({ series }) => series === undefined) : events,
    scene.nowUs,
  );
  const waiting = waitingProduce(scene);
  const isOvertaken =
    event !== null && event.drama !== "loss" && waiting !== null && waiting.sentAtUs >= event.atUs;
  if (event !== null && !isOvertaken) {
    const { id, what, why, subject, isIntervention } = event;
    return {
      eventId: id,
      what,
      why,
      ...(subject !== undefined && { subject: isIntervention ? "waiting" : subject }),
    };
  }
  return { eventId: 0, ...stateSentence(scene) };
}

/** Data loss and a violation take priority over any newer event. */
function newestOf(events: readonly EventView[], nowUs: number): EventView | null {
  const news = events.filter((one) => one.importance === 2 && one.atUs >= nowUs - EVENT_SHOWN_US);
  return (
    news.findLast(({ drama }) => drama === "loss" || drama === "violation") ?? news.at(-1) ?? null
  );
}

export const waitingProduce = (scene: Scene): RequestView | null =>
  scene.requests.findLast(({ state, kind }) => state === "waiting" && kind === "produce") ?? null;
