import type { PageState } from "../../page.ts";
import { isInLab, isOnStage } from "../../route.ts";

/** Whether a lesson continues in the Lab. The first visit has only questions, which depend on its scenes. */
export const hasTask = (lesson: PageState["lesson"]): boolean =>
  lesson !== null && (lesson.title !== "" || lesson.exercise !== null);

/** In Manual mode the headline sums up each step, and an answer or a lesson's task needs the room. */
export function showsTimeline(state: PageState): boolean {
  const { embed, selection, world, lesson } = state;
  const hasRoom = embed === null && selection?.kind !== "why" && !hasTask(lesson);
  return isInLab(state) && !isOnStage(state) && hasRoom && !world?.raft.followed?.isManual;
}
