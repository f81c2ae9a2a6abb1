import type { GroupHistory } from "../../../world/consumption/groupHistory.ts";
import type { LagReport } from "../../../world/consumption/lagReport.ts";
import { SAMPLE_US } from "../../../world/consumption/trend.ts";
import { clientName } from "../../cluster/eventContext.ts";
import { clientNoun, joined, partitionNoun, say } from "../../narration/richText.ts";
import { ratesText } from "../../narration/status/consumerHarm.ts";
import { deed } from "../action.ts";
import { type Answer, answer, type Finding, opening, shown, tell } from "../answer.ts";
import type { Past } from "../past.ts";
import { withoutReader, workChange } from "./member.ts";

/** Null unless the group's lag keeps growing. */
export function explainLag(past: Past, group: GroupHistory): Answer | null {
  const report = group.lagReports.findLast(({ atUs }) => atUs <= past.atUs);
  if (report === undefined || report.atUs < past.atUs - 2 * SAMPLE_US) return null;
  const title = `Why does the lag of group ${group.name} keep growing?`;
  const rates = tell`${ratesText(group, report)}`;
  const stuck =
    report.owner === null
      ? withoutReader(past, report.lane.log, report.lastLoss)
      : hotKey(past, report);
  return answer("lagging", title, stuck ? [opening(stuck), rates] : [rates, limitOf(past, report)]);
}

/** Null unless one partition lags, and a producer of its topic has a hot key. */
function hotKey(past: Past, report: LagReport): Finding | null {
  const { lane, isAlone, isHottest } = report;
  const taken = past.last("actionTaken", ({ event: { action } }) => "hotKeyPercent" in action);
  const action = taken?.event.action;
  if (!isAlone || !isHottest || action === undefined || !("hotKeyPercent" in action)) return null;
  if (!action.hotKeyPercent) return null;
  return shown(
    tell`One key has ${action.hotKeyPercent}% of ${clientNoun(action.client)}'s records, and all of them go to ${partitionNoun(lane.log)}, which only one member can read${idleText(report, " while ")}`,
    deed(past, taken!, clientName(action.client)),
  );
}

function idleText({ idle }: LagReport, before: string): Finding {
  if (idle.length === 0) return tell``;
  const who =
    idle.length > 3 ? `${idle.length} members` : joined(idle.map((one) => say`${clientNoun(one)}`));
  return tell`${before}${who} ${idle.length === 1 ? "is" : "are"} idle`;
}

/** The limit on the rate of the partition with the largest backlog. Null for a real program. */
function limitOf(past: Past, report: LagReport): Finding | null {
  const client = Number(/^c(\d+)$/.exec(report.owner ?? "")?.[1]);
  const action = past.last(
    "actionTaken",
    ({ event: { action } }) => "workMs" in action && action.client === client,
  )?.event.action;
  const load = past.last("actionTaken", ({ event }) => "recordsPerSecond" in event.action);
  const marks = [
    workChange(past, client, past.atUs),
    load && "client" in load.event.action && deed(past, load, clientName(load.event.action.client)),
  ];
  if (action === undefined || !("workMs" in action) || !action.workMs) return null;
  const work = tell`${clientNoun(client)} needs ${action.workMs} ms for each record`;
  const idle = idleText(report, ", and ");
  const rule = report.idle.length > 0 ? ", because a partition has only one reader in a group" : "";
  return shown(tell`${work}${idle}${rule}`, marks);
}
