import type { Comparison, Region } from "@chronik/core/workshop";
import * as v from "valibot";

const TEXT_MAX = 300;
const LANES_MAX = 10;
const ROWS_MAX = 48;
const ITEMS_MAX = 600;
const ROW_HEIGHT_MAX = 20_000;

const text = v.pipe(v.string(), v.maxLength(TEXT_MAX));
const upTo = (max: number) => v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(max));
const count = upTo(Number.MAX_SAFE_INTEGER);
const list = <Item extends v.GenericSchema>(item: Item, max: number) =>
  v.pipe(v.array(item), v.maxLength(max));

const cell = v.object({
  position: count,
  term: count,
  state: v.picklist(["committed", "uncommitted", "unsynced", "removed", "missing", "compacted"]),
});

const place = v.object({ lane: upTo(LANES_MAX), row: upTo(ROWS_MAX), y: upTo(ROW_HEIGHT_MAX) });

const glyph = v.variant("kind", [
  v.object({
    kind: v.literal("node"),
    term: count,
    role: v.picklist(["follower", "preCandidate", "candidate", "leader", "outOfIsr"]),
    condition: v.picklist(["up", "paused", "down", "stopped"]),
  }),
  v.object({ kind: v.literal("cells"), cells: list(cell, 2) }),
  v.object({ kind: v.literal("result"), text }),
  v.object({ kind: v.literal("tag"), text }),
  v.object({ kind: v.literal("synced"), term: count }),
]);

const arrow = v.object({
  from: place,
  to: place,
  kind: v.picklist([
    "vote",
    "preVote",
    "append",
    "heartbeat",
    "snapshot",
    "produce",
    "fetch",
    "client",
  ]),
  answer: v.boolean(),
  refused: v.boolean(),
  fate: v.picklist(["arrived", "lost", "pending"]),
  fault: v.nullable(v.picklist(["held", "duplicate"])),
  title: text,
});

const span = v.object({
  kind: v.picklist(["up", "down", "unsynced", "cut"]),
  from: place,
  to: place,
  term: v.nullable(count),
  label: v.exactOptional(text),
});

const ladder = v.object({
  outcome: text,
  isViolated: v.boolean(),
  marks: list(
    v.object({
      ...place.entries,
      glyph,
      note: text,
      shortNote: v.exactOptional(text),
      isFaulty: v.boolean(),
    }),
    ITEMS_MAX,
  ),
  arrows: list(arrow, ITEMS_MAX),
  spans: list(span, ITEMS_MAX),
  remarks: list(text, ROWS_MAX),
  story: list(text, ROWS_MAX),
});

const row = v.object({
  kind: v.picklist(["start", "action", "difference", "sequel", "violation", "state"]),
  step: count,
  title: text,
  detail: text,
  height: upTo(ROW_HEIGHT_MAX),
});

const difference = v.object({
  region: v.custom<Region>((region) => v.is(text, region) && /^core\/.+\.ts#.+$/.test(region)),
  atUs: count,
  node: v.nullable(text),
  call: text,
  values: list(v.object({ name: text, value: text }), 12),
  edited: text,
  reference: text,
  line: v.nullable(count),
});

const context = v.object({
  step: count,
  logs: list(v.object({ node: text, role: text, cells: list(cell, 5) }), 2),
  edited: text,
  reference: text,
});

/** Edited code can forge a comparison, so every list, text and coordinate has a bound. */
export const comparisonSchema: v.GenericSchema<unknown, Comparison> = v.object({
  difference: v.nullable(difference),
  context: v.nullable(context),
  partition: v.nullable(text),
  showsStableOffset: v.boolean(),
  lanes: v.pipe(list(text, LANES_MAX), v.minLength(1)),
  steps: count,
  rows: v.pipe(list(row, ROWS_MAX), v.minLength(1)),
  forkRow: upTo(ROWS_MAX),
  edited: ladder,
  reference: ladder,
});
