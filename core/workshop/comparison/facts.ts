import { capitalize } from "../../base/richText.ts";
import { nodeName, nodeNames } from "../../base/format.ts";
import { payloadName } from "../../machines/network/payloadName.ts";
import { errorName, isRetriable } from "../../wire/index.ts";
import type { Subject } from "./member.ts";
import { CLIENT, isEarly } from "./history.ts";
import type { Message, Moment } from "./history.ts";
import { isAlive, lastOf, logChange, markerAt, transactionAt } from "./member.ts";

/** Something that a node did, such as "n2 commits entries 4 to 5". */
export interface Fact {
  readonly kind: FactKind;
  readonly node: number;
  /** A verb whose third person ends in a plain "s". */
  readonly verb: string;
  /** The entries or offsets that follow the verb. */
  readonly range?: readonly number[];
  readonly rest: string;
  /** The entry or offset that `rest` ends with, if a later fact can refer to it as "it". */
  readonly position?: number;
  /** A label for the ladder, if the fact shows in neither the node's glyph nor its log. */
  readonly tag?: string;
  /** Set if the words refer to the node's own state, so that they cannot be shared with another node. */
  readonly isOwn?: boolean;
}

/** The kinds of facts, from the most to the least important. */
const KINDS = [
  "stop",
  "forget",
  "remove",
  "win",
  "early",
  "transaction",
  "read",
  "acknowledge",
  "commit",
  "disk",
  "snapshot",
  "install",
  "members",
  "recover",
  "append",
  "copy",
  "campaign",
  "earlyRequest",
  "stepDown",
  "vote",
  "controller",
  "routine",
] as const;

type FactKind = (typeof KINDS)[number];

export const byImportance = (a: Fact, b: Fact): number =>
  KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind);

type Clause = Omit<Fact, "node">;

const clause = (kind: FactKind, verb: string, rest: string, tag?: string): Clause => ({
  kind,
  verb,
  rest,
  ...(tag !== undefined && { tag }),
});

const own = (one: Clause): Clause => ({ ...one, isOwn: true });

export const termWord = (subject: Subject): string => (subject === null ? "term" : "epoch");

/** For example "entry 5" or "offsets 0 to 2". */
export function rangeText(range: readonly number[], subject: Subject): string {
  const [from, to] = [Math.min(...range), Math.max(...range)];
  const [one, many] = subject === null ? ["entry", "entries"] : ["offset", "offsets"];
  if (from === to) return `${one} ${from}`;
  return `${many} ${from} ${to === from + 1 ? "and" : "to"} ${to}`;
}

export function factsOf(moment: Moment, subject: Subject): readonly Fact[] {
  const { node, before, after } = moment;
  if (node === CLIENT) return clientClauses(moment).map((one) => ({ ...one, node }));
  const changes = !isAlive(after)
    ? endClauses(moment)
    : isAlive(before)
      ? [...roleClauses(moment, subject), ...logClauses(moment, subject)]
      : recoveryClauses(moment, subject);
  const events = moment.events.flatMap((event) => eventClause(event, subject) ?? []);
  const sent = moment.sent.flatMap(sentClause).slice(0, 1);
  return [...changes, ...events, ...sent].map((one) => ({ ...one, node }));
}

function sentClause(message: Message): Clause[] {
  const { kind, answer, refused, title, batch } = message.view;
  if (message.to === CLIENT && kind === "fetch" && batch !== undefined) {
    return [clause("read", "return", `offset ${batch.offset} to a consumer`)];
  }
  if (refused && payloadName(message.flight.payload, "") === "endTxn") {
    return [clause("transaction", "reject", "the EndTxn request", "rejects")];
  }
  if (!isEarly(message)) return [];
  if (kind !== "vote") return [own(clause("early", "send", `its ${title} before fsync`))];
  return answer
    ? [clause("early", "send", `${nodeName(message.to)} a vote that is not on disk`)]
    : [own(clause("earlyRequest", "request", "votes before its own is on disk"))];
}

function clientClauses({ cause, hasTimedOut }: Moment): Clause[] {
  if (hasTimedOut) return [clause("read", "time", "out", "times out")];
  if (cause === null || cause.isRoutine || cause.view.kind === "client") return [];
  const { batch, baseOffset } = cause.view;
  if (batch === undefined) {
    return [clause("vote", "get", `an ack for offset ${baseOffset}`, `ack ${baseOffset}`)];
  }
  return [clause("read", "read", `from offset ${batch.offset}`, `reads ${batch.offset}`)];
}

