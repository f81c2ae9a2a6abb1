import type { Action } from "../../../sim/index.ts";
import type { GroupHistory } from "../../../world/consumption/groupHistory.ts";
import type { LagReport } from "../../../world/consumption/lagReport.ts";
import { clientName } from "../../cluster/eventContext.ts";
import { clientNoun, joined, partitionNoun, say } from "../../narration/richText.ts";
import { ratesText } from "../../narration/status/lagSentence.ts";
import { deed } from "../action.ts";
import { type Answer, answer, type Finding, opening, shown, tell } from "../answer.ts";
import type { Past } from "../past.ts";
import { actionOn, deedOn, setsWork, withoutReader } from "./member.ts";

/** Null unless the group's lag keeps growing. */
export function explainLag(past: Past, group: GroupHistory): Answer | null {
  const report = group.risingLagAt(past.atUs);
  if (report === undefined) return null;
  const title = `Why does the lag of group ${group.name} keep growing?`;
  const rates = tell`${ratesText(group, report)}`;
  const stuck =
    report.owner === null
      ? withoutReader(past, report.lane.log, report.lastLoss)
      : hotKey(past, report);
  return answer("lagging", title, stuck ? [opening(stuck), rates] : [rates, limitOf(past, report)]);
}

/** The producers that are running on a topic. */
function producersOf(past: Past, topic: string): readonly number[] {
  const clients = new Set<number>();
  for (const { event } of past.all("actionTaken")) {
    const { action } = event;
    if (action.kind === "startProducer" && action.topic === topic) clients.add(action.client);
    else if (action.kind.startsWith("start") && "client" in action) clients.delete(action.client);
  }
  const isStopped = (client: number): boolean =>
    actionOn(past, client, past.atUs, ({ kind }) => kind !== "setLoad")?.event.action.kind ===
    "stopClient";
  return [...clients].filter((client) => !isStopped(client));
}

/** Null unless one partition lags, and a producer of its topic has a hot key. */
function hotKey(past: Past, report: LagReport): Finding | null {
  const { lane, isAlone, isHottest } = report;
  for (const client of isAlone && isHottest ? producersOf(past, lane.log.topic) : []) {
    const setsKey = (one: Action): boolean =>
      one.kind === "startProducer" || "hotKeyPercent" in one;
    const taken = actionOn(past, client, past.atUs, setsKey)!;
    const { action } = taken.event;
    if (!("hotKeyPercent" in action) || !action.hotKeyPercent) continue;
    return shown(
      tell`One key has ${action.hotKeyPercent}% of ${clientNoun(client)}'s records and belongs to ${partitionNoun(lane.log)}, which only one member can read${idleText(report, " while ")}`,
      deed(past, taken, clientName(client)),
    );
  }
  return null;
}

function idleText({ idle }: LagReport, before: string): Finding {
  if (idle.length === 0) return tell``;
  const who =
    idle.length > 3 ? `${idle.length} members` : joined(idle.map((one) => say`${clientNoun(one)}`));
  return tell`${before}${who} ${idle.length === 1 ? "is" : "are"} idle`;
}

/** Less work than this cannot be what holds a member back, even with its commits. */
const BUSY_MS_PER_SECOND = 800;

/** The work that limits the reader of the partition with the largest backlog. Null if it does not, or is unknown. */
function limitOf(past: Past, report: LagReport): Finding | null {
  const client = Number(/^c(\d+)$/.exec(report.owner ?? "")?.[1]);
  const action = actionOn(past, client, past.atUs, setsWork)?.event.action;
  if (action === undefined || !("workMs" in action) || !action.workMs) return null;
  const last = actionOn(past, client, past.atUs, () => true)!;
  // A consumer that is being restarted finishes its poll with its old settings.
  const isStopping = past.world.clients.some(
    (one) => one.client === client && one.kind === "consumer" && one.state === "stopping",
  );
  const hasEnded = last.event.action.kind === "stopClient" || isStopping;
  if (hasEnded || report.ownerRate * action.workMs < BUSY_MS_PER_SECOND) return null;
  const rule = report.idle.length > 0 ? ", because a partition has only one reader in a group" : "";
  return shown(
    tell`${clientNoun(client)} needs ${action.workMs} ms for each record${idleText(report, ", and ")}${rule}`,
    deedOn(past, client, past.atUs, setsWork),
    producersOf(past, report.lane.log.topic).map((producer) =>
      deedOn(past, producer, past.atUs, (one) => "recordsPerSecond" in one),
    ),
  );
}
