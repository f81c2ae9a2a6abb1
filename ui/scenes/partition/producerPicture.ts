import { formatList, utf8Encode } from "@chronik/core/base";
import type { SentRecordView, WorldView, WriterView } from "@chronik/core/view";
import { partitionOfKey } from "@chronik/core/view/parts";
import { countText } from "../../shared/countText.ts";
import { spanText } from "../../shared/timeText.ts";
import { nextRecord } from "./nextRecord.ts";
import { isCopyOf, phrase, recordPicture } from "./picture.ts";
import type { Focus, Phrase, RecordPicture, Why } from "./picture.ts";

/** The client that sends the user's records. */
const USER = "c1";

/** The clients that write to a partition or topic. */
export interface Senders {
  /** The user's client comes first, and is left out if only running producers have written. */
  readonly clients: readonly string[];
  /** The totals of the running producers, whose records are too many to list. */
  readonly counts: readonly Phrase[];
}

export interface ProducerPicture extends Senders {
  /** Settings such as "acks=all". If the records differ in `acks`, each names its own instead. */
  readonly settings: readonly Phrase[];
  readonly records: readonly SentPicture[];
  /** For example "Sent". It names the user's client if there are others. */
  readonly heading: string;
  readonly isNewestFirst: boolean;
  /** The node that the latest record is waiting for, and the record's partition. */
  readonly target: { readonly node: string | null; readonly partition: string } | null;
}

export interface SentPicture extends RecordPicture {
  readonly id: number;
  /** For example "acks=1"; null if all records have the same setting. */
  readonly acks: string | null;
  readonly fate: Phrase;
  readonly detail: Phrase | null;
  /** Null in a lesson, and if the view does not have the record's latest request. */
  readonly why: Why | null;
}

/** `partitions` must belong to one topic. With several, each record's fate names its partition. */
export function producerPicture(
  world: WorldView,
  partitions: readonly string[],
  focus: Focus,
): ProducerPicture {
  const sent = world.sent.filter(({ partition }) => partitions.includes(partition));
  const last = sent.at(-1);
  const upcoming = focus.isQuestionOpen && focus.shows("next-record") ? [next(world, focus)] : [];

  const isAllAcknowledged =
    focus.isLab && sent.every(({ state, isLost }) => state === "acknowledged" && !isLost);
  const context = {
    isAllAcknowledged,
    world,
    focus,
    namesAcks: sent.some(({ acks }) => acks !== last?.acks),
    partitions,
  };
  const isSwitchedOn = sent.some(({ sequence }) => sequence === null);
  const idempotence = phrase(isSwitchedOn ? "warn" : "quiet", "enable.idempotence=true");
  const senders = sendersOf(writersOf(world, partitions), sent.length > 0);
  const heading = isAllAcknowledged ? "Acknowledged" : "Sent";
  return {
    ...senders,
    settings: [
      ...(last === undefined || context.namesAcks ? [] : [phrase("quiet", `acks=${last.acks}`)]),
      ...(last?.sequence == null ? [] : [idempotence]),
    ],
    records: [...sent.map((record) => sentPicture(record, context)), ...upcoming],
    heading: senders.clients.length > 1 ? `${USER}: ${heading.toLowerCase()}` : heading,
    isNewestFirst: focus.isLab,
    target:
      last === undefined
        ? null
        : { node: last.state === "waiting" ? last.to : null, partition: last.partition },
  };
}

function next({ sent }: WorldView, focus: Focus): SentPicture {
  const record = recordPicture(nextRecord(sent), "empty", focus);
  return {
    ...record,
    id: 0,
    acks: null,
    fate: phrase("quiet", "not sent yet", "next"),
    detail: null,
    why: null,
  };
}

interface Context {
  readonly world: WorldView;
  readonly focus: Focus;
  /** Whether the list's heading gives the fate of every record. */
  readonly isAllAcknowledged: boolean;
  readonly namesAcks: boolean;
  readonly partitions: readonly string[];
}

function sentPicture(record: SentRecordView, context: Context): SentPicture {
  const { isLost } = record;
  const isDone = record.state === "acknowledged" || record.state === "sent";
  const look = isLost ? "lost" : isDone ? "pale" : "empty";
  const where = context.partitions.length > 1 ? record.partition : `offset ${record.offset}`;
  const fate = fateOf(record, isLost, where);
  const requests = context.focus.isLab ? context.world.requests : [];
  const request = requests.findLast(({ operation }) => operation === record.id);
  return {
    ...recordPicture(record, look, context.focus),
    id: record.id,
    acks: context.namesAcks ? `acks=${record.acks}` : null,
    fate: context.isAllAcknowledged ? phrase("quiet", where) : fate,
    why:
      request === undefined
        ? null
        : { subject: `request:${request.id}`, fact: `Record ${record.key}: ${fate.texts[0]}` },
    detail: recordDetail(record, context) ?? hashDetail(record, context),
  };
}

