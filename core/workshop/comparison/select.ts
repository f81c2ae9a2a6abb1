import { groupBy } from "../../base/maps.ts";
import { factsOf } from "./facts.ts";
import { focusedChange } from "./focus.ts";
import type { Focus } from "./focus.ts";
import { CLIENT, hasChanged, isEarly } from "./history.ts";
import type { History, Message, Moment } from "./history.ts";
import { hasWon, isAlive, isUnsynced, logChange } from "./member.ts";
import type { LogChange } from "./member.ts";

/** One run, with the moments at which it differs from the other run and at which it fails. */
export interface Side {
  readonly history: History;
  readonly call: Moment | null;
  readonly violation: Moment | null;
  readonly rowOf: (moment: Pick<Moment, "frame">) => number;
}

/** The part of a history that is drawn. */
export interface Selection {
  readonly moments: Set<Moment>;
  readonly messages: Set<Message>;
  /** The moments from which a lane is hatched until its next fsync. */
  readonly unsynced: Set<Moment>;
}

/** 0 keeps little more than the violation's causes, and 2 also shows how each row's state came about. */
export type Detail = 0 | 1 | 2;

/** Selects from both runs. They get the same selection before `forkFrame`, where they are identical. */
export function select(
  sides: readonly [edited: Side, reference: Side],
  focus: Focus,
  forkFrame: number,
  detail: Detail,
): readonly [edited: Selection, reference: Selection] {
  const edited = new Selector(sides[0], focus, detail, null);
  const reference = new Selector(sides[1], focus, detail, sides[0].violation?.cause ?? null);
  const diskNodes = nodesWhereSyncMatters(edited);
  for (const selector of [edited, reference]) selector.addFsyncs(diskNodes, forkFrame);
  edited.adopt(reference, forkFrame);
  reference.adopt(edited, forkFrame);
  return [edited, reference];
}

/** The nodes that lost unsynced state, or that sent a drawn message before it was on disk. */
function nodesWhereSyncMatters({ moments, messages }: Selection): ReadonlySet<number> {
  const crashes = [...moments].filter(isUnsyncedCrash);
  const senders = [...messages].filter(isEarly).map(({ sender }) => sender);
  return new Set([...crashes, ...senders].map(({ node }) => node));
}

const isUnsyncedCrash = ({ before, after }: Moment): boolean =>
  isUnsynced(before) && !isAlive(after);

class Selector implements Selection {
  readonly moments = new Set<Moment>();
  readonly messages = new Set<Message>();
  readonly unsynced = new Set<Moment>();
  readonly #side: Side;
  readonly #focus: Focus;
  readonly #detail: Detail;

  /** `decider` is the message that led to the violation in the other run. */
  constructor(side: Side, focus: Focus, detail: Detail, decider: Message | null) {
    this.#side = side;
    this.#focus = focus;
    this.#detail = detail;
    this.#addCauses();
    if (decider?.view.kind === "vote" && decider.view.answer) this.#addCounterpart(decider);
    this.#addFaults();
    if (focus.isAboutTransactions) this.#addProducerRequests();
    for (const [, moments] of groupBy(
      side.history.moments,
      (one) => `${side.rowOf(one)} ${one.node}`,
    )) {
      this.#addSummary(moments);
    }
    this.#addLosses();
    for (const message of this.messages) this.#anchor(message);
  }

  /** Works backwards from the violation, and forwards from the call that differs. */
  #addCauses(): void {
    const { call, violation, history } = this.#side;
    if (violation !== null) {
      this.#explain(violation, this.#detail === 0 ? 1 : 2);
      if (violation.cause === null && violation.after.condition === "stopped")
        this.#addUnsavedInputs(violation);
      for (const message of violation.sent) {
        if (isEarly(message) || (message.to === CLIENT && !message.isRoutine)) this.#draw(message);
      }
      // The other nodes in the verdict became part of it when they won, or committed the entry.
      for (const node of this.#focus.nodes.filter((other) => other !== violation.node)) {
        const witness = history.moments.findLast(
          (moment) =>
            moment.node === node &&
            (this.#focus.isAboutVotes ? hasWon(moment) : this.#commitsFocus(moment)),
        );
        if (witness) this.#explain(witness, this.#focus.isAboutVotes ? 2 : this.#detail >> 1);
      }
    }
    if (call === null) return;
    this.#explain(call, 1);
    const effects = history.messages.filter(
      ({ origin, isRoutine }) => origin === call && !isRoutine,
    );
    for (const message of effects.slice(0, 2)) this.#draw(message);
  }

