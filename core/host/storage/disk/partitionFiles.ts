import { groupBy } from "../../../base/maps.ts";
import { NO_TOPIC_ID } from "../../../metadata/clusterMetadata.ts";
import {
  HEADER_BYTES_MAX,
  readPartitionSegmentHeader,
  segmentPrefix,
} from "../../../broker/segments/segmentFile.ts";
import { DirectoryImage } from "./directoryImage.ts";

/** A segment, its replacement, its index, or the log's compaction checkpoint. See `segmentPrefix`. */
const FILE_NAME =
  /^([\w.-]+-\d+(?:\.g\d+(?:s\d+)?)?\.[0-9a-f]{8})\.(?:\d{20}(?:(?:\.first)?\.log(?:\.new)?|\.index)|compacted\.new)$/;
const PREFIX = /^(.+)-\d+(?:\.g\d+(?:s\d+)?)?\.([0-9a-f]{8})$/;
/** The magic numbers of all these files start with "CHP". */
const MAGIC = [0x43, 0x48, 0x50];

/** The files with one prefix, which either belong to one of the broker's logs, or are foreign. */
interface Log {
  readonly prefix: string;
  readonly files: readonly string[];
  /** The prefix according to the segments' headers; null if none is intact. */
  readonly proven: string | null;
}

/**
 * Selects the files of the broker's partitions, including its leftovers. The name cannot decide, because
 * "saved-orders-0.…" may be a copy, or belong to the topic "saved-orders". The first evidence that exists does:
 *
 * 1. An intact segment header states the topic, its ID and the partition for which the file was written.
 * 2. No two topics have the same ID, so another log's header may show which topic has the ID in the name.
 * 3. An interrupted write leaves only zeros and the broker's own bytes.
 */
export function selectPartitionFiles(folder: string, names: readonly string[]): string[] {
  const image = new DirectoryImage(folder, names);
  const logs: Log[] = [];
  for (const [prefix, files] of groupBy(names, (name) => FILE_NAME.exec(name)?.[1])) {
    if (prefix !== undefined) logs.push({ prefix, files, proven: prove(image, prefix, files) });
  }
  const topicsById = groupBy(
    logs.flatMap(({ proven }) => (proven === null ? [] : topicOf(proven))),
    ({ id }) => id,
  );
  const isOwn = ({ prefix, files, proven }: Log): boolean => {
    if (proven !== null) return proven === withoutGroup(prefix);
    const { name, id } = topicOf(prefix);
    const known = NO_TOPIC_ID.startsWith(id) ? undefined : topicsById.get(id);
    if (known !== undefined) return known.some((topic) => topic.name === name);
    return files.some((file) => mayBeOwn(headOf(image, file)));
  };
  return logs.filter(isOwn).flatMap(({ files }) => files);
}

/** One matching header is enough, so that recovery gets to report any other file of that log as corrupt. */
function prove(image: DirectoryImage, prefix: string, files: readonly string[]): string | null {
  let proven: string | null = null;
  for (const file of files.filter((name) => name.includes(".log", prefix.length))) {
    const header = readPartitionSegmentHeader(headOf(image, file));
    if (typeof header !== "string") proven = segmentPrefix(header);
    if (proven === withoutGroup(prefix)) break;
  }
  return proven;
}

/** A header does not name the Raft group. */
const withoutGroup = (prefix: string): string => prefix.replace(/\.g\d+(s\d+)?(?=\.\w+$)/, "");

function topicOf(prefix: string): { readonly name: string; readonly id: string } {
  const [, name = "", id = ""] = PREFIX.exec(prefix) ?? [];
  return { name, id };
}

/** One wrong byte is allowed, so that a flipped bit is reported as corruption. */
function mayBeOwn(head: Uint8Array): boolean {
  const isTorn = MAGIC.every((byte, at) => [byte, 0, undefined].includes(head[at]));
  return isTorn || MAGIC.filter((byte, at) => head[at] !== byte).length === 1;
}

/** An unreadable file gives no evidence. If it is the broker's, recovery reports the error. */
function headOf(image: DirectoryImage, file: string): Uint8Array {
  try {
    return image.read(file, 0, HEADER_BYTES_MAX);
  } catch {
    return new Uint8Array();
  }
}
