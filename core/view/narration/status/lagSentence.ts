/** Describes a consumer group that falls behind. */
import type { Action } from "../../../actions/actions.ts";
import type { GroupHistory } from "../../../world/consumption/groupHistory.ts";
import type { LagReport } from "../../../world/consumption/lagReport.ts";
import type { RichText } from "../../model/text.ts";
import { count, partitionNoun, say } from "../richText.ts";
import { subjectOf } from "./consumerHarm.ts";
import type { Scene, Sentences } from "./sentence.ts";

/** After any other action, the lag must not hide that action's results. */
const LOAD_ACTIONS: readonly (Action["kind"] | undefined)[] = [
  "startProducer",
  "startConsumer",
  "setLoad",
  "setWork",
  "stopClient",
  "restartClient",
  "resetOffsets",
  "setRetention",
];

/** The commands that change how much a group has to read. */
const LOAD_COMMANDS: readonly string[] = ["createPartitions", "alterTopic", "deleteRecords"];

/** Describes a group that falls behind, after an action that bears on that. */
export function fallingBehind(scene: Scene): Sentences | null {
  const { action } = scene;
  const isRelated =
    action?.kind === "admin"
      ? LOAD_COMMANDS.includes(action.command.kind)
      : LOAD_ACTIONS.includes(action?.kind);
  const sentences = isRelated ? (overtaken(scene) ?? lagGrowing(scene)) : null;
  return sentences && { ...sentences, rank: "consumer" };
}

/** Such records count as skipped only once a member has moved past them. */
function overtaken({ consumerGroups = [] }: Scene): Sentences | null {
  for (const group of consumerGroups) {
    const lane = group.isWorkKnown
      ? group.current.find(({ isOvertaken }) => isOvertaken)
      : undefined;
    if (lane !== undefined)
      return {
        what: say`${partitionNoun(lane.log)} has deleted records that group ${group.name} has not processed.`,
        why: say`The log starts at offset ${lane.log.startOffset}, and the group has reached offset ${lane.progress.reached}.`,
        subject: subjectOf("overtaken", group),
      };
  }
  return null;
}

export function lagGrowing({ consumerGroups = [] }: Scene): Sentences | null {
  const group = consumerGroups.find(({ risingLag }) => risingLag !== null);
  if (group === undefined) return null;
  const report = group.risingLag!;
  return {
    what: report.isAlone
      ? say`The lag of group ${group.name} keeps growing in ${partitionNoun(report.lane.log)}.`
      : say`The lag of group ${group.name} keeps growing.`,
    why: say`${ratesText(group, report)}.`,
    subject: subjectOf("lag", group),
  };
}

export function ratesText(group: GroupHistory, { lane, isAlone, rates }: LagReport): RichText {
  const [written, reached] = [rates.written, Math.max(0, rates.reached)].map((rate) =>
    Number(rate.toFixed(rate < 3 ? 1 : 0)),
  );
  const place = isAlone ? say` to ${partitionNoun(lane.log)}` : "";
  const verb = group.isWorkKnown ? "gets through" : "commits";
  return say`Producers write about ${count(written!, "record", "records")} per second${place}, and the group ${verb} ${reached === 0 ? "none" : `about ${reached}`}`;
}
