import { formatSeconds, isEqual, nodeName } from "@chronik/core/base";
import type { Flight } from "@chronik/core/sim";
import { describeNodeAction, entryAt, snapshotIndex } from "@chronik/core/sim/program";
import type {
  NodeRun,
  NodeStep,
  NodeVerdict,
  ProgramAction,
  ProgramWorld,
} from "@chronik/core/sim/program";
import type {
  Explanation,
  ExplanationMessage,
  ExplanationSpan,
  ExplanationStep,
  RichText,
} from "@chronik/core/view";
import { crashesOf } from "./projectNodes.ts";
import { becameLeader, effectText, hasVoted, inputText, isStart, messageFacts } from "./wording.ts";

const ROWS_MAX = 7;
const FAULTS_MAX = 2;
const MESSAGES_PER_STEP_MAX = 4;

/** Picks the steps and faults that bear most on the violation. `world` has reached it. */
export function explainFailure({ run, verdict }: NodeRun, world: ProgramWorld): Explanation {
  const ranked = rankedSteps(verdict, world);
  const faults = run.actions
    .filter((action) => action.atUs <= verdict.atUs && isFault(action))
    .slice(-FAULTS_MAX);
  const culprit = culpritOf(verdict, world);
  const chosen = ranked
    .slice(0, ROWS_MAX - faults.length - (culprit === undefined ? 1 : 0))
    .toSorted((a, b) => a.exchange.in.step - b.exchange.in.step);
  const { misfit } = world.history;
  const lastLane =
    misfit === null ? nodeName(verdict.nodes?.[0] ?? 1) : `c${misfit.operation.client}`;
  const earlier = chosen.filter((step) => step !== culprit);
  // A node can take a step, crash and restart at one time, in that order.
  const steps = [
    ...earlier.filter((step) => !isStart(step)).map((step) => stepRow(step, verdict)),
    ...faults.map((fault) =>
      row(fault.atUs, laneOf(fault, world), "fault", `${describeNodeAction(fault, world)}.`, ""),
    ),
    ...earlier.filter(isStart).map((step) => stepRow(step, verdict)),
  ].toSorted((a, b) => a.atUs - b.atUs);
  const last =
    culprit === undefined
      ? row(verdict.atUs, lastLane, "event", verdict.text, "")
      : stepRow(culprit, verdict);
  steps.push({ ...last, atUs: verdict.atUs, tone: "bad" });
  // A request and its response connect two steps, even if the step between them is left out.
  const causes = new Set(chosen.map(({ cause }) => cause));
  const requests = new Set(
    world.journal
      .filter(({ sent }) => sent.some((one) => causes.has(one)))
      .map(({ cause }) => cause),
  );
  const flights = chosen.flatMap(({ cause, sent }) => [
    ...(cause === null ? [] : [cause]),
    ...sent
      .filter((one) => requests.has(one) || one.lostAtUs !== null || one.to.kind === "client")
      .slice(-MESSAGES_PER_STEP_MAX),
  ]);
  const messages = [...new Set(flights)].map((flight) => messageOf(flight, verdict.atUs));
  const lanes = [
    lastLane,
    ...messages.flatMap(({ from, to }) => [from, to]),
    ...world.processes.map(({ name }) => name),
  ];
  return {
    question: { ref: "violation", atUs: verdict.atUs },
    title: "Why did the run fail?",
    fact: "event",
    answer: plain(verdict.text),
    lanes: [...new Set(lanes)].toSorted(),
    steps,
    messages,
    spans: [
      ...spansOf(world).filter(({ toUs }) => toUs >= steps[0]!.atUs),
      ...chosen.flatMap(saveOf),
    ],
    eventCount: world.journal.length,
  };
}

/** The faults that no step shows. A restart, a forced timeout and a duplicate are the inputs of steps. */
const FAULTS: ReadonlySet<string> = new Set<ProgramAction["kind"]>([
  "kill",
  "killProcess",
  "powerCut",
  "pause",
  "cut",
  "dropMessage",
  "holdMessage",
  "delayMessage",
]);

