import type { Actor } from "../../../../core/explore/faults/actor.ts";
import { assert } from "../../../../core/base/assert.ts";
import { offset } from "../../../../core/base/ids.ts";
import type { ReplicaLog } from "../../../../core/broker/index.ts";
import { SegmentReader } from "../../../../core/broker/segments/segmentReader.ts";
import { decodeCompressedBatch } from "../../../../core/wire/codecs.ts";
import { splitBatches } from "../../../../core/wire/index.ts";
import type { RecordBatch } from "../../../../core/wire/index.ts";
import type { DiskProbe } from "../../../../core/machines/disk/diskFaults.ts";
import { mostUpToDateBroker } from "../../../../core/machines/node/mostUpToDateBroker.ts";
import { waitForEvent } from "./script.ts";

const READ_BYTES_MAX = 1_000_000;
const SETTLE_US_MAX = 10_000_000;

/**
 * Runs the world until all disks are idle, because a log uses a file's new name before the rename has
 * completed. A lagging voter's disk is also idle between the pieces of its copy.
 */
export function settleDisks(actor: Actor): void {
  const { world } = actor;
  const untilUs = world.nowUs + SETTLE_US_MAX;
  const isBusy = (): boolean =>
    world.processes.some(
      ({ node, broker }) =>
        world.writes(node).some(({ endsAtUs }) => endsAtUs > world.nowUs) ||
        [...(broker?.replicas.values() ?? [])].some(({ incoming }) => incoming !== null),
    ) ||
    [...(mostUpToDateBroker(world.processes)?.metadata.partitions.values() ?? [])].some(
      ({ lagging = [] }) => lagging.length > 0,
    );
  while (isBusy() && world.nowUs < untilUs && waitForEvent(actor));
}

/** The batches of a log, including those that are only on disk, up to the first one that cannot be read. */
export function storedBatches(log: ReplicaLog, { files }: DiskProbe): readonly RecordBatch[] {
  const reader = new SegmentReader({ mayCompleteRequests: false }, () => 0);
  const batches: RecordBatch[] = [];
  for (let from = log.firstOffset; from < log.logEndOffset;) {
    const ticket = reader.request(log, from, log.logEndOffset, READ_BYTES_MAX);
    for (let read = reader.nextOperation(); read !== null; read = reader.nextOperation()) {
      assert(read.kind === "read", "a reader only reads");
      const { position, sizeBytes } = read;
      const file = files.find(({ name }) => name === read.file);
      const bytes = file?.bytes.slice(position, position + sizeBytes) ?? null;
      reader.complete({ id: read.id, error: null, bytes });
    }
    const split = ticket.result === "waiting" ? null : splitBatches(ticket.result);
    if (split?.ok !== true || split.batches.length === 0) return batches;
    for (const bytes of split.batches) {
      const decoded = decodeCompressedBatch(bytes);
      if (!decoded.ok) return batches;
      batches.push(decoded.batch);
      from = offset(decoded.batch.header.lastOffset + 1);
    }
  }
  return batches;
}
