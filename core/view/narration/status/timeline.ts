import type { TimelineView } from "../../model/event.ts";
import { byImportance, isResponse } from "./results.ts";
import { isOld } from "./sentence.ts";
import type { Scene } from "./sentence.ts";
import type { Step } from "./step.ts";

const RESULTS_MAX = 3;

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
      ...shown.map(({ view: { id, atUs, what, tone } }) => ({ id, atUs, what, tone })),
    ],
    isUneventful:
      results.length === 0 &&
      summary.leader !== null &&
      isOld(action.atUs, nowUs) &&
      step.news.every(({ atUs }) => atUs === action.atUs),
  };
}