  /** A node that stops when its write completes does so because of what it handled while it waited. */
  #addUnsavedInputs({ node, frame }: Moment): void {
    const earlier = this.#side.history.moments.filter(
      (one) => one.node === node && one.frame < frame,
    );
    const waiting = earlier.slice(earlier.findLastIndex(({ after }) => !isUnsynced(after)) + 1);
    const inputs = waiting.filter(({ cause }) => cause?.isRoutine === false);
    for (const moment of inputs.slice(-2)) this.#explain(moment, 1);
  }

  /** Shows how the same voter responded in this run. */
  #addCounterpart({ sender, to }: Message): void {
    const response = this.#side.history.messages.findLast(
      (one) =>
        one.sender.node === sender.node &&
        one.to === to &&
        (one.view.kind === "vote" || one.view.kind === "preVote") &&
        one.view.answer,
    );
    if (response === undefined) return;
    this.#draw(response);
    this.#explain(response.origin, 1);
  }

  /** Keeps a moment, and the last `depth` messages that led to it. */
  #explain(moment: Moment, depth: number): void {
    this.moments.add(moment);
    const { cause } = moment;
    if (depth === 0 || cause === null) return;
    this.messages.add(cause);
    if (depth > 1 && !cause.isRoutine) this.#explain(cause.origin, depth - 1);
  }

  #draw(message: Message): void {
    this.messages.add(message);
    if (message.arrival !== null) this.moments.add(message.arrival);
  }

  /** The messages that an action targeted, and the last snapshot. */
  #addFaults(): void {
    const { messages } = this.#side.history;
    const snapshot = messages.findLast(({ view, arrival }) => view.kind === "snapshot" && arrival);
    for (const message of messages) {
      if (message.faultStep !== null || message === snapshot) this.#draw(message);
    }
  }

  /** A broker acts on these only after a write or a verification, so no change has them as its direct cause. */
  #addProducerRequests(): void {
    const requests = this.#side.history.messages.filter(
      ({ sender, isRoutine }) => sender.node === CLIENT && !isRoutine,
    );
    for (const message of requests.slice(-4)) this.#draw(message);
  }

  /** Summarizes one node in one row by its crashes, its tagged facts and the end of its last few terms. */
  #addSummary(moments: readonly Moment[]): void {
    const { subject } = this.#focus;
    const limit = this.#detail + 2;
    const switches = moments.filter(({ before, after }) => before.condition !== after.condition);
    for (const moment of switches.slice(-limit)) this.moments.add(moment);
    const tagged = moments.filter((one) => factsOf(one, subject).some(({ tag }) => tag));
    for (const moment of tagged.slice(-2)) this.#keep(moment);
    const changes = moments.filter((one) => hasChanged(one) && isAlive(one.before));
    const terms = [...groupBy(changes, ({ after }) => after.term).values()];
    const led = terms.filter((term) => term.some((one) => hasWon(one) || this.#movesFocus(one)));
    for (const term of new Set([...led.slice(-limit), ...terms.slice(-1)])) this.#addTerm(term);
  }

  /** Keeps the last change of each kind that a node made in one term. */
  #addTerm(changes: readonly Moment[]): void {
    const isLeader = ({ after }: Moment): boolean => after.role === "leader";
    const last = (kind: keyof LogChange, among = changes): Moment | undefined =>
      among.findLast(
        ({ before, after }) => focusedChange(before, after, this.#focus)[kind].length > 0,
      );
    const role = changes.findLast(
      ({ before, after }) =>
        before.role !== after.role || before.term !== after.term || before.vote !== after.vote,
    );
    // A follower's new term is drawn with its first entries, which saves a level.
    const firstEntries = changes.find(
      ({ frame, before, after }) =>
        role?.after.role === "follower" &&
        frame >= role.frame &&
        logChange(before, after).added.length > 0,
    );
    const commit = last("committed", changes.filter(isLeader));
    const kept = [
      (firstEntries && (last("added") ?? firstEntries)) ?? role,
      changes.find(hasWon),
      changes.findLast((one) => this.#movesFocus(one)),
      last("removed"),
      last("added"),
      commit,
    ];
    for (const moment of kept) if (moment !== undefined) this.#keep(moment);
    const isAfterCall = commit !== undefined && commit.frame > (this.#side.call?.frame ?? Infinity);
    if (isAfterCall && this.#detail === 2) this.#explain(commit, 1);
  }

  /** Keeps a moment, with the message that caused it unless that is a mere response. */
  #keep(moment: Moment): void {
    const { cause } = moment;
    const isRelevant =
      cause !== null &&
      !cause.isRoutine &&
      (!cause.view.answer || cause.flight.payload.kind !== "raft");
    const isWanted =
      this.#detail > 0 ||
      this.#focus.isAboutTransactions ||
      this.#movesFocus(moment) ||
      moment.node === CLIENT;
    this.#explain(moment, isRelevant && isWanted ? 1 : 0);
  }

  #movesFocus({ before, after }: Moment): boolean {
    const { added, removed } = logChange(before, after);
    return [...added, ...removed].includes(this.#focus.position ?? -1);
  }

  #commitsFocus({ before, after }: Moment): boolean {
    return logChange(before, after).committed.includes(this.#focus.position ?? -1);
  }

  /** Shows why a node was left out, by the first message that it missed from each sender in a row. */
  #addLosses(): void {
    if (this.#detail === 0) return;
    const { history, rowOf } = this.#side;
    const lost = history.messages.filter(
      ({ lossFrame, isRoutine, origin, view }) =>
        lossFrame !== null && !isRoutine && !view.answer && this.moments.has(origin),
    );
    const key = ({ origin, to }: Message): string =>
      `${rowOf(origin)} ${origin.node} ${Math.sign(to - origin.node)}`;
    for (const [first] of groupBy(lost, key).values()) this.messages.add(first);
  }

  /** An arrow starts at its sender's latest mark, which must be in the same row and term. */
  #anchor({ sender, origin }: Message): void {
    const { rowOf } = this.#side;
    const start = rowOf(origin) === rowOf(sender) || this.moments.has(origin) ? origin : sender;
    const isAnchor = (moment: Moment): boolean =>
      moment.node === sender.node &&
      moment.frame <= sender.frame &&
      moment.frame >= start.frame &&
      rowOf(moment) === rowOf(sender);
    const isRecent = rowOf(sender) - rowOf(start) <= 1;
    if (![...this.moments].some(isAnchor)) this.moments.add(isRecent ? start : sender);
  }

  /** Shows how long the kept changes of these nodes took to reach the disk. */
  addFsyncs(nodes: ReadonlySet<number>, forkFrame: number): void {
    const { moments } = this.#side.history;
    const starts = [...this.moments].filter((one) => nodes.has(one.node) && isUnsynced(one.after));
    for (const start of starts) {
      const end = moments.find(
        ({ node, frame, after }) =>
          node === start.node && frame > start.frame && !isUnsynced(after),
      );
      const sentEarly = [...this.messages].some((one) => one.origin === start && isEarly(one));
      const isNeeded = end === undefined || isUnsyncedCrash(end) || sentEarly;
      const isContrast =
        start === this.#side.call || (this.#detail === 2 && start.frame >= forkFrame);
      if (!isNeeded && !isContrast) continue;
      this.unsynced.add(start);
      if (end !== undefined) this.moments.add(end);
    }
  }

  /** Adds the other run's selection from before the fork. */
  adopt(other: Selector, forkFrame: number): void {
    const own = this.#side.history;
    const theirs = other.#side.history;
    for (const [at, moment] of theirs.moments.entries()) {
      const twin = own.moments[at];
      if (moment.frame >= forkFrame || twin === undefined) break;
      if (other.moments.has(moment)) this.moments.add(twin);
    }
    for (const [at, message] of theirs.messages.entries()) {
      const twin = own.messages[at];
      const isShared = (message.arrival?.frame ?? message.lossFrame ?? Infinity) < forkFrame;
      const isSame = twin !== undefined && twin.arrival?.frame === message.arrival?.frame;
      if (isShared && isSame && other.messages.has(message)) this.messages.add(twin);
    }
  }
}