function endClauses({ before, after, events }: Moment): Clause[] {
  const hasStarted = events.some(({ kind }) => kind === "processStarted");
  if (after.condition === "stopped" && (hasStarted || before.condition !== "stopped")) {
    return [
      hasStarted ? clause("stop", "refuse", "to start") : own(clause("stop", "stop", "itself")),
    ];
  }
  if (events.some(({ kind }) => kind === "writeTorn")) {
    return [clause("disk", "lose", "power during a write")];
  }
  const loss = events.find((event) => event.kind === "powerLost");
  if (loss === undefined || loss.lostBytes === 0) return [];
  return [
    clause("disk", "lose", loss.keptBytes > 0 ? "part of an unsynced write" : "unsynced writes"),
  ];
}

function recoveryClauses({ before, after, events }: Moment, subject: Subject): Clause[] {
  const { removed } = logChange(before, after);
  const clauses: Clause[] = [];
  const cutBytes = events.find((event) => event.kind === "recovered")?.cutBytes ?? 0;
  if (cutBytes > 0) clauses.push(own(clause("disk", "cut", `${cutBytes} B off its WAL`)));
  if (removed.length > 0) clauses.push({ ...clause("forget", "lose", ""), range: removed });
  if (subject !== null) {
    const isBehind = after.committed < lastOf(after);
    const watermark = clause("recover", "recover", `a high watermark of ${after.committed + 1}`);
    return isBehind ? [...clauses, watermark] : clauses;
  }
  const hasForgotten = after.term < before.term || after.vote !== before.vote;
  const vote = after.vote === 0 ? "no vote" : `its vote for ${nodeName(after.vote)}`;
  const kept = lastOf(after) > 0 ? `entries up to ${lastOf(after)}` : `term ${after.term}`;
  return hasForgotten
    ? [
        {
          ...clause("forget", "recover", `term ${after.term} and ${vote}`),
          isOwn: after.vote !== 0,
        },
        ...clauses,
      ]
    : [...clauses, clause("recover", "recover", kept)];
}

function roleClauses({ node, before, after }: Moment, subject: Subject): Clause[] {
  const term = `${termWord(subject)} ${after.term}`;
  const isNew = before.role !== after.role || before.term !== after.term;
  const clauses: Clause[] = [];
  if (isNew && after.role === "leader") {
    clauses.push(clause("win", subject === null ? "win" : "lead", term));
  } else if (isNew && after.role === "candidate") {
    clauses.push(clause("campaign", "request", `votes for ${term}`));
  } else if (isNew && after.role === "preCandidate") {
    clauses.push(clause("campaign", "request", "pre-votes"));
  } else if (isNew && before.role === "leader") {
    clauses.push(clause("stepDown", "step", "down"));
  } else if (before.term !== after.term && before.role !== null) {
    clauses.push(clause("routine", "move", `to ${term}`));
  }
  if (
    after.vote !== 0 &&
    after.vote !== node &&
    (before.term !== after.term || before.vote !== after.vote)
  ) {
    clauses.push(clause("vote", "vote", `for ${nodeName(after.vote)}`));
  }
  const list = after.members.map(nodeName).join(" ");
  if (before.members.length === 0 || before.members.join() === after.members.join()) return clauses;
  if (subject === null) {
    const voters = `voters ${after.members.join(" ")}`;
    clauses.push(
      own(clause("members", "change", `its voters to ${nodeNames(after.members)}`, voters)),
    );
  } else if (after.role === "leader") {
    clauses.push(clause("members", "see", `an ISR of ${nodeNames(after.members)}`, `ISR ${list}`));
  }
  return clauses;
}

