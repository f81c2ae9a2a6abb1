import type { TimelineView } from "../../model/event.ts";
import { byImportance, isResponse, weightOf } from "./results.ts";
import { isOld, newsSentence } from "./sentence.ts";
import type { Scene } from "./sentence.ts";
import type { Step } from "./step.ts";

/** One of them is usually the headline. */
const RESULTS_MAX = 4;

/** Null until the user acts, and after a read-only action. */
export function timelineView(step: Step, { nowUs, summary }: Scene): TimelineView | null {
  const { action, results, startId } = step;
  if (action === null) return null;
  const changes = results.filter((one) => !isResponse(one));
  const shown = byImportance(changes.length > 0 ? changes : results)
    .slice(-RESULTS_MAX)
    .sort((a, b) => a.id - b.id);
  return {
    lines: [
      { id: startId, ...action },
      ...shown.map((result) => {
        const { id, atUs, what, tone } = result.view;
        const sentence = { eventId: id, ...newsSentence(result)! };
        const isGrowing =
          result.event.kind === "commandApplied" && summary.lastIndex > summary.commit;
        return {
          id,
          atUs,
          what,
          tone,
          sentence,
          isGrowing,
          key: result.key,
          weight: weightOf(result),
        };
      }),
    ],
    isUneventful:
      results.length === 0 &&
      summary.leader !== null &&
      isOld(action.atUs, nowUs) &&
      step.news.every(({ atUs }) => atUs === action.atUs),
  };
}
