import { readdirSync } from "node:fs";
import { crc32c } from "../../core/base/crc32c.ts";
import { runCase } from "./runCase.ts";
import { flatten } from "./steps/steps.ts";
import type { Cases, Step } from "./steps/steps.ts";
import { CoreTarget } from "./targets/core.ts";
import { ONE_BROKER, ONE_CONTROLLER } from "./targets/target.ts";
import type { Shape, Target } from "./targets/target.ts";

const CASES = new URL("cases/", import.meta.url);
/** Most cases wait most of the time. */
const CONCURRENT_CASES = 24;

export interface Case {
  /** The path of the case's file within cases/, without its extension. */
  readonly file: string;
  /** "file/name". */
  readonly id: string;
  readonly steps: readonly Step[];
}

/** The outcome of each case, by its id. */
export type Outcomes = Map<string, string>;

export async function loadCases(): Promise<Case[]> {
  const paths = readdirSync(CASES, { recursive: true, encoding: "utf8" }).sort();
  const files = paths.filter((path) => path.endsWith(".ts"));
  const cases: Case[] = [];
  for (const file of files.map((path) => path.slice(0, -3).replaceAll("\\", "/"))) {
    const module: { default: Cases } = await import(new URL(`${file}.ts`, CASES).href);
    for (const [name, steps] of Object.entries(module.default)) {
      cases.push({ file, id: `${file}/${name}`, steps: flatten(steps) });
    }
  }
  return cases;
}

/** Whether a case creates topics that can have `replication.mode=raft` instead. */
export function appliesToRaft({ steps }: Case): boolean {
  return (
    !steps.some(({ kind }) => kind === "isrOnly" || kind === "command") &&
    steps.some((step) => step.kind === "send" && step.api === "CreateTopics" && step.quiet)
  );
}

export function runsAlone({ steps }: Case): boolean {
  return steps.some(({ kind }) => kind === "alone" || kind === "stop");
}

/** Such a case runs only on Kafka and on the core. */
export function needsOneController({ steps }: Case): boolean {
  return steps.some(({ kind }) => kind === "oneController");
}

/** Such a case needs Java on every target but the core. */
export function runsApplications({ steps }: Case): boolean {
  return steps.some(({ kind }) => kind === "command");
}

/** Runs a case on a new simulated cluster. */
export function runOnCore(each: Case, isRaft = false): Promise<string> {
  const usual = runsApplications(each) ? ONE_BROKER : {};
  const { brokers, controllers }: Partial<Shape> = needsOneController(each)
    ? ONE_CONTROLLER
    : usual;
  const target = new CoreTarget(brokers, controllers, runsApplications(each));
  return runCase(each.steps, target, { prefix: prefixOf(each.id), isRaft });
}

/** Runs cases on a shared cluster. A case can run there again with another `round`. */
export async function runOnTarget(
  cases: readonly Case[],
  target: Target,
  { isRaft = false, round = 0 } = {},
): Promise<Outcomes> {
  const outcomes: Outcomes = new Map();
  const runAll = async (queue: Case[]): Promise<void> => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      const prefix = prefixOf(next.id + " ".repeat(round));
      outcomes.set(next.id, await runCase(next.steps, target, { prefix, isRaft }));
    }
  };
  // The slowest cases start first, so that they overlap with the others.
  const shared = cases.filter((it) => !runsAlone(it)).sort((a, b) => sleepMs(b) - sleepMs(a));
  await Promise.all(Array.from({ length: CONCURRENT_CASES }, () => runAll(shared)));
  await runAll(cases.filter(runsAlone));
  return outcomes;
}

function sleepMs({ steps }: Case): number {
  return steps.reduce((sum, step) => sum + (step.kind === "sleep" ? step.ms : 0), 0);
}

/** Always nine characters long, so that sizes do not depend on it. */
function prefixOf(id: string): string {
  return `o${crc32c(Buffer.from(id)).toString(36).padStart(7, "0")}-`;
}