function logClauses({ before, after, cause }: Moment, subject: Subject): Clause[] {
  const { removed, added, committed } = logChange(before, after);
  const isLeader = after.role === "leader";
  const opensTransaction =
    transactionAt(after, added[0] ?? -1) === "open" && !before.transactions.includes("open");
  const marker = markerAt(after, added.at(-1) ?? -1);
  const clauses: Clause[] = [];
  if (removed.length > 0) {
    const verb = added.length > 0 ? "overwrite" : "truncate";
    clauses.push({ ...clause("remove", verb, ""), range: removed });
  } else if (isLeader && marker !== null) {
    clauses.push(clause("transaction", "write", `the ${marker}`));
  } else if (isLeader && opensTransaction) {
    const position = added[0]!;
    clauses.push({
      ...clause("transaction", "open", `a transaction at offset ${position}`),
      position,
    });
  } else if (added.length > 0) {
    const payload = cause?.flight.payload;
    const append = subject === null && payload?.kind === "raft" ? payload.message : null;
    const isBeyond =
      append?.type === "MsgApp" && added.at(-1)! > append.index + append.entries.length;
    const isAuthor = isLeader || isBeyond || cause?.view.kind === "produce";
    clauses.push({
      ...(isAuthor ? clause("append", "append", "") : clause("copy", "receive", "")),
      range: added,
    });
  }
  if (after.committed <= before.committed) return clauses;
  const kind = isLeader ? "commit" : "routine";
  if (after.transactions.some(Boolean)) {
    const [verb, word] = after.stableEnd > before.stableEnd ? ["raise", "to"] : ["keep", "at"];
    clauses.push(own(clause(kind, verb, `its LSO ${word} ${after.stableEnd}`)));
  } else if (subject !== null) {
    clauses.push(own(clause(kind, "raise", `its high watermark to ${after.committed + 1}`)));
  } else if (committed.length > 0) {
    clauses.push({ ...clause(kind, "commit", ""), range: committed });
  }
  return clauses;
}

function eventClause(event: Moment["events"][number], subject: Subject): Clause | null {
  switch (event.kind) {
    case "bitFlipped":
      return clause("disk", "get", `a flipped bit at byte ${event.byte}`, "bit flip");
    case "syncFailed":
      return clause("disk", "see", "an fsync fail", "fsync fails");
    case "diskFull":
      return clause("disk", "run", "out of disk space", "disk full");
    case "diskWiped":
    case "diskReplaced":
      return own(clause("disk", "lose", "its disk", "disk lost"));
    default:
      return subject === null ? raftEventClause(event) : partitionEventClause(event, subject);
  }
}

function raftEventClause(event: Moment["events"][number]): Clause | null {
  switch (event.kind) {
    case "voteRefused":
      return clause("vote", "refuse", `${nodeName(event.candidate)} a ${voteWord(event.preVote)}`);
    case "voteGranted":
      return event.preVote
        ? clause("routine", "grant", `${nodeName(event.candidate)} a pre-vote`)
        : null;
    case "entryProposed":
      return event.entryType === "EntryNormal"
        ? null
        : clause(
            "members",
            "propose",
            `a membership change at entry ${event.index}`,
            `change ${event.index}`,
          );
    case "snapshotTaken":
    case "snapshotInstalled": {
      const isTaken = event.kind === "snapshotTaken";
      return clause(
        isTaken ? "snapshot" : "install",
        isTaken ? "take" : "install",
        `a snapshot at entry ${event.index}`,
        `snapshot ${event.index}`,
      );
    }
    case "readProgressed": {
      const { state, appliedIndex = 0 } = event.read;
      if (state === "failed") return clause("read", "fail", "a read", "read fails");
      if (state !== "served") return null;
      return clause("read", "serve", `a read at entry ${appliedIndex}`, `reads at ${appliedIndex}`);
    }
    default:
      return null;
  }
}

const voteWord = (isPreVote: boolean): string => (isPreVote ? "pre-vote" : "vote");

function partitionEventClause(event: Moment["events"][number], subject: string): Clause | null {
  if (event.kind === "roleChanged" && event.to === "leader") {
    return clause("controller", "become", "the controller");
  }
  if (event.kind === "transactionChanged" && event.cause === "init") {
    return clause(
      "controller",
      "grant",
      `producer epoch ${event.producerEpoch} as the coordinator`,
    );
  }
  if (event.kind === "transactionChanged" && event.state.startsWith("Prepare")) {
    const verb = event.state === "PrepareCommit" ? "commit" : "abort";
    return clause(
      "transaction",
      verb,
      `with producer epoch ${event.producerEpoch}`,
      `${verb}, epoch ${event.producerEpoch}`,
    );
  }
  if (!("topic" in event && "partition" in event)) return null;
  if (`${event.topic}-${event.partition}` !== subject) return null;
  if (event.kind === "leaderProposed" && event.leader !== 0 && event.leader !== event.from) {
    return clause("controller", "pick", `${nodeName(event.leader)} as leader`);
  }
  if (event.kind === "duplicateFound")
    return clause("members", "detect", "a duplicate", "duplicate");
  if (event.kind === "produceDecided" && event.errorCode !== 0 && !isRetriable(event.errorCode)) {
    return clause(
      "transaction",
      "reject",
      `the record with ${errorName(event.errorCode)}`,
      "rejects",
    );
  }
  if (event.kind !== "produceAnswered" || event.errorCode !== 0 || event.acks === 0) return null;
  return {
    ...clause("acknowledge", "acknowledge", ""),
    range: [event.baseOffset, event.lastOffset],
  };
}

