import { nodeName } from "../../base/format.ts";
import { range } from "../../base/numbers.ts";
import { ASSIGNMENTS_VALID, LOGS_BOUNDED, WRITES_ACKNOWLEDGED } from "../../invariants/rules.ts";
import type { Verdict } from "../../explore/verdict.ts";
import type { DifferenceContext, LogExcerpt } from "./comparison.ts";
import { byImportance, factText, factsOf, negationOf, rangeText, termWord } from "./facts.ts";
import type { Fact } from "./facts.ts";
import type { Focus } from "./focus.ts";
import { CLIENT } from "./history.ts";
import type { History, Moment } from "./history.ts";
import { cellAt, hasWon, isAlive, isUnsynced, lastOf, transactionAt } from "./member.ts";
import type { Member, Subject } from "./member.ts";
import type { Side } from "./select.ts";

type Contrast = readonly [edited: string, reference: string];

/** The headers of both ladders: what went wrong, and how the same thing stands on the reference. */
export function outcomesOf(
  edited: Side,
  reference: Side,
  verdict: Verdict,
  focus: Focus,
): Contrast {
  const [own, other] =
    verdict.kind === "exception"
      ? ["stops with an error", "no error"]
      : contrastOf(edited, reference, verdict, focus);
  const { failure } = reference.history.playback;
  return [own, failure === null ? other : `also fails: ${failure}`];
}

/** Picks the first description that tells the two runs apart. */
function contrastOf(edited: Side, reference: Side, verdict: Verdict, focus: Focus): Contrast {
  const { subject, position, nodes } = focus;
  const { violation } = edited;
  const both = (describe: (history: History) => string): Contrast | null => {
    const [own, other] = [describe(edited.history), describe(reference.history)];
    return own === other || own === "" || other === "" ? null : [own, other];
  };
  const mainFact = (moment: Moment | null): Fact | undefined =>
    (moment ? factsOf(moment, subject) : [])
      .filter(({ kind }) => kind !== "routine")
      .toSorted(byImportance)[0];
  const factContrast = (fact: Fact | undefined): Contrast | null => {
    const other = fact && counterpart(fact, edited, reference, subject);
    return other ? [factText(fact, subject), other] : null;
  };
  const fact = mainFact(violation);
  const isCommitted = ({ final }: History): boolean =>
    position !== null && final.some(({ committed }) => committed >= position);
  if (fact?.kind === "win" && focus.isAboutVotes) {
    const leaders = both((history) => leadersOf(history, violation!.after.term));
    if (leaders !== null) return leaders;
  }
  if (
    fact?.kind === "win" &&
    !factContrast(fact) &&
    isCommitted(edited.history) &&
    !isCommitted(reference.history)
  ) {
    return [factText(fact, subject), `${rangeText([position!], subject)} is not committed`];
  }
  return (
    both(({ final }) => visibility(final, verdict, focus)) ??
    factContrast(fact) ??
    both((history) => tallyOf(history, verdict, subject)) ??
    nodes.map((node) => both(({ final }) => holding(final, node, focus))).findLast(Boolean) ??
    (verdict.kind === "liveness"
      ? both(({ final }) => standing(final, subject))
      : factContrast(mainFact(edited.call))) ?? ["violation", "no violation"]
  );
}

/** How the reference differs from the fact that failed; null if it does the same at the same time. */
function counterpart(fact: Fact, edited: Side, { history }: Side, subject: Subject): string | null {
  const name = nodeName(fact.node);
  const member = history.final[fact.node - 1];
  if (member?.condition === "stopped") return `${name} stops`;
  if (fact.kind === "stop") return member && isAlive(member) ? `${name} keeps running` : null;
  const text = factText(fact, subject);
  const twin = twinOf(fact, history, subject);
  if (twin === undefined) return negationOf(fact, subject);
  const other = factText(twin.fact, subject);
  if (other !== text) return other;
  const failedAtUs = edited.history.playback.frames.at(-1)!.atUs;
  return history.playback.frames[twin.frame]!.atUs > failedAtUs ? `${text} later` : null;
}

/** The last time that the node did the same in this run, to at least some of the same entries. */
function twinOf(
  { node, verb, rest, range }: Fact,
  { moments }: History,
  subject: Subject,
): { fact: Fact; frame: number } | undefined {
  const overlaps = (other: readonly number[] = []): boolean =>
    range === undefined || (other[0]! <= range.at(-1)! && range[0]! <= other.at(-1)!);
  return moments
    .filter((moment) => moment.node === node)
    .flatMap((moment) => factsOf(moment, subject).map((fact) => ({ fact, frame: moment.frame })))
    .findLast(({ fact }) => fact.verb === verb && fact.rest === rest && overlaps(fact.range));
}

function leadersOf({ moments }: History, term: number): string {
  const winners = new Set(
    moments.filter((one) => hasWon(one) && one.after.term === term).map(({ node }) => node),
  );
  return `${["no leader", "one leader"][winners.size] ?? "two leaders"} in term ${term}`;
}

