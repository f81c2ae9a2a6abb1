import type { TimelineLineView, TimelineView } from "../../model/event.ts";
import { recordHarms } from "./recordHarm.ts";
import { byImportance, isResponse, weightOf } from "./results.ts";
import type { Result } from "./results.ts";
import { isOld, newsSentence } from "./sentence.ts";
import type { Scene } from "./sentence.ts";
import type { Step } from "./step.ts";

/** One of them is usually the headline. */
const RESULTS_MAX = 4;

/** Null until the user acts, and after a read-only action. */
export function timelineView(step: Step, scene: Scene): TimelineView | null {
  const [{ action, results, startId }, { nowUs, summary }] = [step, scene];
  if (action === null) return null;
  const harms = recordHarms(scene, step)
    .filter(({ atUs }) => atUs >= action.atUs)
    .slice(0, RESULTS_MAX - 1);
  const hasLoss = harms.some(({ key }) => key === "disaster");
  const changes = results.filter((one) => !isResponse(one) && !(hasLoss && isLoss(one)));
  const shown = byImportance(changes.length + harms.length > 0 ? changes : results)
    .slice(harms.length - RESULTS_MAX)
    .sort((a, b) => a.id - b.id)
    .map((result): TimelineLineView => {
      const { id, atUs, what, tone } = result.view;
      const sentence = { eventId: id, ...newsSentence(result)! };
      const isGrowing =
        result.event.kind === "commandApplied" && summary.lastIndex > summary.commit;
      const { key } = result;
      return { id, atUs, what, tone, sentence, isGrowing, key, weight: weightOf(result) };
    });
  const harmed = harms.map(({ atUs, rank, key, eventId, what, why, subject }): TimelineLineView => {
    const [sentence, weight] = [{ eventId, what, why, subject }, weightOf({ rank })];
    return { id: eventId, atUs, what, tone: "bad", sentence, isGrowing: false, key, weight };
  });
  return {
    lines: [{ id: startId, ...action }, ...[...shown, ...harmed].sort((a, b) => a.atUs - b.atUs)],
    isUneventful:
      results.length + harms.length === 0 &&
      summary.leader !== null &&
      isOld(action.atUs, nowUs) &&
      step.news.every(({ atUs }) => atUs === action.atUs),
  };
}

/** Whether the result says no more than that records are lost. */
const isLoss = ({ rank, event: { kind } }: Result): boolean =>
  rank === "disaster" && (kind === "partitionLeaderChanged" || kind === "produceAnswered");
