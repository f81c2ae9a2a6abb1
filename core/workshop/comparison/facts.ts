import { nodeName, nodeNames } from "../../base/format.ts";
import { payloadName } from "../../sim/network/payloadName.ts";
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

/** The kinds of facts, from the most to the least telling. */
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

type Deed = Omit<Fact, "node">;

const deed = (kind: FactKind, verb: string, rest: string, tag?: string): Deed => ({
  kind,
  verb,
  rest,
  ...(tag !== undefined && { tag }),
});

const own = (one: Deed): Deed => ({ ...one, isOwn: true });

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
  if (node === CLIENT) return clientDeeds(moment).map((one) => ({ ...one, node }));
  const changes = !isAlive(after)
    ? endDeeds(moment)
    : isAlive(before)
      ? [...roleDeeds(moment, subject), ...logDeeds(moment, subject)]
      : recoveryDeeds(moment, subject);
  const events = moment.events.flatMap((event) => eventDeed(event, subject) ?? []);
  const sent = moment.sent.flatMap(sentDeed).slice(0, 1);
  return [...changes, ...events, ...sent].map((one) => ({ ...one, node }));
}

function sentDeed(message: Message): Deed[] {
  const { kind, answer, refused, title, batch } = message.view;
  if (message.to === CLIENT && kind === "fetch" && batch !== undefined) {
    return [deed("read", "return", `offset ${batch.offset} to a consumer`)];
  }
  if (refused && payloadName(message.flight.payload, "") === "endTxn") {
    return [deed("transaction", "reject", "the EndTxn request", "rejects")];
  }
  if (!isEarly(message)) return [];
  if (kind !== "vote") return [own(deed("early", "send", `its ${title} before fsync`))];
  return answer
    ? [deed("early", "send", `${nodeName(message.to)} a vote that is not on disk`)]
    : [own(deed("earlyRequest", "request", "votes before its own is on disk"))];
}

function clientDeeds({ cause, hasTimedOut }: Moment): Deed[] {
  if (hasTimedOut) return [deed("read", "time", "out", "times out")];
  if (cause === null || cause.isRoutine || cause.view.kind === "client") return [];
  const { batch, baseOffset } = cause.view;
  if (batch === undefined) {
    return [deed("vote", "get", `an ack for offset ${baseOffset}`, `ack ${baseOffset}`)];
  }
  return [deed("read", "read", `from offset ${batch.offset}`, `reads ${batch.offset}`)];
}

function endDeeds({ before, after, events }: Moment): Deed[] {
  const hasStarted = events.some(({ kind }) => kind === "processStarted");
  if (after.condition === "stopped" && (hasStarted || before.condition !== "stopped")) {
    return [hasStarted ? deed("stop", "refuse", "to start") : own(deed("stop", "stop", "itself"))];
  }
  if (events.some(({ kind }) => kind === "writeTorn")) {
    return [deed("disk", "lose", "power during a write")];
  }
  const loss = events.find((event) => event.kind === "powerLost");
  if (loss === undefined || loss.lostBytes === 0) return [];
  return [
    deed("disk", "lose", loss.keptBytes > 0 ? "part of an unsynced write" : "unsynced writes"),
  ];
}

function recoveryDeeds({ before, after, events }: Moment, subject: Subject): Deed[] {
  const { removed } = logChange(before, after);
  const deeds: Deed[] = [];
  const cutBytes = events.find((event) => event.kind === "recovered")?.cutBytes ?? 0;
  if (cutBytes > 0) deeds.push(own(deed("disk", "cut", `${cutBytes} B off its WAL`)));
  if (removed.length > 0) deeds.push({ ...deed("forget", "lose", ""), range: removed });
  if (subject !== null) {
    const isBehind = after.committed < lastOf(after);
    const watermark = deed("recover", "recover", `a high watermark of ${after.committed + 1}`);
    return isBehind ? [...deeds, watermark] : deeds;
  }
  const hasForgotten = after.term < before.term || after.vote !== before.vote;
  const vote = after.vote === 0 ? "no vote" : `its vote for ${nodeName(after.vote)}`;
  const kept = lastOf(after) > 0 ? `entries up to ${lastOf(after)}` : `term ${after.term}`;
  return hasForgotten
    ? [
        { ...deed("forget", "recover", `term ${after.term} and ${vote}`), isOwn: after.vote !== 0 },
        ...deeds,
      ]
    : [...deeds, deed("recover", "recover", kept)];
}

