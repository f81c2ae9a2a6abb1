import { index } from "../../base/ids.ts";
import { range } from "../../base/numbers.ts";
import type { Broker } from "../../broker/index.ts";
import type { SequencedBatch } from "../../broker/replicas/sequencedBatch.ts";
import type { PartitionKey } from "../../metadata/index.ts";
import type { Process } from "../../machines/node/process.ts";
import type { LadderCondition, LadderRole, LogCell } from "./comparison.ts";

/**
 * A node's state in one replicated log. The metadata log and a partition share this shape, so a position is an
 * index or an offset, and a term is a term or a leader epoch.
 */
export interface Member {
  readonly condition: LadderCondition;
  /** Null if the node has no replica of the partition. */
  readonly role: LadderRole | null;
  readonly term: number;
  readonly vote: number;
  /** Whether the term and vote are on disk. */
  readonly isVoteSynced: boolean;
  /** The position of `terms[0]`. */
  readonly first: number;
  readonly terms: readonly number[];
  /** The last position that is committed, and the last one that is on disk. */
  readonly committed: number;
  readonly synced: number;
  /** The voters, or the ISR. */
  readonly members: readonly number[];
  /** The role in a transaction of each position in `terms`. Empty for the metadata log. */
  readonly transactions: readonly TransactionPart[];
  /** The last stable offset. */
  readonly stableEnd: number;
}

/** A marker, the state of a record's transaction, or null for a record outside any transaction. */
type TransactionPart = "open" | "committed" | "aborted" | "commit marker" | "abort marker" | null;

/** A partition, or null for the metadata log. */
export type Subject = PartitionKey | null;

export const NO_MEMBER: Member = {
  condition: "up",
  role: null,
  term: 0,
  vote: 0,
  isVoteSynced: true,
  first: 0,
  terms: [],
  committed: -1,
  synced: -1,
  members: [],
  transactions: [],
  stableEnd: 0,
};

/** Only the end of a long log is kept. */
const POSITIONS_MAX = 64;

/** Reads a node's state. A node that cannot be read, because it is down, keeps its `previous` state. */
export function readMember(process: Process, subject: Subject, previous: Member): Member {
  const { broker } = process;
  const state = broker && (subject === null ? readRaft(broker) : readReplica(broker, subject));
  const member = { ...previous, ...state, condition: conditionOf(process) };
  const keys = Object.keys(member) as (keyof Member)[];
  return keys.every((key) => isSame(member[key], previous[key])) ? previous : member;
}

const isSame = (a: unknown, b: unknown): boolean =>
  Array.isArray(a) && Array.isArray(b)
    ? a.length === b.length && a.every((item, at) => item === b[at])
    : a === b;

function conditionOf({ state, broker, isPaused }: Process): LadderCondition {
  if (state === "crashed") return "down";
  if (state === "stopped" || broker?.outOfService != null) return "stopped";
  return isPaused ? "paused" : "up";
}

function readRaft({ raft, storage, wal }: Broker): Partial<Member> | null {
  if (raft === null || storage === null || wal === null) return null;
  const last = whole(raft.lastIndex);
  const first = Math.max(whole(raft.firstIndex), last - POSITIONS_MAX + 1);
  const terms = range(first, last).map((at) => whole(raft.termAt(index(at))));
  // An edit can report entries as stored too early, so the WAL has the last word.
  const isSynced = (at: number): boolean =>
    storage.term(index(at)) === terms[at - first] &&
    (storage.sequenceOf(index(at)) ?? 0) <= wal.durableSequence;
  const stored = storage.initialState().hardState;
  return {
    role: raft.role,
    term: whole(raft.term),
    vote: whole(raft.vote),
    isVoteSynced: (stored?.term ?? 0) === raft.term && (stored?.vote ?? 0) === raft.vote,
    first,
    terms,
    committed: whole(raft.commit),
    synced: range(first, last).findLast(isSynced) ?? first - 1,
    members: raft.status().confState.voters,
  };
}

