import { isEqual, nodeName } from "@chronik/core/base";
import {
  describeNodeAction,
  entryAt,
  readNodeRun,
  replayNodeRun,
  snapshotIndex,
} from "@chronik/core/sim/program";
import type {
  NodeRun,
  NodeState,
  NodeStep,
  NodeVerdict,
  ProgramWorld,
} from "@chronik/core/sim/program";
import type { RunView, WorldView } from "@chronik/core/view";
import { runMark } from "@chronik/core/view/parts";
import type {
  NodeRunPort,
  NodeRunSummary,
  NodeScene,
  StepView,
} from "../../ui/screens/nodeRun/nodeRun.ts";
import type { Parsed } from "../share/parsed.ts";
import { rejectFile } from "../share/runFile.ts";
import { explainFailure, isFault, spansOf } from "./explainFailure.ts";
import { projectNodes } from "./projectNodes.ts";
import { brief, effectText, hostTexts, inputText } from "./wording.ts";

/** The numbers of characters shown for one step. The file has the rest. */
const PRINTED_MAX = 4_000;
const LINE_MAX = 4_000;

export function openNodeRun(name: string, text: string): Parsed<NodeRunPort> {
  const reject = (reason: string): Parsed<never> =>
    rejectFile(name, brief(reason, 1_000), 'Choose a file written by "chronik raft check".');
  try {
    const read = readNodeRun(text);
    return read.ok ? { ok: true, value: new NodeReplay(read.value) } : reject(read.error);
  } catch (error) {
    // The loader would report an exception as a failed download.
    return reject(`Its replay failed with ${String(error)}.`);
  }
}

/** Replays a validated node run from its tape. Such a run is short, so going back starts it again. */
class NodeReplay implements NodeRunPort {
  readonly summary: NodeRunSummary;
  readonly timeBar: RunView;
  readonly stopsUs: readonly number[];
  readonly #nodeRun: NodeRun;
  #world: ProgramWorld;

  constructor(nodeRun: NodeRun) {
    const world = replayNodeRun(nodeRun);
    world.runUntil(nodeRun.verdict.atUs);
    this.#nodeRun = nodeRun;
    this.#world = world;
    this.summary = summaryOf(nodeRun, world);
    this.timeBar = timeBarOf(this.summary, world);
    this.stopsUs = [
      ...world.journal.flatMap(({ atUs, doneAtUs }) => [atUs, doneAtUs ?? atUs]),
      ...this.summary.actions.map(({ atUs }) => atUs),
    ].toSorted((a, b) => a - b);
  }

