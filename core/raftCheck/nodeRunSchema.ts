/** The lines of a node run file. Unknown fields are ignored outside the options and actions, so a later release can add some. */
import {
  array,
  atLeast,
  boolean,
  choice,
  custom,
  integer,
  isRecord,
  nullable,
  oneOf,
  optional,
  recordError,
  text,
} from "../base/field.ts";
import type { Field, FieldTable } from "../base/field.ts";
import { actionError, TIME_MAX_US } from "../actions/actions.ts";
import { NODES_MAX } from "../machines/options/runOptions.ts";
import { RUN_HEADER_FIELDS, runOptionsError } from "../run/runSchema.ts";
import { STORED_DEFAULTS } from "../run/runText.ts";
import { fieldsError } from "./exchange.ts";
import { NODE_RUN_FORMAT } from "./formatNodeRun.ts";
import { CLIENT_COUNT, namesIn, RUN_STEPS_MAX, STAGES } from "./protocol.ts";
import { NODE_STATUSES } from "./recording.ts";

type Line = Readonly<Record<string, unknown>>;

const string = text(() => true, "a string");
const number = custom(Number.isFinite, "a number");
const count = atLeast(0);
const time = integer(0, TIME_MAX_US);
const key = text(({ length }) => length <= 20, "a string of at most 20 characters");
const record = (table: FieldTable): Field<unknown> =>
  custom(
    (value) => isRecord(value) && fieldsError(table, value, "") === null,
    `an object with a valid ${Object.keys(table).join(", ")}`,
  );
const listOf = <Item>(item: Field<Item>): Field<readonly Item[]> => array(item, "an array");
const body = record({ type: string });

const { release, seed, viewAtUs } = RUN_HEADER_FIELDS;
const HEADER: FieldTable = {
  format: text(
    (format) => format === NODE_RUN_FORMAT,
    `${NODE_RUN_FORMAT}, so "raft check" did not write this file`,
  ),
  version: choice({ 1: 1, 2: 2 }),
  release,
  seed,
  options: custom(isRecord, "an object"),
  verdict: record({
    kind: oneOf(["safety", "liveness", "exception"]),
    rule: string,
    meaning: string,
    text: string,
    atUs: time,
    nodes: optional(listOf(integer(1, NODES_MAX))),
    position: optional(count),
    figure2: optional(string),
    notes: optional(listOf(string)),
    stall: optional(
      record({
        node: string,
        text: string,
        count,
        sinceUs: time,
        messages: listOf(record({ id: count, src: string, dest: string, body })),
      }),
    ),
  }),
  isShrunk: boolean,
  viewAtUs,
};

const OWN_OPTIONS: FieldTable = {
  stage: oneOf(STAGES),
  maxEntries: count,
  threadDelayMs: count,
  reordersMessages: boolean,
};

const CALL: FieldTable = {
  kind: string,
  method: oneOf(["read", "write", "cas", "expire", "finish"]),
  node: integer(0, NODES_MAX),
  atUs: time,
};

export function headerError(header: unknown): string | null {
  if (!isRecord(header)) return "the header is not an object";
  const { format, version } = header;
  if (format === NODE_RUN_FORMAT && typeof version === "string")
    return "version is a string, but must be the number 1 or 2, without quotes";
  if (format === NODE_RUN_FORMAT && typeof version === "number" && version >= 3)
    return `version is not 1 or 2 but ${version}, so the file needs a later release`;
  const table = version === 1 ? HEADER : { ...HEADER, steps: integer(1, RUN_STEPS_MAX + 1) };
  return fieldsError(table, header, "") ?? optionsError(header["options"] as Line);
}

function optionsError(options: Readonly<Record<string, unknown>>): string | null {
  const { stage, maxEntries = 0, threadDelayMs = 0, reordersMessages = false, ...shared } = options;
  const own = { stage, maxEntries, threadDelayMs, reordersMessages };
  return (
    recordError(OWN_OPTIONS, own, "options", "the options") ??
    runOptionsError(shared, "options", STORED_DEFAULTS)
  );
}

/** Returns the validator for the lines after the header. */
export function lineValidator(
  nodeCount: number,
  version: number,
): (line: unknown) => string | null {
  const node = integer(1, nodeCount);
  const names = [...namesIn(nodeCount)];
  const motion = {
    id: count,
    arrivesAtUs: count,
    heldAtUs: nullable(time),
    movesFromUs: time,
    movesFromFraction: number,
  };
  const exchangeWith = (dest: Field<string>): FieldTable => ({
    in: record({ step: count, src: string, dest, body }),
    out: custom(Array.isArray, "an array"),
    stderr: optional(string),
  });
  const untimedStep = exchangeWith(version === 1 ? string : text((dest) => dest === "all", "all"));
  // By the field that only this kind of line has.
  const tables = Object.entries<FieldTable>({
    statuses: {
      atUs: time,
      statuses: listOf(oneOf(NODE_STATUSES)),
      cuts: listOf(record({ nodes: listOf(node), sinceUs: time })),
      links: listOf(
        record({ from: node, to: node, isCut: boolean, lossPercent: count, extraLatencyUs: count }),
      ),
    },
    client: {
      client: integer(1, CLIENT_COUNT),
      atUs: time,
      request: optional(
        record({
          type: oneOf(["read", "write", "cas"]),
          key,
          value: optional(number),
          from: optional(number),
          to: optional(number),
        }),
      ),
      result: optional(record({ type: string, value: optional(number) })),
    },
    body: {
      ...motion,
      from: oneOf(names),
      to: oneOf(names),
      body,
      original: nullable(count),
      sentAtUs: time,
      lostAtUs: nullable(time),
    },
    untilUs: { ...motion, untilUs: time },
    sent: {
      ...exchangeWith(oneOf(names.slice(0, nodeCount))),
      atUs: time,
      doneAtUs: nullable(time),
      timer: nullable(record({ setAtUs: number, expiresAtUs: number })),
      cause: nullable(count),
      sent: listOf(count),
    },
  });
  let lastActionUs = 0;
  return (line) => {
    if (!isRecord(line)) return "the line is not an object";
    if (!("kind" in line))
      return fieldsError(tables.find(([field]) => field in line)?.[1] ?? untimedStep, line, "");
    const { kind, method, atUs } = line;
    if (typeof atUs !== "number") return "atUs is not a number";
    if (atUs < lastActionUs) return "the actions are not in time order";
    lastActionUs = atUs;
    if (kind !== "call") return actionError(line, "");
    const fields =
      method === "finish" ? { staysIdle: boolean } : method === "expire" ? {} : { key };
    return recordError({ ...CALL, ...fields }, line, "", "the call");
  };
}