function roleDeeds({ node, before, after }: Moment, subject: Subject): Deed[] {
  const term = `${termWord(subject)} ${after.term}`;
  const isNew = before.role !== after.role || before.term !== after.term;
  const deeds: Deed[] = [];
  if (isNew && after.role === "leader") {
    deeds.push(deed("win", subject === null ? "win" : "lead", term));
  } else if (isNew && after.role === "candidate") {
    deeds.push(deed("campaign", "request", `votes for ${term}`));
  } else if (isNew && after.role === "preCandidate") {
    deeds.push(deed("campaign", "request", "pre-votes"));
  } else if (isNew && before.role === "leader") {
    deeds.push(deed("stepDown", "step", "down"));
  } else if (before.term !== after.term && before.role !== null) {
    deeds.push(deed("routine", "move", `to ${term}`));
  }
  if (
    after.vote !== 0 &&
    after.vote !== node &&
    (before.term !== after.term || before.vote !== after.vote)
  ) {
    deeds.push(deed("vote", "vote", `for ${nodeName(after.vote)}`));
  }
  const list = after.members.map(nodeName).join(" ");
  if (before.members.length === 0 || before.members.join() === after.members.join()) return deeds;
  if (subject === null) {
    const voters = `voters ${after.members.join(" ")}`;
    deeds.push(own(deed("members", "change", `its voters to ${nodeNames(after.members)}`, voters)));
  } else if (after.role === "leader") {
    deeds.push(deed("members", "see", `an ISR of ${nodeNames(after.members)}`, `ISR ${list}`));
  }
  return deeds;
}

function logDeeds({ before, after, cause }: Moment, subject: Subject): Deed[] {
  const { removed, added, committed } = logChange(before, after);
  const isLeader = after.role === "leader";
  const opensTransaction =
    transactionAt(after, added[0] ?? -1) === "open" && !before.transactions.includes("open");
  const marker = markerAt(after, added.at(-1) ?? -1);
  const deeds: Deed[] = [];
  if (removed.length > 0) {
    const verb = added.length > 0 ? "overwrite" : "truncate";
    deeds.push({ ...deed("remove", verb, ""), range: removed });
  } else if (isLeader && marker !== null) {
    deeds.push(deed("transaction", "write", `the ${marker}`));
  } else if (isLeader && opensTransaction) {
    const position = added[0]!;
    deeds.push({ ...deed("transaction", "open", `a transaction at offset ${position}`), position });
  } else if (added.length > 0) {
    const payload = cause?.flight.payload;
    const append = subject === null && payload?.kind === "raft" ? payload.message : null;
    const isBeyond =
      append?.type === "MsgApp" && added.at(-1)! > append.index + append.entries.length;
    const isAuthor = isLeader || isBeyond || cause?.view.kind === "produce";
    deeds.push({
      ...(isAuthor ? deed("append", "append", "") : deed("copy", "receive", "")),
      range: added,
    });
  }
  if (after.committed <= before.committed) return deeds;
  const kind = isLeader ? "commit" : "routine";
  if (after.transactions.some(Boolean)) {
    const [verb, word] = after.stableEnd > before.stableEnd ? ["raise", "to"] : ["keep", "at"];
    deeds.push(own(deed(kind, verb, `its LSO ${word} ${after.stableEnd}`)));
  } else if (subject !== null) {
    deeds.push(own(deed(kind, "raise", `its high watermark to ${after.committed + 1}`)));
  } else if (committed.length > 0) {
    deeds.push({ ...deed(kind, "commit", ""), range: committed });
  }
  return deeds;
}

function eventDeed(event: Moment["events"][number], subject: Subject): Deed | null {
  switch (event.kind) {
    case "bitFlipped":
      return deed("disk", "get", `a flipped bit at byte ${event.byte}`, "bit flip");
    case "syncFailed":
      return deed("disk", "see", "an fsync fail", "fsync fails");
    case "diskFull":
      return deed("disk", "run", "out of disk space", "disk full");
    case "diskWiped":
    case "diskReplaced":
      return own(deed("disk", "lose", "its disk", "disk lost"));
    default:
      return subject === null ? raftEventDeed(event) : partitionEventDeed(event, subject);
  }
}

