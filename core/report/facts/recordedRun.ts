import type { Action } from "../../actions/actions.ts";
import type { NodeId } from "../../base/ids.ts";
import type { PartitionKey } from "../../metadata/clusterMetadata.ts";
import type { Violation } from "../../invariants/checker.ts";
import { OWN_CLIENT_ID } from "../../clients/requests/exchange.ts";
import type { Run } from "../../run/run.ts";
import { dropOf } from "../../world/appendedBatch.ts";
import type { World } from "../../world/world.ts";
import type { ReportSpan } from "../runReport.ts";
import { filterRequests } from "./clientRequests.ts";
import type { SentRequest } from "./clientRequests.ts";
import type { Fault, Step } from "./faults.ts";
import type { Lead } from "./leaderNotes.ts";
import { collectMembers } from "./members.ts";
import type { Member, MemberEvent } from "./members.ts";
import { matchOutputs } from "./outputs.ts";
import type { Input } from "./outputs.ts";
import type { PartitionLog } from "./partitionLogs.ts";
import { progressSince } from "./progress.ts";
import type { Progress } from "./progress.ts";
import { collectReadings } from "./readings.ts";
import type { Rejection } from "./rejections.ts";
import { Replay } from "./replay.ts";
import type { IsrShrink } from "./replay.ts";
import { collectSentRecords } from "./sentRecords.ts";
import type { SentRecord } from "./sentRecords.ts";
import { findOpenTransactions } from "./transactions.ts";
import type { OpenTransaction } from "./transactions.ts";
import { isAcknowledged, collectWrites } from "./writes.ts";
import type { Write } from "./writes.ts";

/** The facts that a report is built from. They cover its time span, and leave out the cluster's own client. */
export interface RecordedRun {
  readonly startUs: number;
  readonly endUs: number;
  /** The actions that could not be applied. */
  readonly skipped: ReadonlySet<Action>;
  /** The minimum latency of a response. */
  readonly responseUs: number;
  /** The requests, writes and records are in the order in which they were first sent. */
  readonly requests: readonly SentRequest[];
  readonly writes: readonly Write[];
  readonly sent: readonly SentRecord[];
  /** The acknowledged writes that are missing at the end of the run. */
  readonly lost: readonly Write[];
  readonly rejections: readonly Rejection[];
  /** The logs of all partitions that ever existed. */
  readonly logs: readonly PartitionLog[];
  /** The topics that a client's Metadata request created. */
  readonly autoCreated: ReadonlySet<string>;
  readonly members: readonly Member[];
  readonly memberEvents: readonly MemberEvent[];
  readonly progress: readonly Progress[];
  readonly inputs: readonly Input[];
  readonly openTransactions: readonly OpenTransaction[];
  /** The leaders of each partition in time order. */
  readonly leads: ReadonlyMap<PartitionKey, readonly Lead[]>;
  readonly isrShrinks: readonly IsrShrink[];
  /** The ISR members of each partition that are down or paused at the end of the run. */
  readonly missing: ReadonlyMap<PartitionKey, readonly NodeId[]>;
  readonly steps: readonly Step[];
  readonly faults: readonly Fault[];
  readonly violation: Violation | null;
}

/** Replays a run to the end of `span` or the first invariant violation, and collects the facts for its report. */
export function playRecorded(run: Run, span: ReportSpan): RecordedRun {
  const { fromUs: startUs } = span;
  const replay = new Replay(run, span);
  const { world, logs, leaders, memberEvents, transactionChanges, steps } = replay;
  const { all } = replay.requests;
  const requests = all.filter((one) => one.sentAtUs >= startUs && one.client !== OWN_CLIENT_ID);
  const writes = collectWrites(requests, logs, world.ledger);
  const sent = collectSentRecords(writes);
  const members = collectMembers(all, memberEvents, logs);
  const present = members.filter(({ left }) => left === null || left.atUs >= startUs);
  const progress = collectReadings(all, members, logs, transactionChanges)
    .filter(({ log }) => log.deletedAtUs > startUs)
    .map((reading) => progressSince(reading, startUs))
    .filter((one) => isActive(one, present, startUs));
  return {
    startUs,
    endUs: world.violation?.atUs ?? span.toUs,
    responseUs: run.options.clientLatencyMinUs,
    requests,
    writes,
    sent,
    lost: writes.filter(isLost),
    rejections: replay.rejections.all,
    logs: logs.all,
    autoCreated: autoCreatedTopics(run, all, logs.all),
    members: present,
    memberEvents,
    progress,
    inputs: matchOutputs(progress, sent),
    openTransactions: findOpenTransactions(transactionChanges, all),
    leads: leaders.leads,
    isrShrinks: replay.isrShrinks,
    missing: unavailableIsrMembers(world, logs.all),
    steps,
    faults: steps.flatMap(({ atUs, fault }) => (fault === null ? [] : { atUs, ...fault })),
    violation: world.violation,
    skipped: replay.skipped,
  };
}

/** A write without a batch was acknowledged as a retry of different records with the same sequence number. */
function isLost(write: Write): boolean {
  const { batch, baseOffset, sequence, log } = write;
  if (!isAcknowledged(write) || baseOffset < 0 || log === undefined) return false;
  return batch === null ? sequence !== null : dropOf(batch) !== undefined;
}

function isActive(progress: Progress, members: readonly Member[], sinceUs: number): boolean {
  const { name, log, fetches, commits } = progress;
  return (
    fetches.length > 0 ||
    commits.some(({ request }) => request.sentAtUs >= sinceUs) ||
    members.some((one) => one.group === name && one.assignments.at(-1)?.logs.includes(log))
  );
}

function autoCreatedTopics(
  { actions, options }: Run,
  requests: readonly SentRequest[],
  logs: readonly PartitionLog[],
): ReadonlySet<string> {
  if (!options.autoCreateTopics) return new Set();
  const topics = new Set(logs.map(({ topic }) => topic));
  for (const action of actions) if (action.kind === "createTopic") topics.delete(action.topic);
  for (const { body } of filterRequests(requests, "createTopics")) {
    for (const { topic } of body.topics) topics.delete(topic);
  }
  return topics;
}

function unavailableIsrMembers(
  { processes }: World,
  logs: readonly PartitionLog[],
): Map<PartitionKey, NodeId[]> {
  const isAway = (node: NodeId): boolean => {
    const process = processes[node - 1];
    return process?.state !== "running" || process.isPaused;
  };
  return new Map(logs.map(({ key, metadata }) => [key, metadata.isr.filter(isAway)]));
}