function readReplica(broker: Broker, key: PartitionKey): Partial<Member> | null {
  const log = broker.replicas.get(key);
  const partition = broker.metadata.partitions.get(key);
  // A replica that recovers no record has no log until the broker has applied its assignment again.
  const isServing = broker.stopped === null && broker.outOfService === null;
  if (log === undefined)
    return isServing ? { first: 0, terms: [], transactions: [], committed: -1, synced: -1 } : null;
  const last = whole(log.logEndOffset) - 1;
  const first = Math.max(whole(log.firstOffset), last - POSITIONS_MAX + 1);
  const epochAt = (at: number): number =>
    whole(log.batches.findLast(({ baseOffset }) => baseOffset <= at)?.leaderEpoch);
  const records = {
    first,
    terms: range(first, last).map(epochAt),
    transactions: range(first, last).map((at) => transactionPart(log.batches, at)),
    stableEnd: whole(log.lastStableOffset),
    committed: whole(log.highWatermark) - 1,
    synced: whole(log.durableEndOffset) - 1,
  };
  if (partition === undefined) return records;
  const follower = partition.isr.includes(broker.id) ? "follower" : "outOfIsr";
  return {
    role: partition.leader === broker.id ? "leader" : follower,
    term: whole(partition.leaderEpoch),
    members: partition.isr.toSorted((a, b) => a - b),
    ...records,
  };
}

function transactionPart(batches: readonly SequencedBatch[], offset: number): TransactionPart {
  const at = batches.findLastIndex(({ baseOffset }) => baseOffset <= offset);
  const own = batches[at];
  if (own?.transaction === undefined) return null;
  if (own.transaction !== "data")
    return own.transaction.isCommit ? "commit marker" : "abort marker";
  for (const { producerId, transaction } of batches.slice(at)) {
    if (producerId === own.producerId && typeof transaction === "object")
      return transaction.isCommit ? "committed" : "aborted";
  }
  return "open";
}

export const transactionAt = ({ transactions, first }: Member, position: number): TransactionPart =>
  transactions[position - first] ?? null;

export function markerAt(member: Member, position: number): TransactionPart {
  const part = transactionAt(member, position);
  return part === "commit marker" || part === "abort marker" ? part : null;
}

/** Edited code can leave anything in a numeric field. */
const whole = (value: unknown): number =>
  typeof value === "number" && Number.isSafeInteger(value) && value > 0 ? value : 0;

export const lastOf = ({ first, terms }: Member): number => first + terms.length - 1;

export const isAlive = ({ condition }: Member): boolean =>
  condition === "up" || condition === "paused";

export const hasWon = ({ before, after }: { before: Member; after: Member }): boolean =>
  after.role === "leader" && (before.role !== "leader" || before.term !== after.term);

export const isUnsynced = (member: Member): boolean =>
  isAlive(member) && (!member.isVoteSynced || member.synced < lastOf(member));

export function cellAt(member: Member, position: number): LogCell {
  const term = member.terms[position - member.first];
  if (term === undefined) {
    return { position, term: 0, state: position < member.first ? "compacted" : "missing" };
  }
  if (position <= member.committed) return { position, term, state: "committed" };
  return { position, term, state: position > member.synced ? "unsynced" : "uncommitted" };
}

/** The positions at which a log changed, each in ascending order. */
export interface LogChange {
  /** Includes the positions that were overwritten. */
  readonly removed: readonly number[];
  readonly added: readonly number[];
  readonly committed: readonly number[];
}

/** Ignores the positions before `floor`, and those that a snapshot covers. */
export function logChange(before: Member, after: Member, floor = 0): LogChange {
  const from = Math.max(floor, after.first);
  const differs = (at: number): boolean =>
    before.terms[at - before.first] !== after.terms[at - after.first];
  const known = Math.max(from, before.first);
  const lastRemoved = Math.min(lastOf(before), known + POSITIONS_MAX);
  return {
    removed: range(known, lastRemoved).filter(differs),
    added: range(known, lastOf(after)).filter(differs),
    committed: range(
      Math.max(from, before.committed + 1),
      Math.min(after.committed, lastOf(after)),
    ),
  };
}
