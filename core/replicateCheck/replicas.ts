import { equalBytes } from "../base/bytes.ts";
import { NO_INDEX } from "../base/ids.ts";
import { utf8Decode } from "../base/utf8.ts";
import { COMMAND_BYTES_MAX, packCommand } from "../replicate/calls.ts";
import { CLUSTER_VERSION } from "../replicate/cluster.ts";
import type { Report, Rule } from "../invariants/checker.ts";
import { differenceOf } from "./difference.ts";
import type { Difference } from "./difference.ts";
import { bytesOf, isObject, objectsIn } from "./parts.ts";
import { MACHINE_RUNS, MACHINES_AGREE } from "./rules.ts";
import type { Workload } from "./workload.ts";

/** Stands for a client's command in the log, so that it adds nothing to the command's size or depth. */
export interface Envelope {
  /** Unique among all commands, and rising within one `client`. */
  readonly id: number;
  readonly client: string;
  /** See `Workload.draw`. */
  readonly draw: number;
}

/** One machine, as a failure describes it. */
export interface Witness {
  readonly name: string;
  /** The last command of the snapshot that it restored, and whether it had applied commands before. */
  readonly restored: { readonly index: number; readonly wasUsed: boolean } | null;
}

/** The facts behind a violation that a state machine has caused. */
export interface Mistake {
  readonly index: number;
  readonly witnesses: readonly Witness[];
  readonly difference?: Difference;
  readonly error?: unknown;
}

/** A way in which a machine shows its state, and the start of a path. */
export type View = "result" | "state" | "query";

/** A serialized value, and the machine that showed it. */
interface Sample {
  readonly bytes: Uint8Array;
  readonly by: Witness;
}

/** The snapshot behind a sample, and a function that takes another one. */
interface Source {
  readonly state: unknown;
  readonly retake: () => unknown;
}

interface Applied {
  readonly envelope: Envelope;
  /** The index of the command before. */
  readonly previous: number;
  /** The number of machines that have applied it, and then shown their state. */
  watchers: number;
}

const V8_HEADER = 0xff;

/** Compares all state machines of a run, entry by entry. */
export class Replicas {
  /** By index, in the order of the log. */
  readonly applied = new Map<number, Applied>();
  /** The first of each index. */
  readonly samples: Readonly<Record<View, Map<number, Sample>>> = {
    result: new Map(),
    state: new Map(),
    query: new Map(),
  };
  /** The snapshots that differed only in an order, which is harmless if they list a map or a set. */
  readonly reorderings: Mistake[] = [];
  /** The number of machines that have restored the effect of a command, and then shown their state. */
  restoreCount = 0;
  /** The total size of the admitted commands. */
  commandBytes = 0;
  lastIndex: number = NO_INDEX;
  mistake: Mistake | null = null;
  readonly workload: Workload;
  readonly #report: Report;
  readonly #onCommand: (envelope: Envelope) => void;
  /** By the ID of their envelope. */
  readonly #commands = new Map<number, Uint8Array>();

  /** `onCommand` is called when the first machine applies a command. */
  constructor(workload: Workload, report: Report, onCommand: (envelope: Envelope) => void) {
    this.workload = workload;
    this.#report = report;
    this.#onCommand = onCommand;
  }

  /** Keeps the command of an envelope, unless `propose` would reject it. */
  admit(id: number, command: unknown): boolean {
    const { codec, commandBytesMax = COMMAND_BYTES_MAX } = this.workload;
    const packed = packCommand(command, codec, CLUSTER_VERSION, commandBytesMax);
    if ("code" in packed) this.#report(MACHINE_RUNS, packed.message, {});
    else {
      this.#commands.set(id, packed);
      this.commandBytes += packed.length;
    }
    return this.#commands.has(id);
  }

  /** Returns a new copy, because a machine may keep and change its command. */
  commandOf({ id }: Envelope): unknown {
    return this.workload.codec.decode(this.#commands.get(id)!);
  }

  note(envelope: Envelope, index: number, previous: number, isWatched: boolean): void {
    const first = this.applied.get(index);
    if (first === undefined && previous === this.lastIndex) {
      this.#onCommand(envelope);
      this.lastIndex = index;
      this.applied.set(index, { envelope, previous, watchers: Number(isWatched) });
    } else if (first?.previous === previous) first.watchers += Number(isWatched);
    else
      this.#report(MACHINES_AGREE, `The members applied other commands up to entry ${index}.`, {});
  }

  /** Keeps the first sample of an index, and compares later ones with it. */
  compare(view: View, index: number, sample: Sample, source?: Source): void {
    const first = this.samples[view].get(index);
    if (first === undefined) return void this.samples[view].set(index, sample);
    if (equalBytes(first.bytes, sample.bytes)) return;
    const [expected, actual] = [first, sample].map(({ bytes }) => {
      const value = this.workload.codec.decode(bytes);
      return view === "state" ? this.#opened(value) : value;
    });
    const strict = differenceOf(expected, actual);
    if (strict === null) return;
    const mistakeOf = (found: Difference): Mistake & { difference: Difference } => ({
      index,
      witnesses: [first.by, sample.by],
      difference: { ...found, path: view + found.path },
    });
    const found = source === undefined ? strict : this.#besidesOrder(expected, source);
    if (found === null) return void this.reorderings.push(mistakeOf(strict));
    const mistake = mistakeOf(found);
    const when = index === NO_INDEX ? "before the first command" : `at entry ${index}`;
    this.fail(
      MACHINES_AGREE,
      `The replicas differ ${when}, in ${mistake.difference.path}.`,
      mistake,
    );
  }

  fail(rule: Rule, text: string, mistake: Mistake): void {
    this.mistake ??= mistake;
    this.#report(rule, text, {});
  }

  /** An array that is built for each snapshot may only show the order of a map, unlike one that the machine keeps. */
  #besidesOrder(expected: unknown, { state, retake }: Source): Difference | null {
    const kept: ReadonlySet<unknown> = objectsIn(retake());
    return differenceOf(expected, this.#opened(state), { mayReorder: (it) => !kept.has(it) });
  }

  /** A machine may serialize its state as JSON or with `node:v8`, which can give equal values different bytes. */
  #opened(state: unknown): unknown {
    const bytes = bytesOf(state);
    try {
      if (bytes?.[0] === V8_HEADER) return this.workload.codec.decode(bytes);
      const text = bytes === null ? state : utf8Decode(bytes);
      const parsed: unknown = typeof text === "string" ? JSON.parse(text) : null;
      return isObject(parsed) ? parsed : state;
    } catch {
      return state;
    }
  }
}
