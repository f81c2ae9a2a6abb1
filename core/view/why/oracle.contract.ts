import type { Action, Flight, Run, World, WorldEvent } from "../../sim/index.ts";
import { ErrorCode } from "../../wire/index.ts";
import type { ExplainedFact, Explanation, ExplanationStep } from "../model/why.ts";
import { withRoleLoop } from "../../world/worldEvent.ts";
import { plainText } from "../narration/richText.ts";

/** A point on the line of a node or client. */
type Point = Pick<ExplanationStep, "lane" | "atUs">;

/** The longest time from the end of a fault to its effect: a request timeout, and a retry. */
const AFTERMATH_US = 4_000_000;

/** The bookkeeping of the Ready loop, which every heartbeat causes. */
const isBookkeeping = ({ event }: WorldEvent): boolean => /^(ready|write)[A-Z]/.test(event.kind);

/** Judges explanations by a run's raw events and messages. It reads no `CauseLog`. */
export class Oracle {
  readonly #run: Run;
  readonly #events: readonly WorldEvent[];
  /** The delivered messages that changed something, newest first. */
  readonly #effective: readonly Flight[];
  readonly #world: World;
  readonly #flights: readonly Flight[];

  constructor(world: World, events: readonly WorldEvent[], flights: readonly Flight[]) {
    this.#world = world;
    this.#run = world.run;
    this.#flights = flights;
    this.#events = events.map(withRoleLoop);
    const eventful = new Set(
      events.filter((one) => !isBookkeeping(one)).map(({ node, atUs }) => `n${node} ${atUs}`),
    );
    // With heartbeats and idle fetches, nearly every earlier event would lie on a path.
    this.#effective = flights
      .filter(({ lostAtUs, heldAtUs }) => lostAtUs === null && heldAtUs === null)
      .filter((one) => !isRoutine(one) || eventful.has(`${one.to.name} ${this.#handledAtUs(one)}`))
      .sort((one, other) => other.arrivesAtUs - one.arrivesAtUs);
  }

  /** Whether a chain of messages that had an effect leads from one point to the other. */
  leadsTo(from: Point, to: Point): boolean {
    const latest = new Map([[to.lane, to.atUs]]);
    for (const flight of this.#effective) {
      if (flight.arrivesAtUs > (latest.get(flight.to.name) ?? -1)) continue;
      latest.set(flight.from.name, Math.max(latest.get(flight.from.name) ?? -1, flight.sentAtUs));
    }
    return from.atUs <= (latest.get(from.lane) ?? -1);
  }

  /** Whether the run has the event or the arrival that a step claims. */
  has({ eventId, source, lane, atUs }: ExplanationStep): boolean {
    if (source === "message") {
      return this.#effective.some((one) => one.to.name === lane && this.#handledAtUs(one) === atUs);
    }
    const { event, node, atUs: eventUs } = this.#events[eventId - 1]!;
    const kind = event.kind === "actionTaken" ? event.action.kind : event.kind;
    return kind === source && eventUs === atUs && (node === 0 || `n${node}` === lane);
  }

