import { recoverWal, segmentOfFileName } from "../../wal/index.ts";
import type { NodeId } from "../../base/ids.ts";
import type { DiskFile } from "../../machines/disk/diskFaults.ts";
import type { DiskCutView } from "../model/disk.ts";

/**
 * Runs WAL recovery as if the last segment ended at `atByte`. Only the last segment can be incomplete,
 * because each one is synced before the next is created.
 */
export function diskCut(
  files: readonly DiskFile[],
  node: NodeId,
  atByte: number,
): DiskCutView | null {
  const logs = files
    .flatMap((file) => {
      const segment = segmentOfFileName(file.name);
      return segment === null ? [] : [{ ...file, segment }];
    })
    .sort((one, other) => one.segment - other.segment);
  const last = logs.at(-1);
  if (last === undefined) return null;
  const sizeBytes = Math.min(atByte, last.sizeBytes);
  const image = new Map(
    logs.map((file) => [
      file.name,
      file.bytes.slice(0, file === last ? sizeBytes : file.sizeBytes),
    ]),
  );
  let recordCount = 0;
  let lastSequence = 0;
  const recovery = recoverWal(image, { node }, ({ sequence }) => {
    recordCount++;
    lastSequence = sequence;
  });
  const found = { atByte: sizeBytes, recordCount, lastSequence };
  if (recovery.outcome !== "damaged") {
    return { ...found, tornBytes: recovery.report.cutBytes, problem: null };
  }
  // The older segments were removed by a record that lies beyond `atByte`, so this recovery cannot be
  // simulated.
  const isRemoved = recovery.reason === "segmentMissing" && recovery.segment < logs[0]!.segment;
  return { ...found, tornBytes: 0, problem: isRemoved ? REMOVED : recovery.sentence };
}

const REMOVED = "The older segments have since been removed.";