const actorName = (node: number): string => (node === CLIENT ? "The client" : nodeName(node));

function predicateOf({ verb, range, rest }: Fact, subject: Subject, ending = "s"): string {
  return `${verb}${ending} ${range === undefined ? rest : rangeText(range, subject)}`;
}

/** For example "n2 votes for n1". */
export const factText = (fact: Fact, subject: Subject): string =>
  `${actorName(fact.node)} ${predicateOf(fact, subject)}`;

/** For example "n2 does not vote for n1". */
export const negationOf = (fact: Fact, subject: Subject): string =>
  `${actorName(fact.node)} does not ${predicateOf(fact, subject, "")}`;

/**
 * Tells the `limit` most important facts in the order in which they happened. `actor` is left out as the
 * subject of the first sentence, because the row's title has just named it.
 */
export function summaryOf(
  facts: readonly Fact[],
  subject: Subject,
  limit: number,
  actor: number | null = null,
): string {
  const merged = mergeRepeats(facts);
  const isSameClause = (a: Fact, b: Fact): boolean =>
    predicateOf(a, subject) === predicateOf(b, subject) && a.kind !== "append" && !a.isOwn;
  const distinct = merged.filter(
    (fact) => merged.find((one) => isSameClause(one, fact) || one === fact) === fact,
  );
  const chosen = distinct.toSorted(byImportance).slice(0, limit);
  const sentences: { who: string; ending: string; first: Fact; second?: Fact }[] = [];
  for (const fact of distinct.filter((one) => chosen.includes(one))) {
    const nodes = merged
      .filter((one) => one === fact || isSameClause(one, fact))
      .map(({ node }) => node);
    const unique = [...new Set(nodes)].sort((a, b) => a - b);
    const who = unique.length > 1 ? nodeNames(unique) : actorName(fact.node);
    const last = sentences.at(-1);
    if (last?.who === who && last.second === undefined) last.second = fact;
    else sentences.push({ who, ending: unique.length > 1 ? "" : "s", first: fact });
  }
  return sentences
    .map(({ who, ending, first, second }, at) => {
      const more = (fact: Fact): string =>
        isSamePosition(first, fact)
          ? `${fact.verb}${ending} it`
          : predicateOf(fact, subject, ending);
      const text = `${predicateOf(first, subject, ending)}${second ? ` and ${more(second)}` : ""}`;
      const isImplied = at === 0 && actor !== null && who === nodeName(actor);
      return isImplied ? `${capitalize(text)}.` : `${who} ${text}.`;
    })
    .join(" ");
}

/** Whether both facts are about the same single entry or record. */
function isSamePosition({ range, position = -1 }: Fact, next: Fact): boolean {
  return next.range !== undefined && new Set([...(range ?? [position]), ...next.range]).size === 1;
}

/** Keeps a node's last fact of each kind, extended by the ranges of the earlier ones. */
function mergeRepeats(facts: readonly Fact[]): readonly Fact[] {
  const merged = new Map<string, Fact>();
  const elections = new Map<number, number>();
  const drop = (node: number, kind: FactKind): void => {
    for (const [key, one] of merged) if (one.node === node && one.kind === kind) merged.delete(key);
  };
  for (const fact of facts) {
    const key = `${fact.node} ${fact.kind} ${fact.verb}`;
    const earlier = merged.get(key)?.range ?? [];
    const range = fact.range && [...earlier, ...fact.range];
    merged.delete(key);
    merged.set(key, range ? { ...fact, range: [Math.min(...range), Math.max(...range)] } : fact);
    if (fact.kind === "win") {
      drop(fact.node, "campaign");
      drop(fact.node, "earlyRequest");
      elections.delete(fact.node);
    }
    if (fact.kind === "earlyRequest") drop(fact.node, "campaign");
    if (fact.kind !== "campaign") continue;
    const count = (elections.get(fact.node) ?? 0) + 1;
    elections.set(fact.node, count);
    if (count > 2) merged.set(key, { ...fact, rest: "votes repeatedly" });
  }
  // A commit implies that the leader appended the same entries.
  const all = [...merged.values()];
  const isCommitted = ({ node, range = [] }: Fact): boolean =>
    all.some((one) => one.kind === "commit" && one.node === node && one.range?.[1] === range[1]);
  return all.filter((fact) => fact.kind !== "append" || !isCommitted(fact));
}
