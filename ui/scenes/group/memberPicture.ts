import type { ClientView, ExternalMemberView, GroupView, PollView } from "@chronik/core/view";
import { phrase } from "../partition/picture.ts";
import type { Phrase } from "../partition/picture.ts";

export interface MemberPicture {
  /** For example "c2". External members with the same client id are one client. */
  readonly client: string;
  readonly note: Phrase;
  /** A crashed consumer has no commands. */
  readonly isCrashed?: true;
  /** Whether records take time, so that the member needs room for its polls. */
  readonly isWorker?: boolean;
  readonly poll?: PollPicture | undefined;
}

export interface PollPicture extends Pick<PollView, "recordCount" | "doneCount" | "repeats"> {
  /** `position` is the number of records that fit before the deadline, which may exceed the poll's. */
  readonly deadline: { readonly position: number; readonly words: Phrase } | undefined;
}

/** The note of a shorter poll would change too often to be read. */
const NOTED_POLL_US = 700_000;

export const usesKip848 = ({ groupProtocol }: ClientView): boolean => groupProtocol === "consumer";

export function simulatedMember(
  consumer: ClientView,
  isIncremental: boolean,
  nowUs: number,
): MemberPicture {
  const { name: client, poll, tuning } = consumer;
  const workUs = 1_000 * (tuning?.workMs ?? 0);
  const note = noteOf(consumer, isIncremental);
  if (poll === undefined || workUs === 0) return { client, note, isWorker: workUs > 0 };
  const { recordCount, doneCount, repeats } = poll;
  const current = Math.min(recordCount, doneCount + 1);
  const progress = [`record ${current} of ${recordCount}`, `${current}/${recordCount}`];
  const isNoted = recordCount * workUs >= NOTED_POLL_US;
  const state = note.tone === "quiet" ? [] : [`${progress[0]}, ${note.texts.at(-1)}`];
  return {
    client,
    note: isNoted ? phrase(note.tone, ...state, ...progress) : note,
    isWorker: true,
    poll: { recordCount, doneCount, repeats, deadline: deadlineOf(poll, workUs, nowUs) },
  };
}

function noteOf(consumer: ClientView, isIncremental: boolean): Phrase {
  const { isStopping, state, assignedCount = 0 } = consumer;
  if (state === "restarting") return phrase("warn", "restarting");
  if (isStopping) return phrase("warn", "leaving");
  if (state === "left") return phrase("bad", "has left the group", "has left");
  if (isIncremental && !usesKip848(consumer)) return phrase("warn", "still classic", "classic");
  if (state === "failed") return phrase("bad", "failed");
  if (assignedCount === 0) return phrase("warn", state === "stable" ? "idle" : "waiting");
  return phrase("quiet", readsText(assignedCount), "reading");
}

function deadlineOf(poll: PollView, workUs: number, nowUs: number): PollPicture["deadline"] {
  const { startedAtUs, deadlineUs, doneCount, recordCount } = poll;
  if (deadlineUs === null) return undefined;
  // If the work per record changed during the poll, only the present pace can place the deadline.
  const isSteady = Math.abs((nowUs - startedAtUs) / workUs - doneCount) < 2;
  const position = isSteady
    ? (deadlineUs - startedAtUs) / workUs
    : Math.max(0, doneCount + Math.round((deadlineUs - nowUs) / workUs));
  if (nowUs > deadlineUs)
    return { position, words: phrase("warn", "had to poll here", "too late") };
  const tone = position < recordCount ? "warn" : "quiet";
  return { position, words: phrase(tone, "must poll by here", "deadline") };
}

/** The coordinator does not notice a crash, so the consumer stays a member until its session expires. */
export const crashedMember = (client: string): MemberPicture => ({
  client,
  note: phrase("bad", "crashed, still a member", "still a member", "a member"),
  isCrashed: true,
});

/** Null once the member has left. One that has merely disconnected keeps its partitions until its session expires. */
export function externalMember(
  { name, clientId, changes }: ExternalMemberView,
  clients: readonly ClientView[],
): MemberPicture | null {
  const last = changes.at(-1);
  const count = last?.topics.flatMap(({ partitions }) => partitions).length ?? 0;
  if (last?.cause === "stopped" || last?.cause === "removed") return null;
  const client = clients.find(({ kind, what }) => kind === "guest" && what === clientId)?.name;
  if (client === undefined)
    return { client: "", note: phrase("bad", `${name} disconnected`, name) };
  return { client, note: phrase("quiet", `${name} ${readsText(count)}`, name) };
}

/** Broker processes report a group's members, but not their history. */
export const reportedMembers = (view: GroupView | undefined): readonly MemberPicture[] =>
  (view?.members ?? []).map(({ id, clientId = id, assignment }) => ({
    client: "",
    note: phrase("quiet", `${clientId} ${readsText(assignment?.length ?? 0)}`, clientId),
  }));

const readsText = (count: number): string =>
  `reads ${count} ${count === 1 ? "partition" : "partitions"}`;