function raftEventDeed(event: Moment["events"][number]): Deed | null {
  switch (event.kind) {
    case "voteRefused":
      return deed("vote", "refuse", `${nodeName(event.candidate)} a ${voteWord(event.preVote)}`);
    case "voteGranted":
      return event.preVote
        ? deed("routine", "grant", `${nodeName(event.candidate)} a pre-vote`)
        : null;
    case "entryProposed":
      return event.entryType === "EntryNormal"
        ? null
        : deed(
            "members",
            "propose",
            `a membership change at entry ${event.index}`,
            `change ${event.index}`,
          );
    case "snapshotTaken":
    case "snapshotInstalled": {
      const isTaken = event.kind === "snapshotTaken";
      return deed(
        isTaken ? "snapshot" : "install",
        isTaken ? "take" : "install",
        `a snapshot at entry ${event.index}`,
        `snapshot ${event.index}`,
      );
    }
    case "readProgressed": {
      const { state, appliedIndex = 0 } = event.read;
      if (state === "failed") return deed("read", "fail", "a read", "read fails");
      if (state !== "served") return null;
      return deed("read", "serve", `a read at entry ${appliedIndex}`, `reads at ${appliedIndex}`);
    }
    default:
      return null;
  }
}

const voteWord = (isPreVote: boolean): string => (isPreVote ? "pre-vote" : "vote");

function partitionEventDeed(event: Moment["events"][number], subject: string): Deed | null {
  if (event.kind === "roleChanged" && event.to === "leader") {
    return deed("controller", "become", "the controller");
  }
  if (event.kind === "transactionChanged" && event.cause === "init") {
    return deed("controller", "grant", `producer epoch ${event.producerEpoch} as the coordinator`);
  }
  if (event.kind === "transactionChanged" && event.state.startsWith("Prepare")) {
    const verb = event.state === "PrepareCommit" ? "commit" : "abort";
    return deed(
      "transaction",
      verb,
      `with producer epoch ${event.producerEpoch}`,
      `${verb}, epoch ${event.producerEpoch}`,
    );
  }
  if (!("topic" in event && "partition" in event)) return null;
  if (`${event.topic}-${event.partition}` !== subject) return null;
  if (event.kind === "leaderProposed" && event.leader !== 0) {
    return deed("controller", "pick", `${nodeName(event.leader)} as leader`);
  }
  if (event.kind === "duplicateFound") return deed("members", "detect", "a duplicate", "duplicate");
  if (event.kind === "produceDecided" && event.errorCode !== 0 && !isRetriable(event.errorCode)) {
    return deed(
      "transaction",
      "reject",
      `the record with ${errorName(event.errorCode)}`,
      "rejects",
    );
  }
  if (event.kind !== "produceAnswered" || event.errorCode !== 0 || event.acks === 0) return null;
  return { ...deed("acknowledge", "acknowledge", ""), range: [event.baseOffset, event.lastOffset] };
}

const whoOf = (node: number): string => (node === CLIENT ? "The client" : nodeName(node));

function predicateOf({ verb, range, rest }: Fact, subject: Subject, ending = "s"): string {
  return `${verb}${ending} ${range === undefined ? rest : rangeText(range, subject)}`;
}

/** For example "n2 votes for n1". */
export const factText = (fact: Fact, subject: Subject): string =>
  `${whoOf(fact.node)} ${predicateOf(fact, subject)}`;

/** For example "n2 does not vote for n1". */
export const negationOf = (fact: Fact, subject: Subject): string =>
  `${whoOf(fact.node)} does not ${predicateOf(fact, subject, "")}`;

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
  const isSameDeed = (a: Fact, b: Fact): boolean =>
    predicateOf(a, subject) === predicateOf(b, subject) && a.kind !== "append" && !a.isOwn;
  const distinct = merged.filter(
    (fact) => merged.find((one) => isSameDeed(one, fact) || one === fact) === fact,
  );
  const chosen = distinct.toSorted(byImportance).slice(0, limit);
  const sentences: { who: string; ending: string; first: Fact; second?: Fact }[] = [];
  for (const fact of distinct.filter((one) => chosen.includes(one))) {
    const nodes = merged
      .filter((one) => one === fact || isSameDeed(one, fact))
      .map(({ node }) => node);
    const unique = [...new Set(nodes)].sort((a, b) => a - b);
    const who = unique.length > 1 ? nodeNames(unique) : whoOf(fact.node);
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
      return isImplied ? `${text.charAt(0).toUpperCase()}${text.slice(1)}.` : `${who} ${text}.`;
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
