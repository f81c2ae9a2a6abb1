import type { Explanation, Question, WorldView } from "@chronik/core/view";
import type { SceneSpec } from "../../../ui/scenes/scene.ts";

/** A run that is paused at a step's result. */
export interface Outcome {
  view(): WorldView;
  explain(question: Question): Explanation;
}

/**
 * The question that a result's "Why?" asks: about the scene's subject if the step affected it, and otherwise about
 * the step's last important event. Null if the run has nothing to trace.
 */
export function resultQuestion(
  scene: SceneSpec,
  sinceUs: number,
  outcome: Outcome,
): Question | null {
  const world = outcome.view();
  const subjects = subjectsOf(scene, world);
  const news = world.events.filter(({ atUs }) => atUs > sinceUs);
  // A read has no cause but the request, so a history is explained by its write.
  const events = (scene.kind === "history" ? [] : news)
    .toSorted((one, other) => other.importance - one.importance || other.id - one.id)
    .map(({ id }) => `event:${id}`);
  const hasStepAfter = (ref: string, atUs: number): boolean => {
    const { fact, steps } = outcome.explain({ ref, atUs: world.nowUs });
    // Almost every fault ends a broker's session, as a side effect.
    return fact !== "fenced" && steps.some((step) => step.atUs > atUs);
  };
  // Unless something dramatic has happened since, the result follows from the subject's earlier history.
  const older = news.every(({ drama }) => drama === null) ? subjects : [];
  const ref =
    [...subjects, ...events].find((one) => hasStepAfter(one, sinceUs)) ??
    older.find((one) => hasStepAfter(one, 0));
  return ref === undefined ? null : { ref, atUs: world.nowUs };
}

function subjectsOf(scene: SceneSpec, { partitionNames, logs }: WorldView): readonly string[] {
  switch (scene.kind) {
    case "cluster":
      return [scene.show?.includes("copies") ? "record" : "leader"];
    case "log":
      return scene.entry === undefined ? ["leader"] : [`entry:${scene.entry.index}`, "leader"];
    case "partition":
      return ["record", `partition:${scene.partition ?? partitionNames[0]}`];
    case "disk":
    case "transaction":
      return ["record"];
    case "history":
      return Object.values(logs)
        .flatMap(({ cells }) => cells)
        .filter(({ kind }) => kind === "createTopic")
        .map(({ index }) => `entry:${index}`);
    default:
      return [];
  }
}
