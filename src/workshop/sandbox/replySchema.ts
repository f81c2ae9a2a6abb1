import * as v from "valibot";
import type { Action, Run } from "@chronik/core/sim";
import { actionError, completeRunOptions, runOptionsError } from "@chronik/core/sim/actions";
import type { Explanation, MessageView, RunView } from "@chronik/core/view";
import type { JobUpdate, Region } from "@chronik/core/workshop";
import type { FrameMessage } from "../../session/protocol.ts";
import { comparisonSchema } from "./comparisonSchema.ts";
import type { Reply } from "./protocol.ts";

const TEXT_MAX = 2_000;
const ITEMS_MAX = 20;

/** An edit may throw an error of any length, which is shortened instead of rejected. */
const text = v.pipe(
  v.string(),
  v.transform((whole) => (whole.length > TEXT_MAX ? `${whole.slice(0, TEXT_MAX)}…` : whole)),
);
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const traceHash = v.pipe(v.string(), v.regex(/^[0-9a-f]{0,16}$/));

const run: v.GenericSchema<unknown, Run> = v.object({
  seed: count,
  options: v.pipe(
    v.custom<Partial<Run["options"]>>((options) => runOptionsError(options) === null),
    v.transform((options) => completeRunOptions(options)),
  ),
  actions: v.array(v.custom<Action>((action) => actionError(action, "") === null)),
});

const counterexample = v.object({
  run,
  verdict: v.object({
    kind: v.picklist(["safety", "liveness", "anomaly", "exception"]),
    rule: text,
    meaning: text,
    text,
    atUs: count,
  }),
});

const few = <Item extends v.GenericSchema>(item: Item) =>
  v.pipe(v.array(item), v.maxLength(ITEMS_MAX));

const mistake = v.object({ verdict: text, text, isSafe: v.boolean() });
const testedCall = v.object({
  title: text,
  values: few(v.object({ name: text, value: text })),
  inputs: text,
  expected: text,
  actual: text,
  mistake: v.nullable(mistake),
});
const failedCall = v.object({ ...testedCall.entries, mistake });
const tests = v.object({
  examples: few(testedCall),
  callCount: count,
  failed: v.nullable(failedCall),
});

const tally = { runs: count, situations: count, tests: v.exactOptional(tests) };

const update: v.GenericSchema<unknown, JobUpdate> = v.variant("kind", [
  v.object({
    kind: v.literal("searching"),
    stage: v.exactOptional(text),
    actionsLeft: v.exactOptional(count),
    ...tally,
  }),
  // The allowance bounds the file, and the Workshop validates it like any other.
  v.object({
    kind: v.literal("failedStage"),
    stage: v.exactOptional(text),
    runFile: v.string(),
    ...tally,
  }),
  v.object({ kind: v.literal("shrinking"), counterexample, ...tally }),
  v.object({ kind: v.literal("passed"), ...tally }),
  v.object({ kind: v.literal("wrong"), call: failedCall, ...tally }),
  v.object({
    kind: v.literal("failed"),
    counterexample,
    foundActions: count,
    traceHash,
    comparison: comparisonSchema,
    ...tally,
  }),
  v.object({
    kind: v.literal("invalid"),
    region: v.custom<Region>((region) => typeof region === "string" && region.length < TEXT_MAX),
    message: text,
    line: count,
    column: count,
  }),
  v.object({ kind: v.literal("aborted"), cause: v.picklist(["memory", "engine"]), message: text }),
]);

const notice = v.variant("kind", [
  v.object({ kind: v.literal("forked"), atUs: count, name: text, from: text }),
  v.object({ kind: v.literal("undone"), atUs: count, name: text, from: text, kept: v.boolean() }),
  v.object({ kind: v.literal("redone"), atUs: count, name: text, from: text }),
  v.object({ kind: v.literal("refused"), message: text }),
  v.object({ kind: v.literal("cancelled"), atUs: count, opening: v.boolean() }),
]);

/** Views are too large for a schema. The page survives one that it cannot render (`App.recover`). */
const runView = v.custom<RunView>((value) => typeof value === "object" && value !== null);
const patch = v.custom<readonly unknown[]>(Array.isArray);
const explanation = v.custom<Explanation>((value) =>
  v.is(v.object({ question: v.object({ ref: v.string(), atUs: count }) }), value),
);

/** Has no "file" message, which the page would save as a download. */
const sessionMessage: v.GenericSchema<unknown, FrameMessage> = v.variant("kind", [
  v.object({ kind: v.literal("progress"), commandId: count, atUs: count, toUs: count }),
  v.object({ kind: v.literal("failure"), message: text, run: v.null(), atUs: count }),
  v.object({
    kind: v.literal("frame"),
    commandId: count,
    unfinishedId: v.exactOptional(count),
    nowUs: count,
    endUs: count,
    inPast: v.boolean(),
    exact: v.boolean(),
    halted: v.boolean(),
    isFull: v.exactOptional(v.literal(true)),
    traceHash,
    patch: v.nullable(patch),
    branch: v.nullable(
      v.object({
        name: text,
        run,
        time: v.nullable(runView),
        others: v.array(v.object({ name: text, forkedAtUs: count, endUs: count, label: text })),
        skipped: v.array(v.object({ index: count, atUs: count, reason: text })),
      }),
    ),
    comparison: v.union([
      v.null(),
      v.literal("off"),
      v.object({
        name: text,
        changes: v.object({ mine: text, other: text }),
        isAtEnd: v.boolean(),
        isFirst: v.boolean(),
        patch,
      }),
    ]),
    notice: v.nullable(notice),
    actedMessage: v.optional(count),
    cue: v.null(),
    attempt: v.null(),
    explanation: v.optional(explanation),
    message: v.nullish(
      v.custom<MessageView>((value) => v.is(v.object({ flight: v.object({ id: count }) }), value)),
    ),
  }),
]);

export const replySchema: v.GenericSchema<unknown, Reply> = v.variant("kind", [
  v.object({ kind: v.literal("alive") }),
  v.object({ kind: v.literal("runaway"), line: count }),
  v.object({ kind: v.literal("started"), id: count }),
  v.object({ kind: v.literal("update"), id: count, update }),
  v.object({ kind: v.literal("session"), message: sessionMessage }),
]);
