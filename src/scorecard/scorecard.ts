import type { ActionBody, Run } from "@chronik/core/sim";
import type { StoryResult } from "@chronik/core/sim/stories";
import type { Scorecard, Verdict, WatchScorecard } from "../../ui/panels/scorecard/scorecard.ts";
import { formatRunFile } from "../share/runFile.ts";
import { HERE } from "../share/origin.ts";
import { TaskQueue } from "../session/tasks.ts";

const NOT_RUNNING =
  "The tests cannot run: their worker failed to start. Open this dialog again to retry.";

const NOT_STARTED: Scorecard = {
  tests: [],
  problem: null,
};
/** Cached for the lifetime of the page, so that the tests run only once. */
let scorecard = NOT_STARTED;
const listeners = new Set<(scorecard: Scorecard) => void>();

/** The first call starts the tests. */
export const watchScorecard: WatchScorecard = (listener) => {
  listeners.add(listener);
  if (scorecard === NOT_STARTED || scorecard.problem !== null) void start();
  listener(scorecard);
  return () => listeners.delete(listener);
};

async function start(): Promise<void> {
  scorecard = { ...NOT_STARTED };
  const planned = (await import("./plannedTests.ts").catch(() => null))?.PLANNED_TESTS;
  if (planned === undefined) return show({ tests: [], problem: NOT_RUNNING });
  show({
    tests: planned.map(({ title, about }) => ({ title, about, verdict: null })),
    problem: null,
  });
  const tasks = new TaskQueue((message) =>
    show({ tests: message === null ? [] : scorecard.tests, problem: NOT_RUNNING }),
  );
  const done = (result: StoryResult): void => show(withResult(scorecard, result));
  for (const { story } of planned) tasks.add({ kind: "playStory", story }, done);
}

function show(next: Scorecard): void {
  scorecard = next;
  for (const listener of listeners) listener(next);
}

function withResult({ tests, problem }: Scorecard, result: StoryResult): Scorecard {
  const at = tests.findIndex(({ verdict }) => verdict === null);
  const played = tests.map((test, index) =>
    index === at ? { ...test, verdict: toVerdict(test.title, result) } : test,
  );
  return { tests: played, problem };
}

function toVerdict(title: string, { run, claimCount, difference }: StoryResult): Verdict {
  if (run === null) return { claimCount, difference, watch: null };
  const shared = { run, viewAtUs: watchFromUs(run), origin: HERE, scenario: "", caption: "" };
  const text = formatRunFile(shared);
  const watch = { kind: "openFile", name: title, bytes: new TextEncoder().encode(text) } as const;
  return { claimCount, difference, watch };
}

const FAULTS: readonly ActionBody["kind"][] = ["kill", "powerCut", "cut"];
const RECORDS: readonly ActionBody["kind"][] = ["produce", "startProducer"];

/** The time of the first fault or, if there is none, of the first produced record. */
export function watchFromUs({ actions }: Pick<Run, "actions">): number {
  const first = (kinds: readonly ActionBody["kind"][]): number | undefined =>
    actions.find(({ kind }) => kinds.includes(kind))?.atUs;
  return first(FAULTS) ?? first(RECORDS) ?? 0;
}
