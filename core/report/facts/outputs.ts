import { groupBy } from "../../base/maps.ts";
import { utf8Decode } from "../../base/utf8.ts";
import type { BatchRecord } from "../../wire/index.ts";
import { includes, intersection, offsetsBetween, countOffsets } from "../offsetRanges.ts";
import type { Progress } from "./progress.ts";
import { recordContent, recordsIn } from "./recordContent.ts";
import type { SentRecord } from "./sentRecords.ts";

/** A record that a group fetched, and the records that were evidently written in response to it. */
export interface Input {
  readonly progress: Progress;
  readonly offset: number;
  readonly content: string;
  /** When the group first received it. */
  readonly fetchedAtUs: number;
  readonly outputs: SentRecord[];
}

/** Matching is skipped for a larger run, which is a load test and would make the report slow. */
const INPUTS_MAX = 10_000;
/** Identifiers are near the start of a value. */
const SCANNED_BYTES = 512;

/**
 * Matches the records that clients wrote to the fetched records that caused them. An output belongs to an
 * input in another topic if it was sent later and shares an identifier that no other input has.
 */
export function matchOutputs(
  all: readonly Progress[],
  sent: readonly SentRecord[],
): readonly Input[] {
  const groups = groupBy(
    all.filter(({ isGroup }) => isGroup),
    ({ name }) => name,
  );
  return [...groups.values()].flatMap((group) => {
    if (countOffsets(group.flatMap(({ fetched }) => fetched)) > INPUTS_MAX) return [];
    const fetched = group.flatMap(fetchedRecords);
    const owners = new Map<string, Input[]>();
    for (const { input, record } of fetched) {
      for (const word of recordWords(record)) {
        const known = owners.get(word);
        if (known === undefined) owners.set(word, [input]);
        // A word that different records share identifies none of them.
        else if (known[0]?.content === input.content) known.push(input);
        else known.length = 0;
      }
    }
    const topics = new Set(group.map(({ log }) => log.topic));
    for (const output of fetched.length === 0 ? [] : sent) {
      if (!topics.has(output.topic)) findSource(output, owners)?.outputs.push(output);
    }
    return fetched.map(({ input }) => input);
  });
}

function fetchedRecords(progress: Progress): { input: Input; record: BatchRecord }[] {
  const { log, fetched, fetches } = progress;
  const deliveries = fetches.filter(({ fromOffset, toOffset }) => toOffset > fromOffset);
  return log.kept
    .filter((one) => intersection(offsetsBetween(one.baseOffset, one.lastOffset + 1), fetched)[0])
    .flatMap(({ id }) => recordsIn(log.bytes.get(id) ?? null))
    .filter(({ offset }) => includes(fetched, offset))
    .map((record) => {
      const { offset } = record;
      const { request } = deliveries.find(
        (one) => one.fromOffset <= offset && offset < one.toOffset,
      )!;
      const content = recordContent(record);
      const input = { progress, offset, content, fetchedAtUs: request.endedAtUs, outputs: [] };
      return { input, record };
    });
}

/** The longest shared word decides. Identical inputs take one output each, in order. */
function findSource(output: SentRecord, owners: ReadonlyMap<string, Input[]>): Input | undefined {
  const { sentAtUs } = output.attempts[0]!;
  for (const word of recordWords(output.record).toSorted((a, b) => b.length - a.length)) {
    const inputs = owners.get(word)?.filter(({ fetchedAtUs }) => fetchedAtUs <= sentAtUs) ?? [];
    if (inputs.length > 0) return inputs.find(({ outputs }) => outputs.length === 0) ?? inputs[0];
  }
  return undefined;
}

/** The distinct words of a record's key and value, such as "order-17", "order" and "17". */
function recordWords({ key, value }: BatchRecord): string[] {
  const text = [key, value]
    .map((bytes) => (bytes === null ? "" : utf8Decode(bytes.subarray(0, SCANNED_BYTES))))
    .join(" ");
  return [...new Set([/[\w-]+/g, /[a-z\d]+/gi].flatMap((word) => text.match(word) ?? []))];
}