  /** Whether a step removes a leader or a replica, which prevents events instead of causing them. */
  isDeposition({ eventId, source }: ExplanationStep): boolean {
    const { event } = this.#events[eventId - 1] ?? {};
    if (source !== event?.kind) return false;
    if (event.kind === "roleChanged") return event.from === "leader";
    const indexes =
      event.kind === "committed"
        ? [event.from + 1, event.to]
        : event.kind === "commandApplied"
          ? [event.index, event.index]
          : [];
    return this.#events.some(
      ({ event: one }) =>
        one.kind === "commandApplied" &&
        one.index >= indexes[0]! &&
        one.index <= indexes[1]! &&
        (one.command.kind === "updateIsr" || one.command.kind === "setPartitionLeader"),
    );
  }

  /** Whether an answer is about a request that timed out at its broker. */
  isTimeout({ question }: Explanation): boolean {
    const request = this.#world.history.requests.find(({ id }) => `request:${id}` === question.ref);
    return (
      request?.outcome.kind === "answered" &&
      request.outcome.errorCode === ErrorCode.REQUEST_TIMED_OUT
    );
  }

  /** When the node of a step last stopped being a follower, if that step is a round of its campaigns since. */
  campaignStartUs({ eventId, source }: ExplanationStep): number | null {
    const { node, event } = this.#events[eventId - 1] ?? {};
    if (source !== event?.kind || event.kind !== "roleChanged" || event.to === "follower")
      return null;
    return this.#events.findLast(
      (one, at) =>
        at < eventId &&
        one.node === node &&
        one.event.kind === "roleChanged" &&
        one.event.group === event.group &&
        one.event.from === "follower",
    )!.atUs;
  }

  /**
   * Whether a fault was in force shortly before one of these times, and had by then stopped one of these nodes
   * or disturbed a message between two of them.
   */
  hasBlocked(
    step: ExplanationStep,
    lanes: readonly string[],
    effectsUs: readonly number[],
  ): boolean {
    const action = this.#actionOf(step);
    if (action === null) return lanes.includes(step.lane);
    const undoneUs =
      this.#run.actions.find((one) => one.atUs > action.atUs && undoes(one, action))?.atUs ??
      Infinity;
    // A crash ends a leadership and its requests for good, and a forced election lasts until it is won.
    const isLasting = action.kind === "kill" || action.kind === "timeOut";
    if (!effectsUs.some((atUs) => isLasting || atUs - AFTERMATH_US < undoneUs)) return false;
    if (action.kind !== "cut" && action.kind !== "setLink")
      return "node" in action && `n${action.node}` === step.lane;
    const crosses = (from: number, to: number): boolean =>
      action.kind === "cut"
        ? action.nodes.includes(from) !== action.nodes.includes(to)
        : [action.from, action.to].every((end) => end === from || end === to);
    const untilUs = Math.max(...effectsUs);
    // An idle link has no message to show for a cut that is still in force.
    if (
      undoneUs > untilUs &&
      (action.kind === "cut" || action.isCut) &&
      untilUs - action.atUs < AFTERMATH_US
    )
      return true;
    return this.#flights.some(({ from, to, sentAtUs, arrivesAtUs, lostAtUs }) => {
      const isDisturbed =
        lostAtUs !== null || arrivesAtUs - sentAtUs > this.#run.options.latencyMaxUs;
      const isDuring = arrivesAtUs > action.atUs && sentAtUs < Math.min(undoneUs, untilUs);
      return (
        isDisturbed &&
        isDuring &&
        from.kind === "node" &&
        to.kind === "node" &&
        crosses(from.id, to.id)
      );
    });
  }

  #actionOf({ eventId }: ExplanationStep): Action | null {
    const { event } = this.#events[eventId - 1]!;
    return event.kind === "actionTaken"
      ? this.#run.actions.find((one) => one === event.action)!
      : null;
  }

  /** A paused node handles a message when it resumes. */
  #handledAtUs({ to, arrivesAtUs }: Flight): number {
    const own = this.#run.actions.filter((one) => "node" in one && `n${one.node}` === to.name);
    const last = own.findLast(
      ({ kind, atUs }) => atUs < arrivesAtUs && /^(pause|resume|restart)$/.test(kind),
    );
    if (last?.kind !== "pause") return arrivesAtUs;
    return (
      own.find(({ kind, atUs }) => kind === "resume" && atUs >= arrivesAtUs)?.atUs ?? arrivesAtUs
    );
  }
}

