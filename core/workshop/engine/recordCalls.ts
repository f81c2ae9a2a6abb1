import { RaftLog } from "../../raft/log/log.ts";
import { Nodes } from "../../world/nodes.ts";
import { NodeProcess } from "../../machines/node/process.ts";
import type { Run } from "../../run/run.ts";
import { World } from "../../world/world.ts";
import type { Edit, Region } from "../task.ts";
import { addProbes } from "./addProbes.ts";
import type { Probe } from "./addProbes.ts";
import { applyEdit, guarded } from "./applyEdit.ts";
import { compile, link } from "./compile.ts";
import { describeValue } from "./describeValue.ts";
import { SLOTS } from "./slots.ts";
import type { RegionFunction, Slot } from "./slots.ts";

/** One call of a region's function. All values are text, because the objects change after the call. */
export interface Call {
  readonly slot: Slot;
  readonly atUs: number;
  readonly node: string | null;
  readonly args: readonly string[];
  /** The values of the expressions that the function evaluated. */
  readonly reads: Map<string, string[]>;
  /** The calls and assignments that the function made for their effect. */
  readonly effects: { readonly text: string; readonly line: number }[];
  /** The public fields of `this` and of the arguments after the call, by path. */
  readonly state: Map<string, string>;
  result: string;
  hasThrown?: boolean;
  /** The line that returned. */
  line: number | null;
}

/** These bound the memory and time for a function that is called very often or loops for long. */
const CALLS_MAX = 20_000;
const EFFECTS_MAX = 200;
const VALUES_MAX = 9;
const STATE_DEPTH = 2;

/**
 * Plays a run with an edit that is known to compile, and returns the calls of the edited functions in the order
 * in which they ended. Afterward, the shipped code is active.
 */
export function recordCalls(edit: Edit, run: Run, untilUs: number): readonly Call[] {
  const calls: Call[] = [];
  let world: World | null = null;
  let node: string | null = null;
  let current: Call | null = null;
  const probe = probeOf(() => current);

  function recorded(slot: Slot, edited: RegionFunction): RegionFunction {
    return function (...args) {
      const caller = current;
      const call = calls.length < CALLS_MAX ? newCall(slot, world?.nowUs ?? 0, node, args) : null;
      current = call;
      try {
        const result = edited.apply(this, args);
        if (call !== null) endCall(call, result, this, args);
        return result;
      } catch (error) {
        if (call !== null) {
          call.result = `throws ${error instanceof Error ? error.name : "a value"}`;
          call.hasThrown = true;
        }
        throw error;
      } finally {
        current = caller;
        if (call !== null) calls.push(call);
      }
    };
  }

  applyEdit({});
  const assigned = new Set<string>();
  for (const [region, text] of Object.entries(edit) as [Region, string][]) {
    const slot = SLOTS.get(region)!;
    const probed = link(slot, addProbes(compile(slot, text)), text, assigned, { __probe: probe });
    slot.replacement = guarded(slot, recorded(slot, probed));
  }
  const stopWatching = watchNodes((process) => (node = process && `n${process.node}`));
  try {
    world = new World(run, { keepRecent: false });
    world.runUntil(untilUs);
  } catch {
    // The verdict reports the exception; only the calls before it matter here.
  } finally {
    stopWatching();
    applyEdit({});
  }
  return calls;
}

function newCall(slot: Slot, atUs: number, node: string | null, args: unknown[]): Call {
  return {
    slot,
    atUs,
    node,
    args: args.map((value) => describeValue(value)),
    reads: new Map(),
    effects: [],
    state: new Map(),
    result: "",
    line: null,
  };
}

function endCall(call: Call, result: unknown, self: unknown, args: readonly unknown[]): void {
  call.result = describeValue(result, 2);
  addState(call.state, "this", self, STATE_DEPTH);
  for (const [at, name] of call.slot.parameters.entries()) {
    if (!name.startsWith("{")) addState(call.state, name, args[at], STATE_DEPTH);
  }
}

function addState(state: Call["state"], path: string, value: unknown, depth: number): void {
  const hasFields = typeof value === "object" && value !== null && !(Symbol.iterator in value);
  if (!hasFields) state.set(path, describeValue(value, 0));
  else if (depth > 0) {
    for (const [key, field] of Object.entries(fieldsOf(value))) {
      addState(state, `${path}.${key}`, field, depth - 1);
    }
  }
}

/** A log is compared by what it holds, not by which part of it is still being written. */
function fieldsOf(value: object): object {
  if (!(value instanceof RaftLog)) return value;
  const { committed, applying, applied } = value;
  const last = value.lastIndex();
  const end = { "lastIndex()": last, "lastTerm()": value.termOrZero(last) };
  return { ...end, committed, applying, applied };
}

function probeOf(current: () => Call | null): Probe {
  const addEffect = (line: number, describe: () => string): void => {
    const effects = current()?.effects;
    if (effects && effects.length < EFFECTS_MAX) effects.push({ text: describe(), line });
  };
  return {
    read(expression, value) {
      const reads = current()?.reads;
      const values = reads?.get(expression) ?? [];
      if (values.length < VALUES_MAX) reads?.set(expression, [...values, describeValue(value)]);
      return value;
    },
    call(line, callee, ...args) {
      addEffect(line, () => `${callee}(${args.map((value) => describeValue(value)).join(", ")})`);
      return args;
    },
    assign(line, target, value) {
      addEffect(line, () => `${target} ${describeValue(value)}`);
      return value;
    },
    returning(line) {
      const call = current();
      if (call !== null) call.line = line;
    },
  };
}

/**
 * Reports which node is running, or null when none is. The simulator has no such hook, so this wraps the two
 * methods through which it enters a broker. Returns a function that restores them.
 */
function watchNodes(onChange: (process: NodeProcess | null) => void): () => void {
  const { step } = Nodes.prototype as { step: (this: Nodes, ...args: never[]) => void };
  const { start } = NodeProcess.prototype as {
    start: (this: NodeProcess, ...args: never[]) => unknown;
  };
  function during<Result>(process: NodeProcess, act: () => Result): Result {
    onChange(process);
    const result = act();
    onChange(null);
    return result;
  }
  Object.assign(Nodes.prototype, {
    step(this: Nodes, ...args: [never, ...never[]]) {
      return during(args[0], () => step.apply(this, args));
    },
  });
  Object.assign(NodeProcess.prototype, {
    start(this: NodeProcess, ...args: never[]) {
      return during(this, () => start.apply(this, args));
    },
  });
  return () => {
    Object.assign(Nodes.prototype, { step });
    Object.assign(NodeProcess.prototype, { start });
  };
}
