/** The steps of cases with running consumers, which read "$t" in the group "$g". */
import type { Command, Fact, Settings } from "../applications/applications.ts";
import type { Condition, Detail } from "../applications/groupWatch.ts";
import type { Step, Steps } from "./steps.ts";

export type Protocol = Settings["groupProtocol"];
type Start = Extract<Command, { kind: "start" }>;

/** Every time is seconds away from the others, so that a busy machine changes no outcome. */
const DEFAULTS: Omit<Settings, "groupProtocol"> = {
  workMs: 0,
  maxPollRecords: 10,
  maxPollIntervalMs: 60_000,
  commit: "after",
  instanceId: null,
  autoOffsetReset: "earliest",
  onPoison: "crash",
};
/** With KIP-848, the brokers' default of 45 s applies. */
const CLASSIC_SESSION = { sessionTimeoutMs: 15_000 };

export function consumer(
  client: number,
  chosen: Partial<Settings> & Pick<Settings, "groupProtocol">,
  end?: Start["end"],
): Step {
  const session = chosen.groupProtocol === "classic" && CLASSIC_SESSION;
  const settings = { ...DEFAULTS, ...session, ...chosen };
  return { kind: "command", command: { kind: "start", client, settings, ...(end && { end }) } };
}

export function tell(client: number, kind: Exclude<Command, Start>["kind"]): Step {
  return { kind: "command", command: { kind, client } };
}

/** Waits for the condition. With `slowerThanMs`, it records whether that took longer. */
export function until(condition: Condition, slowerThanMs?: number): Step {
  return { kind: "until", condition, ...(slowerThanMs !== undefined && { slowerThanMs }) };
}

/** Records what each consumer and the coordinator did, from the last report until the last condition was met. */
export function report(...omit: Detail[]): Step {
  return { kind: "report", omit };
}

/** Like `report`, but records nothing. */
export const forget: Step = { kind: "report" };

/** Waits until the running consumers own these numbers of partitions, in any order. */
export function owning(...counts: number[]): Steps {
  const sorted = (numbers: Iterable<number>): string => [...numbers].sort((a, b) => a - b).join();
  return until(({ owned }) => sorted(owned.values()) === sorted(counts));
}

/** The consumers, or this one, have observed `count` facts of a kind since the last report. */
export function seen(kind: Fact["kind"], count = 1, client?: number): Condition {
  return ({ facts }) =>
    facts.filter((it) => it.kind === kind && it.client === (client ?? it.client)).length >= count;
}
