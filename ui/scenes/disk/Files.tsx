import type { DiskFileView, DiskView } from "@chronik/core/view";
import { sum } from "d3-array";
import type { ReactNode } from "react";
import { bytesText } from "../../shared/timeText.ts";

/** Earlier files of each kind are only counted. */
const FILES_MAX = 3;

/** The log's segments and the other files, filled to their sizes. */
export function Files({ disk }: { readonly disk: DiskView }): ReactNode {
  const { segments, otherFiles, removedSegmentCount, segmentBytesMax } = disk;
  const ofPartitions = otherFiles.filter(({ partition }) => partition !== undefined);
  const others = otherFiles.filter(({ partition }) => partition === undefined);
  const listed = [...segments.slice(-FILES_MAX), ...others.slice(-FILES_MAX)];
  const hiddenCount = segments.length + others.length - listed.length;
  const shown = [...listed, ...(ofPartitions.length > 1 ? [folded(ofPartitions)] : ofPartitions)];
  return (
    <ul className="disk-files" aria-label="Files">
      {removedSegmentCount === 0 ? null : <li>{removedSegmentCount} removed</li>}
      {hiddenCount === 0 ? null : <li>{hiddenCount} older</li>}
      {shown.map((file) => {
        const { id, text, sizeBytes, durableBytes, liedBytes, isNameDurable } = file;
        const capacity = Math.max(1, sizeBytes, "segment" in file ? segmentBytesMax : 0);
        const parts = {
          durable: durableBytes,
          lied: liedBytes,
          cache: sizeBytes - durableBytes - liedBytes,
        };
        return (
          <li key={id} className="disk-file" title={fileText(file)}>
            <span className={isNameDurable ? "disk-fill" : "disk-fill is-nameless"}>
              {Object.entries(parts).map(([state, bytes]) =>
                bytes === 0 ? null : (
                  <i
                    key={state}
                    className={`is-${state}`}
                    style={{ width: `${(100 * bytes) / capacity}%` }}
                  />
                ),
              )}
            </span>
            {text} · {bytesText(sizeBytes)}
          </li>
        );
      })}
    </ul>
  );
}

/** The partitions' files as one, because there can be hundreds. */
function folded(files: readonly DiskFileView[]): DiskFileView {
  const text = `${files.length} partition files`;
  return {
    id: "partitions",
    file: text,
    text,
    sizeBytes: sum(files, (one) => one.sizeBytes),
    durableBytes: sum(files, (one) => one.durableBytes),
    liedBytes: sum(files, (one) => one.liedBytes),
    isNameDurable: files.every((one) => one.isNameDurable),
  };
}

function fileText({
  file,
  sizeBytes,
  durableBytes,
  liedBytes,
  isNameDurable,
}: DiskFileView): string {
  const parts = [`${file}: ${sizeBytes} bytes, ${durableBytes} of them durable`];
  if (liedBytes > 0) parts.push(`${liedBytes} falsely reported as durable`);
  if (!isNameDurable) parts.push("directory entry not synced yet");
  return parts.join(", ");
}