export const isFault = (action: ProgramAction): boolean =>
  action.kind === "setLink"
    ? action.isCut || action.lossPercent + action.extraLatencyUs > 0
    : FAULTS.has(action.kind);

/** The step that violated the invariant; undefined if a client or a deadline revealed the violation. */
function culpritOf(
  { kind, atUs, nodes }: NodeVerdict,
  { journal, history }: ProgramWorld,
): NodeStep | undefined {
  if (kind === "exception") return journal.at(-1);
  if (kind === "liveness" || history.misfit !== null) return undefined;
  return journal.findLast(
    ({ node, doneAtUs }) => doneAtUs === atUs && (nodes?.includes(node) ?? true),
  );
}

/** Steps in the causal past of the verdict's nodes, from the most telling to the least. */
function rankedSteps(verdict: NodeVerdict, world: ProgramWorld): NodeStep[] {
  const { position, term, nodes, figure2Step } = verdict;
  // A stale result comes from a node that has not heard of the steps that matter.
  const past = causalPast(world.journal, world.history.misfit === null ? nodes : undefined);
  const culprit = culpritOf(verdict, world);
  const changesEntry = ({ before, state }: NodeStep): boolean =>
    position !== undefined &&
    position > snapshotIndex(state) &&
    !isEqual(entryAt(before, position), entryAt(state, position));
  const commitsEntry = ({ before, state }: NodeStep): boolean =>
    position !== undefined && (before.commit ?? 0) < position && (state.commit ?? 0) >= position;
  const ranked = [
    culprit,
    world.journal.find(({ exchange }) => exchange.in.step === figure2Step),
    ...responsesAbout(world),
    world.journal.find(commitsEntry),
    ...world.journal.filter((step) => step.state.role === "leader" && changesEntry(step)).slice(-2),
    ...past.filter((step) => step.state.term === term && becameLeader(step)),
    ...past
      .filter((step) => step.state.term === term && hasVoted(step))
      .slice(0, position === undefined ? ROWS_MAX : 1),
    ...past.filter(becameLeader).slice(0, 2),
    past.find((step) => isStart(step) && step.atUs > 0),
    ...past.filter(changesEntry),
    ...past.filter((step) => step.atUs > 0 && effectText(step) !== ""),
  ].filter((step) => step !== undefined);
  // A program without state, or one that does nothing, has only its last steps to show.
  return [...new Set(ranked.length > 1 ? ranked : [...ranked, ...past.slice(0, 3)])];
}

/** The steps of `nodes`, and all steps from which a chain of messages leads to them. Newest first. */
function causalPast(journal: readonly NodeStep[], nodes: NodeVerdict["nodes"]): NodeStep[] {
  const reached = new Set(nodes ?? journal.map(({ node }) => node));
  // A duplicate has the payload of its original.
  const received = new Set<unknown>();
  return journal.toReversed().filter(({ node, cause, sent }) => {
    if (sent.some(({ payload }) => received.has(payload))) reached.add(node);
    if (reached.has(node)) received.add(cause?.payload);
    return reached.has(node);
  });
}

/** The steps that sent the result that fits nowhere and the two before it for the same key, and the step that took its request. */
function responsesAbout({ history, journal }: ProgramWorld): (NodeStep | undefined)[] {
  const misfit = history.misfit?.operation;
  if (misfit === undefined) return [];
  const responses = history.operations
    .filter(
      ({ request, result }) =>
        request.key === misfit.request.key && result !== null && result.type !== "rejected",
    )
    .toSorted((a, b) => b.end - a.end)
    .slice(0, 3)
    .map(({ client, returnedAtUs }) =>
      journal.findLast(({ sent }) =>
        sent.some(
          ({ to, arrivesAtUs }) => to.name === `c${client}` && arrivesAtUs === returnedAtUs,
        ),
      ),
    );
  return [...responses, journal.findLast(({ cause }) => cause?.from.name === `c${misfit.client}`)];
}

