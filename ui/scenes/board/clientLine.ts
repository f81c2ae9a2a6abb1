import type { PartitionView, RequestView, SentRecordView, WorldView } from "@chronik/core/view";
import type { PageState } from "../../page.ts";
import { awaitedText } from "../../panels/request/pendingText.ts";
import { hasFailed } from "../../panels/request/requestRows.ts";

export const recordOf = (
  world: WorldView | null,
  { operation }: RequestView,
): SentRecordView | undefined => world?.sent.find(({ id }) => id === operation);

/**
 * The request that the client's line shows, out of `requests`, which are newest first. The line omits the setup and
 * a successful change, which the headline reports. It then shows a record that has outlasted its leader, if any.
 */
export function shownRequest(
  world: WorldView | null,
  requests: readonly RequestView[],
): RequestView | undefined {
  const [newest] = requests;
  if (world === null || newest === undefined) return undefined;
  const isChange = ["createTopics", "alterConfigs", "admin"].includes(newest.kind);
  const hasSucceeded = newest.state === "ok" && recordOf(world, newest)?.isLost !== true;
  if (!hasSucceeded || !(isChange || newest.isSetup)) return newest;
  return requests.find((request) => {
    const partition = world.partitions[request.target];
    const isAcknowledged = request.state === "ok" && recordOf(world, request)?.offset != null;
    return isAcknowledged && partition !== undefined && !isLedBy(request.to, partition);
  });
}

/** A sentence about a request. For a record, the record's tile is its subject. */
export function clientLine(state: PageState, request: RequestView): string {
  const record = recordOf(state.world, request);
  if (record === undefined) return request.sentence ?? request.text;
  if (record.isLost) return `lost, though ${record.state}`;
  if (request.state === "waiting") return awaitedText(state, request, record.key);
  const { acks, to, errorName, text } = request;
  if (hasFailed(request)) return errorName === null ? text : `failed with ${errorName}`;
  if (acks === "0") return `sent to ${to}`;
  const partition = state.world?.partitions[record.partition];
  const copies = partition === undefined ? null : runningCopies(record, partition);
  if (partition === undefined || copies === null) return `acknowledged by ${to}`;
  const place = `on ${copies || "no"} running ${copies === 1 || copies === 0 ? "node" : "nodes"}`;
  return isLedBy(to, partition) ? `is ${place}` : `acknowledged by ${to}, and\nnow ${place}`;
}

const isLedBy = (node: string, { leader, leaderAlive }: PartitionView): boolean =>
  leader === node && leaderAlive;

/** Null if the view does not show what every running replica has at the record's offset. */
function runningCopies(
  { offset, copies }: SentRecordView,
  { mode, replicaLogs }: PartitionView,
): number | null {
  // A Raft follower holds a record in its Raft log before its replica shows it.
  if (offset === null || mode === "raft") return null;
  const found = replicaLogs
    .filter((log) => log.alive && log.logStartOffset <= offset && offset < log.logEndOffset)
    .map(({ records }) => records.find((one) => one.offset === offset));
  if (found.includes(undefined)) return null;
  const epochs = copies.filter((copy) => copy.offset === offset).map((copy) => copy.leaderEpoch);
  // The record may be older than the history that is kept.
  return epochs.length === 0
    ? null
    : found.filter((one) => epochs.includes(one!.leaderEpoch)).length;
}