function fateOf(record: SentRecordView, isLost: boolean, where: string): Phrase {
  const { state, attempts, error } = record;
  switch (state) {
    case "waiting":
      if (attempts === 0) return phrase("warn", "looking for a leader", "no leader yet");
      if (error !== null)
        return phrase("warn", attempts > 1 ? `retry ${attempts - 1}` : "will retry");
      return phrase("warn", "waiting for an ack", "no ack yet");
    case "failed":
      return phrase("bad", record.isRejected ? "rejected" : "timed out");
    case "sent":
      return isLost
        ? phrase("bad", "sent, but lost", "lost")
        : phrase("quiet", "sent, no ack", "sent");
    case "acknowledged":
      return isLost
        ? phrase("bad", "acked, but lost", "lost")
        : phrase("quiet", `acked, ${where}`, "acked");
  }
}

function recordDetail(record: SentRecordView, { world, focus, namesAcks }: Context): Phrase | null {
  const { state, error, acks, tookUs, sequence, attempts } = record;
  if (error !== null && (state === "waiting" || state === "failed"))
    return { ...phrase("bad", error), isCode: record.isRejected };
  const copies = copiesOf(record, world);
  if (record.isDeduplicated && copies === 1 && !focus.isLab)
    return phrase(
      "ok",
      `retry skipped: same sequence ${sequence}`,
      `retry: same sequence ${sequence}`,
    );
  // The logs mark the duplicate, so a lesson uses this line for its cause.
  if (copies > 1 && error !== null && !focus.isLab)
    return phrase("bad", `${error}, retried`, "retried");
  const facts = [
    copies > 1 && `written ${copies === 2 ? "twice" : `${copies} times`}`,
    record.isDeduplicated && "written once",
    namesAcks && `acks=${acks}`,
    attempts > 1 && "retried",
    sequence !== null && `sequence ${sequence}`,
    state === "waiting" && awaited(record, world),
    (focus.isLab
      ? record === world.sent.findLast(({ partition }) => partition === record.partition)
      : focus.shows("latency")) &&
      tookUs !== null &&
      `after ${spanText(tookUs)}`,
  ].filter((fact) => fact !== false);
  if (facts.length === 0) return null;
  const isWeaker = namesAcks && acks !== "all";
  const tone = copies > 1 ? "bad" : record.isDeduplicated ? "ok" : isWeaker ? "warn" : "quiet";
  return phrase(tone, ...facts.map((_, at) => facts.slice(0, facts.length - at).join(", ")));
}

/** Null if the record is not in the partition that its key selects now. */
function hashDetail(
  { key, partition }: SentRecordView,
  { focus, partitions }: Context,
): Phrase | null {
  if (!focus.shows("hashes") || focus.isQuestionOpen) return null;
  const index = partitionOfKey(utf8Encode(key), partitions.length);
  if (!partition.endsWith(`-${index}`)) return null;
  return phrase("ink", `hash(${key}) mod ${partitions.length} = ${index}`);
}

/** The number of times a retried record is in the partition leader's log. */
function copiesOf(record: SentRecordView, { partitions }: WorldView): number {
  if (record.copies.length < 2) return 1;
  const leader = partitions[record.partition]?.replicaLogs.find(({ role }) => role === "leader");
  return leader?.records.filter((logged) => isCopyOf(logged, record)).length ?? 1;
}

/** Names the followers that the partition leader is waiting for. */
function awaited({ partition, to }: SentRecordView, world: WorldView): string | false {
  const pending = world.pending.findLast((one) => one.partition === partition && one.node === to);
  const followers = pending?.awaitedNodes ?? [];
  return followers.length > 0 && `${formatList(followers)} must confirm`;
}

/** A partition's running producers, or those of several with their totals. */
export function writersOf(
  { partitionDetails }: WorldView,
  partitions: readonly string[],
): readonly WriterView[] {
  const totals = new Map<string, number>();
  for (const name of partitions) {
    for (const { client, acknowledgedCount } of partitionDetails[name]?.writers ?? [])
      totals.set(client, (totals.get(client) ?? 0) + acknowledgedCount);
  }
  return [...totals].map(([client, acknowledgedCount]) => ({ client, acknowledgedCount }));
}

/** The most producers that get a line of their own. */
const WRITERS_MAX = 3;

/** Names each running producer with its count, unless it is the only client. `hasSent` is for the user's client. */
export function sendersOf(writers: readonly WriterView[], hasSent: boolean): Senders {
  const running = writers.map(({ client }) => client);
  const clients = hasSent || running.length === 0 ? [USER, ...running] : running;
  const total = writers.reduce((sum, one) => sum + one.acknowledgedCount, 0);
  const lines =
    writers.length > WRITERS_MAX
      ? [{ client: `${writers.length} producers`, acknowledgedCount: total }]
      : writers;
  const counts = lines.map(({ client, acknowledgedCount }) => {
    const [name, count] = [clients.length > 1 ? `${client}: ` : "", countText(acknowledgedCount)];
    return phrase("ink", `${name}${count} acknowledged`, `${name}${count} acked`, name + count);
  });
  return { clients, counts };
}
