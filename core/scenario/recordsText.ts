import { nodeName } from "../base/format.ts";
import { groupBy } from "../base/maps.ts";
import type { ReplicaLog } from "../broker/index.ts";
import type { PartitionKey } from "../metadata/clusterMetadata.ts";
import { decodeCompressedBatch } from "../wire/codecs.ts";
import { readMarker } from "../wire/recordBatch.ts";
import { textOf, valueName } from "../clients/records.ts";
import type { World } from "../world/world.ts";
import { formatRange } from "./logText.ts";

/** A record in a replica, with its name in transcripts. */
interface HeldRecord {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly name: string;
}

/**
 * Lists each node's records of a partition by epoch. For a crashed node, these are what a restart would
 * recover.
 */
export function recordsText(world: World, key: PartitionKey): string {
  const rows = world.processes.map(({ node, broker, remains }) => {
    const log = (broker ?? remains)?.replicas.get(key);
    const state = broker === null ? " (down)" : "";
    return `${nodeName(node)}${state}  ${log === undefined ? "nothing" : epochsText(log)}\n`;
  });
  return rows.join("");
}

function epochsText(log: ReplicaLog): string {
  const epochs = groupBy(recordsOf(log), ({ leaderEpoch }) => leaderEpoch);
  if (epochs.size === 0) return "empty";
  const parts = [...epochs].map(([epoch, records]) => {
    const at = formatRange(records[0].offset, records.at(-1)!.offset);
    return `epoch ${epoch}, offset ${at}: ${namesText(records.map(({ name }) => name))}`;
  });
  return parts.join("; ");
}

/** The records whose batches are in memory. */
export function recordsOf({ batches }: ReplicaLog): readonly HeldRecord[] {
  return batches.flatMap(({ bytes, leaderEpoch }) => {
    const decoded = bytes === null ? null : decodeCompressedBatch(bytes);
    if (decoded?.ok !== true) return [];
    const marker = readMarker(bytes!);
    return decoded.batch.records.map(({ offset, key, value }) => {
      if (marker !== null)
        return { offset, leaderEpoch, name: marker.isCommit ? "COMMIT" : "ABORT" };
      return { offset, leaderEpoch, name: nameOf(textOf(key), textOf(value)) };
    });
  });
}

/** Names a generated record like "c2-17", and any other record "key=value". */
export function nameOf(key: string | null, value: string): string {
  const name = valueName(value);
  return numbered(name) === null ? `${key ?? ""}=${name}` : name;
}

/** Joins record names, abbreviating consecutive generated records: "c2-1..c2-50 a=1". */
export function namesText(names: readonly string[]): string {
  const parts: string[] = [];
  for (let from = 0; from < names.length;) {
    let to = from;
    while (to + 1 < names.length && isNext(names[to]!, names[to + 1]!)) to++;
    parts.push(from === to ? names[from]! : `${names[from]}..${names[to]}`);
    from = to + 1;
  }
  return parts.join(" ");
}

function isNext(name: string, next: string): boolean {
  const [a, b] = [numbered(name), numbered(next)];
  return a !== null && b !== null && a.client === b.client && b.number === a.number + 1;
}

function numbered(name: string): { readonly client: string; readonly number: number } | null {
  const [, client, number] = /^(c\d+)-(\d+)$/.exec(name) ?? [];
  return client === undefined ? null : { client, number: Number(number) };
}
