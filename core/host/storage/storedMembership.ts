import { isDeepStrictEqual } from "node:util";
import { crc32c } from "../../base/crc32c.ts";
import type { Index } from "../../base/ids.ts";
import { utf8Decode, utf8Encode } from "../../base/utf8.ts";
import type { WalStorage } from "../../broker/storage/walStorage.ts";
import { NO_LIMIT_BYTES } from "../../raft/index.ts";
import type { ConfState } from "../../raft/index.ts";
import { confStateAfter } from "../../raft/membership/membership.ts";
import { isConfChange } from "../../raft/message.ts";

export const REJECTIONS_FILE = "rejected-changes";

/** The membership after each change that the host did not apply as logged, by the index of that change. */
export type Rejections = ReadonlyMap<Index, ConfState>;

/** Replays the changes between the snapshot and entry `index`. Returns the membership, or why it is unknown. */
export function membershipAt(
  index: Index,
  log: WalStorage,
  rejections: Rejections,
): ConfState | string {
  const { metadata } = log.snapshot();
  let { confState } = metadata;
  if (index <= metadata.index) return confState;
  const entries = log.entries((metadata.index + 1) as Index, (index + 1) as Index, NO_LIMIT_BYTES);
  if (typeof entries === "string") return `entry ${index} is ${entries}`;
  for (const entry of entries.filter(isConfChange)) {
    const next = rejections.get(entry.index) ?? confStateAfter(confState, entry);
    if ("error" in next) return `the change in entry ${entry.index} is invalid (${next.error})`;
    confState = next;
  }
  return confState;
}

export function isSameMembership(a: ConfState, b: ConfState): boolean {
  const lists = ["voters", "learners", "votersOutgoing", "learnersNext"] as const;
  return (
    a.autoLeave === b.autoLeave &&
    lists.every((list) => isDeepStrictEqual(new Set(a[list]), new Set(b[list])))
  );
}

/** A line with a checksum, and a line of JSON. */
export function encodeRejections(rejections: Rejections): Uint8Array {
  const json = JSON.stringify([...rejections]);
  return utf8Encode(`${checksumOf(json)}\n${json}\n`);
}

/** Returns null if the file is corrupt. */
export function decodeRejections(file: Uint8Array | undefined): Rejections | null {
  if (file === undefined) return new Map();
  const [checksum, json] = utf8Decode(file).split("\n");
  return json && checksum === checksumOf(json) ? new Map(JSON.parse(json)) : null;
}

const checksumOf = (text: string): string => crc32c(utf8Encode(text)).toString(16);