  viewAt(atUs: number): WorldView {
    if (atUs < this.#world.nowUs) this.#world = replayNodeRun(this.#nodeRun);
    this.#world.runUntil(atUs);
    return projectNodes(this.#world, this.#nodeRun.verdict.position);
  }
}

function summaryOf(nodeRun: NodeRun, world: ProgramWorld): NodeRunSummary {
  const { run, verdict, name, isShrunk } = nodeRun;
  const scenes = scenesOf(verdict, world);
  return {
    title: `${brief(name, 60) || "Your Raft"} · stage ${run.options.stage} · ${run.options.nodeCount} nodes`,
    headline: verdict.kind === "exception" ? "A node crashed" : `Violated: ${verdict.rule}`,
    text: verdict.text,
    meaning: verdict.meaning,
    figure2: verdict.figure2 ?? null,
    endUs: verdict.atUs,
    isShrunk,
    nodeNames: world.processes.map((process) => process.name),
    scenes,
    firstTab:
      preferredScenes(verdict, world).find((kind) => scenes.some((scene) => scene.kind === kind)) ??
      "why",
    actions: run.actions
      .filter(({ atUs }) => atUs <= verdict.atUs)
      .map((action) => ({
        atUs: action.atUs,
        text: describeNodeAction(action, world),
        isFault: isFault(action),
      })),
    steps: world.journal.map(stepView),
    explanation: explainFailure(nodeRun, world),
  };
}

function scenesOf(
  { position }: NodeVerdict,
  { journal, history, options, processes }: ProgramWorld,
): NodeScene[] {
  const has = (field: keyof NodeState): boolean => journal.some(({ state }) => field in state);
  const cluster: NodeScene = {
    kind: "cluster",
    show: has("voted_for") ? ["timers", "votes"] : ["timers"],
  };
  const log: NodeScene = {
    kind: "log",
    ...(position !== undefined &&
      position > 0 && { entry: { index: position }, from: Math.max(1, position - 3) }),
    show: [
      "commands",
      "messages",
      ...(position !== undefined && isCountable(position, processes) ? (["copies"] as const) : []),
      ...(has("commit") ? (["commit"] as const) : []),
      ...(has("kv") && has("applied") ? (["applied"] as const) : []),
    ],
  };
  return [
    ...(has("role") && has("term") ? [cluster] : []),
    ...(has("log") && (options.stage !== "election" || position !== undefined) ? [log] : []),
    ...(history.operations.length > 0 ? [{ kind: "history" } as const] : []),
  ];
}

/** The scene counts an entry's replicas by its term, which misses those in snapshots and takes a rival `op` for one. */
function isCountable(index: number, processes: ProgramWorld["processes"]): boolean {
  const entries = processes.flatMap(({ state }) => entryAt(state, index) ?? []);
  return (
    processes.every(({ state }) => snapshotIndex(state) < index) &&
    entries.every((a) => entries.every((b) => a.term !== b.term || isEqual(a.op, b.op)))
  );
}

function preferredScenes(
  { position }: NodeVerdict,
  { history }: ProgramWorld,
): NodeScene["kind"][] {
  if (history.misfit !== null) return ["history"];
  return position === undefined ? ["cluster", "history"] : ["log", "cluster", "history"];
}

function stepView(step: NodeStep): StepView {
  const { in: input, out, stderr = "" } = step.exchange;
  const texts = [stderr.trimEnd(), ...hostTexts(step, "note"), ...hostTexts(step, "fail")];
  const printed = texts.filter(Boolean).join("\n");
  return {
    id: input.step,
    atUs: step.atUs,
    node: nodeName(step.node),
    input: inputText(step),
    effect: effectText(step),
    // A stack trace or a failed assertion comes last.
    printed: (printed.length > PRINTED_MAX
      ? `…${printed.slice(-PRINTED_MAX)}`
      : printed
    ).replaceAll(COLOR_CODE, ""),
    lines: () =>
      [input, ...out]
        .map((line, at) => `${at === 0 ? ">" : "<"} ${brief(line, LINE_MAX)}`)
        .join("\n"),
  };
}

// oxlint-disable-next-line no-control-regex -- Loggers color their lines for a terminal.
const COLOR_CODE = /\u001b\[[\d;]*m/g;

function timeBarOf({ actions, endUs }: NodeRunSummary, world: ProgramWorld): RunView {
  const reigns = spansOf(world)
    .filter(({ kind }) => kind === "leader")
    .toSorted((a, b) => a.fromUs - b.fromUs);
  const edges = [...new Set([0, ...reigns.flatMap(({ fromUs, toUs }) => [fromUs, toUs])])].toSorted(
    (a, b) => a - b,
  );
  const bands = edges.map((fromUs, at) => {
    const reign = reigns.findLast((one) => one.fromUs <= fromUs && fromUs < one.toUs);
    return {
      fromUs,
      toUs: edges[at + 1] ?? null,
      term: reign?.term ?? 0,
      leader: reign?.lane ?? null,
    };
  });
  const marks = [
    ...reigns.map(({ fromUs, lane }) => runMark(fromUs, "plain", [lane], "elected")),
    ...actions.flatMap((action) =>
      action.isFault ? runMark(action.atUs, "bad", [], action.text) : [],
    ),
    runMark(endUs, "bad", [], "failure"),
  ];
  return { bands, marks: marks.toSorted((a, b) => a.atUs - b.atUs) };
}