function undoes(later: Action, fault: Action): boolean {
  if (fault.kind === "cut") return later.kind === "heal";
  if (fault.kind === "setLink") {
    return (
      later.kind === "setLink" &&
      later.from === fault.from &&
      later.to === fault.to &&
      (later.bothWays || !fault.bothWays)
    );
  }
  if (!("node" in later) || !("node" in fault) || later.node !== fault.node) return false;
  if (fault.kind === "diskFault") return later.kind === "diskFault" && later.fault === fault.fault;
  if (fault.kind === "holdStage") return later.kind === "holdStage" && later.stage === fault.stage;
  return later.kind === (fault.kind === "pause" ? "resume" : fault.kind);
}

function isRoutine({ payload }: Flight): boolean {
  if (payload.kind === "raft") return payload.message.type.startsWith("MsgHeartbeat");
  if (payload.kind === "response") return true;
  if (payload.kind !== "request") return false;
  const { request } = payload;
  return (
    request.api !== "fetch" || request.partitions.every(({ fetchOffset }) => fetchOffset === 0)
  );
}

/** These facts are the absence of an event, so their steps show how far something had come. */
const ABSENCES: ReadonlySet<ExplainedFact> = new Set([
  "noLeader",
  "candidate",
  "uncommitted",
  "waiting",
  "unanswered",
  "unacknowledged",
]);

/** Returns the problems of an answer. */
export function* judge(answer: Explanation, oracle: Oracle): Generator<string> {
  const { steps, fact, question, messages, lanes, spans } = answer;
  const texts = [answer.answer, ...steps.flatMap(({ what, why }) => [what, why])].map(plainText);
  if (steps.length > 7) yield "too many steps";
  if (texts.some((text) => /undefined|NaN|null|\bn0\b| \.|\.\.| {2}/.test(text)))
    yield "garbled text";
  if ([...steps, ...spans].some(({ lane }) => !lanes.includes(lane))) yield "a missing lane";
  if (messages.some(({ endedAtUs }) => endedAtUs > question.atUs))
    yield "a message from the future";
  const events = steps.filter(({ kind }) => kind !== "fault");
  const outcome = events.find(({ source }) => source === "partitionLeaderChanged") ?? events.at(-1);
  const hasNoOutcome = ABSENCES.has(fact) || fact === "lost" || oracle.isTimeout(answer);
  for (const [at, step] of steps.entries()) {
    const name = `step ${at + 1}`;
    if (step.atUs > (steps[at + 1] ?? question).atUs) yield `${name} is out of order`;
    if (!oracle.has(step)) yield `${name} did not happen`;
    if (step.kind === "fault") {
      const effectsUs = [
        // A node repeats its campaign until there is a leader, so the fault behind the first one caused them all.
        ...events
          .flatMap((one) => [one.atUs, oracle.campaignStartUs(one) ?? one.atUs])
          .filter((atUs) => atUs >= step.atUs),
        // A fault after the election keeps a deposed leader from learning of its successor.
        ...(hasNoOutcome || events.length === 0 || (fact === "leader" && step.atUs > outcome!.atUs)
          ? [question.atUs]
          : []),
      ];
      if (!oracle.hasBlocked(step, lanes, effectsUs)) yield `${name} blocked nothing`;
    } else if (!oracle.leadsTo(step, outcome!)) {
      // Without an outcome, the steps are the request or entry itself and its effects so far. The same holds for a failed campaign.
      const isOwn =
        (hasNoOutcome || step.source === "voteRefused") &&
        events.some((one) => ORIGINS.has(one.source) && oracle.leadsTo(one, step));
      const mayPrevent = hasNoOutcome || step.source === "roleChanged";
      const prevents =
        mayPrevent && events.some((one) => oracle.isDeposition(one) && oracle.leadsTo(step, one));
      if (!isOwn && !prevents) yield `${name} is not on a causal path`;
    }
  }
}

const ORIGINS: ReadonlySet<string> = new Set([
  "requestSent",
  "recordsAppended",
  "partitionEntryReached",
  "entryProposed",
  "roleChanged",
  "recovered",
]);