/** Describes a run by what the invariant counts or lists, if anything. */
function tallyOf({ moments, final }: History, { rule }: Verdict, subject: Subject): string {
  const count = (kind: Fact["kind"], noun: string): string => {
    const { length } = moments
      .flatMap((one) => factsOf(one, subject))
      .filter((fact) => fact.kind === kind);
    return `${length || "no"} ${noun}${length === 1 ? "" : "s"}`;
  };
  if (rule === LOGS_BOUNDED.name) return count("snapshot", "snapshot");
  if (rule === WRITES_ACKNOWLEDGED.name) return count("acknowledge", "ack");
  const leader = final.find((member) => member.role === "leader" && isAlive(member));
  const isAboutIsr = rule === ASSIGNMENTS_VALID.name && subject !== null;
  return isAboutIsr && leader ? `ISR ${leader.members.map(nodeName).join(", ")}` : "";
}

/** A node's entry or record at the position that the verdict names. */
function holding(
  final: readonly Member[],
  node: number,
  { subject, position, isAboutDisk }: Focus,
): string {
  const member = final[node - 1];
  if (member === undefined || position === null) return "";
  const { state, term } = cellAt(member, position);
  const what = rangeText([position], subject);
  if (state === "missing") return `${nodeName(node)} lacks ${what}`;
  if (state === "compacted") return `${nodeName(node)} has compacted ${what}`;
  if (isAboutDisk)
    return `${nodeName(node)} has ${what} ${position > member.synced ? "only in memory" : "on disk"}`;
  return `${nodeName(node)} has ${what} of ${termWord(subject)} ${term}`;
}

function newestLeader(final: readonly Member[]): Member | undefined {
  const leaders = final.filter((member) => member.role === "leader" && isAlive(member));
  return leaders.toSorted((a, b) => b.term - a.term)[0];
}

/** The fate of the transaction that the verdict names, or how far read_committed consumers get. */
function visibility(
  final: readonly Member[],
  { kind }: Verdict,
  { isAboutTransactions, position }: Focus,
): string {
  const leader = newestLeader(final);
  if (!isAboutTransactions || leader === undefined || position === null) return "";
  if (kind === "liveness") return `LSO ${leader.stableEnd}, high watermark ${leader.committed + 1}`;
  const part = transactionAt(leader, position);
  return part === null ? "" : `offset ${position}: ${part}`;
}

function standing(final: readonly Member[], subject: Subject): string {
  const leader = newestLeader(final);
  if (leader === undefined) return "no leader";
  const name = nodeName(final.indexOf(leader) + 1);
  return subject === null
    ? `${name} leads, commit index ${leader.committed}`
    : `${name} leads, high watermark ${leader.committed + 1}`;
}

const EXCERPT_LENGTH = 5;

export function contextOf(
  edited: Side,
  reference: Side,
  subject: Subject,
): DifferenceContext | null {
  const { call } = edited;
  if (call === null) return null;
  const [own, other] = [aftermath(edited, subject), aftermath(reference, subject)];
  const firstOnlyIn = (facts: readonly Fact[], others: readonly Fact[]): Fact | undefined =>
    facts.find((fact) => !others.some((one) => factText(one, subject) === factText(fact, subject)));
  const [ours, theirs] = [firstOnlyIn(own, other), firstOnlyIn(other, own)];
  const describe = (
    done: Fact | undefined,
    omitted: Fact | undefined,
    { history }: Side,
  ): string => {
    if (done !== undefined || omitted === undefined) return done ? factText(done, subject) : "";
    const isPutOff = (twinOf(omitted, history, subject)?.frame ?? 0) > call.frame;
    return `${negationOf(omitted, subject)}${isPutOff ? " yet" : ""}`;
  };
  const isWaiting = reference.call !== null && isUnsynced(reference.call.after);
  const waits = isWaiting && own.some(({ kind }) => kind === "early" || kind === "earlyRequest");
  return {
    step: edited.history.playback.frames[call.frame]!.step,
    logs: excerptsOf(call, subject),
    edited: describe(ours, theirs, edited),
    reference: waits ? `${nodeName(call.node)} waits for fsync` : describe(theirs, ours, reference),
  };
}

/** The caller's changes in the step of the call and until its next input, most important first. */
function aftermath({ call, history }: Side, subject: Subject): readonly Fact[] {
  if (call === null) return [];
  const later = history.moments.filter(
    ({ node, frame }) => node === call.node && frame > call.frame,
  );
  const end = later.findIndex(({ cause, action }) => cause !== null || action !== null);
  const moments = [call, ...later.slice(0, end < 0 ? later.length : end)];
  return moments.flatMap((moment) => factsOf(moment, subject)).toSorted(byImportance);
}

function excerptsOf(call: Moment, subject: Subject): readonly LogExcerpt[] {
  const sender = call.cause?.sender;
  const parties = [
    ...(sender && sender.node !== CLIENT ? [{ node: sender.node, member: sender.after }] : []),
    { node: call.node, member: call.before },
  ];
  const last = Math.max(...parties.map(({ member }) => lastOf(member)));
  const shown = range(Math.max(subject === null ? 1 : 0, last - EXCERPT_LENGTH + 1), last);
  return parties.map(({ node, member }) => ({
    node: nodeName(node),
    role: roleText(member),
    cells: shown.map((position) => cellAt(member, position)),
  }));
}

export function roleText(member: Member): string {
  if (!isAlive(member)) return member.condition;
  if (member.role === "preCandidate") return "pre-candidate";
  return member.role === "outOfIsr" ? "not in the ISR" : (member.role ?? "no replica");
}