function stepRow(step: NodeStep, verdict: NodeVerdict): ExplanationStep {
  const { cause, exchange } = step;
  const [name, effect] = [nodeName(step.node), effectText(step)];
  const breaksRule = exchange.in.step === verdict.figure2Step;
  const why = [
    effect === "" || isStart(step) ? "" : `Input: ${inputText(step)}.`,
    cause !== null && cause.movesFromUs > cause.sentAtUs
      ? `It was sent at ${formatSeconds(cause.sentAtUs)}.`
      : "",
  ];
  const kind = becameLeader(step)
    ? "elected"
    : cause === null && !isStart(step)
      ? "timeout"
      : "event";
  const what = `${name} ${effect || `handled ${inputText(step)}`}.`;
  return {
    ...row(
      step.atUs,
      name,
      kind,
      what,
      breaksRule ? "This step breaks the rule of Figure 2." : why.filter(Boolean).join(" "),
    ),
    tone: breaksRule ? "bad" : "plain",
  };
}

function row(
  atUs: number,
  lane: string,
  kind: ExplanationStep["kind"],
  what: string,
  why: string,
): ExplanationStep {
  const words = { what: plain(what), why: plain(why) };
  return { eventId: 0, source: kind, atUs, lane, kind, tone: "plain", question: null, ...words };
}

const plain = (text: string): RichText => [{ text, ref: null }];

function laneOf(fault: ProgramAction, { messages, processes }: ProgramWorld): string {
  const { node, nodes, from, message } = fault as {
    node?: number;
    nodes?: readonly number[];
    from?: number;
    message?: number;
  };
  const flight = messages.find(({ id }) => id === message);
  const end = [flight?.from, flight?.to].find((one) => one?.kind === "node");
  return processes[(end?.id ?? node ?? nodes?.[0] ?? from ?? 1) - 1]?.name ?? "n1";
}

function messageOf(flight: Flight, endUs: number): ExplanationMessage {
  const { id, from, to, sentAtUs, arrivesAtUs, lostAtUs, heldAtUs } = flight;
  const { kind, answer: isResponse, title, caption } = messageFacts(flight);
  const label = kind === "append" && caption !== "" ? `append ${caption}` : title;
  const isPending = heldAtUs !== null || arrivesAtUs > endUs;
  const fate = lostAtUs !== null ? "lost" : isPending ? "pending" : "arrived";
  const endedAtUs = lostAtUs ?? (isPending ? endUs : arrivesAtUs);
  return { id, kind, isResponse, from: from.name, to: to.name, sentAtUs, endedAtUs, fate, label };
}

function saveOf({ node, atUs: fromUs, doneAtUs: toUs }: NodeStep): ExplanationSpan[] {
  if (toUs === null || toUs === fromUs) return [];
  return [{ kind: "fsync", lane: nodeName(node), fromUs, toUs, term: null, label: "" }];
}

/** The periods in which each node was the leader or was down. */
export function spansOf(world: ProgramWorld): ExplanationSpan[] {
  return world.processes.flatMap(({ node, name: lane }) => {
    const steps = world.journal.filter((step) => step.node === node && step.doneAtUs !== null);
    const phaseOf = ({ doneAtUs, state }: NodeStep) => ({
      fromUs: doneAtUs!,
      kind: state.role,
      term: state.term ?? 0,
    });
    const phases = [
      ...steps.filter((step) => !isStart(step)).map(phaseOf),
      ...crashesOf(world, node).map(({ atUs }) => ({
        fromUs: atUs,
        kind: "down" as const,
        term: null,
      })),
      ...steps.filter(isStart).map(phaseOf),
    ]
      .filter(({ fromUs }) => fromUs <= world.nowUs)
      .toSorted((a, b) => a.fromUs - b.fromUs)
      .filter(
        ({ kind, term }, at, all) => kind !== all[at - 1]?.kind || term !== all[at - 1]?.term,
      );
    return phases.flatMap(({ kind, ...phase }, at) =>
      kind === "leader" || kind === "down"
        ? { ...phase, kind, lane, toUs: phases[at + 1]?.fromUs ?? world.nowUs, label: "" }
        : [],
    );
  });
}
