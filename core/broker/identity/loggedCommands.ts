import { decodeEntryData } from "../../metadata/codec.ts";
import type { MetadataCommand } from "../../metadata/index.ts";
import type { Entry } from "../../raft/index.ts";

/** The commands in a range of the metadata log; none if reading the range returned an error. */
export function commandsIn(entries: readonly Entry[] | string): MetadataCommand[] {
  if (typeof entries === "string") return [];
  return entries.flatMap(({ type, data }) => {
    const result = type === "EntryNormal" ? decodeEntryData(data) : null;
    return result?.ok === true ? result.command : [];
  });
}
