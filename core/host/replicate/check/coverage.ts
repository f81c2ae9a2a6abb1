import { equalBytes } from "../../../base/bytes.ts";
import { formatList } from "../../../base/format.ts";
import type { Replica } from "../../../replicateCheck/replica.ts";
import type { Mistake, Replicas, View } from "../../../replicateCheck/replicas.ts";
import { CODEC } from "../codec.ts";
import { describeWitnesses, show } from "./describeFailure.ts";
import { fieldsOf, inspectFields, pathOf } from "./fields.ts";
import type { CheckOptions, CheckSummary } from "./types.ts";
import type { UserWorkload } from "./userWorkload.ts";

const QUERY = 'the option "query", a function that returns everything that your reads can see';
const SNAPSHOT_QUERY = "query: (machine) => machine.snapshot()";

/** Adds up what the runs without a failure have shown, and decides whether that suffices for a pass. */
export class Coverage {
  /** The positions of the listed commands that no two replicas have applied. */
  readonly missing: Set<number>;
  readonly #options: CheckOptions;
  readonly #counts = { runs: 0, commands: 0, restores: 0 };
  /** The first value of each view, and the views that have had another one. */
  readonly #firsts = new Map<View, Uint8Array>();
  readonly #varied = new Set<View>();
  /** By name, the fields in which replicas have differed, each with its first example. */
  readonly #differing = new Map<string, Mistake>();
  #hasFields = false;
  #hidden: string | undefined;
  #reordering: Mistake | undefined;
  #unfinished: string | null = null;
  #hasComparedCommand = false;

  constructor(options: CheckOptions) {
    this.#options = options;
    this.missing = new Set(typeof options.commands === "function" ? [] : options.commands.keys());
  }

  /** Whether more runs could still close a gap. */
  get needsRuns(): boolean {
    return this.missing.size > 0 || !this.#hasComparedCommand || this.#counts.restores === 0;
  }

  /** `machines` are those that remain at the end of the run. */
  add(replicas: Replicas, machines: readonly Replica[]): void {
    const { applied, samples, reorderings, restoreCount, workload } = replicas;
    const { commands, query } = this.#options;
    this.#counts.runs++;
    this.#counts.commands += applied.size;
    this.#counts.restores += restoreCount;
    for (const { envelope, watchers } of applied.values()) {
      if (watchers < 2) continue;
      this.#hasComparedCommand = true;
      if (Array.isArray(commands)) this.missing.delete(envelope.draw % commands.length);
    }
    for (const view of ["result", "state", "query"] as const)
      for (const { bytes } of samples[view].values()) {
        const first = this.#firsts.get(view);
        if (first === undefined) this.#firsts.set(view, bytes);
        else if (!equalBytes(first, bytes)) this.#varied.add(view);
      }
    this.#reordering = reorderings.find(hasNoRestore) ?? this.#reordering ?? reorderings[0];
    this.#unfinished ??= (workload as UserWorkload).effects.unfinished;
    if (query === undefined) this.#inspect(replicas, machines);
  }

  /** @throws Error if the runs have not shown enough for a pass. */
  summarize(): CheckSummary {
    const gap = this.#gap();
    if (gap !== null) throw new Error(`Inconclusive: ${gap}`);
    const compared: CheckSummary["compared"][number][] = ["results", "snapshots"];
    if (this.#options.query !== undefined) compared.push("query");
    if (this.#hasFields) compared.push("fields");
    return { ...this.#counts, compared, unchecked: [] };
  }

  /** Compares the fields of the machines that have applied the whole log of a run. */
  #inspect(replicas: Replicas, machines: readonly Replica[]): void {
    const workload = replicas.workload as UserWorkload;
    const index = replicas.lastIndex;
    const [first, ...others] = machines.filter(({ last }) => last === index);
    for (const other of others) {
      const machine = workload.originalOf(first!.machine);
      const { differences, hidden } = inspectFields(machine, workload.originalOf(other.machine));
      this.#hasFields ||= fieldsOf(machine).size > 0;
      this.#hidden ??= hidden;
      const witnesses = [first!.witness, other.witness];
      for (const [name, difference] of differences)
        if (!this.#differing.has(name)) this.#differing.set(name, { index, witnesses, difference });
    }
  }

  /** The missing evidence and the fix, or null. */
  #gap(): string | null {
    if (this.#unfinished !== null)
      return `${this.#unfinished}, which the check cannot run. Such work ends at another point of the log on each node, so it must not change the state. Move it out of the machine, for example to the caller of propose.`;
    const hasResults = this.#varied.has("result");
    if (this.#options.query !== undefined) {
      const hasChanged = this.#varied.has("state") || hasResults;
      if (this.#varied.has("query") || !hasChanged) return null;
      return `the query always returned ${this.#first("query")}, although the state changed. Return everything that your reads can see.`;
    }
    const reordering = this.#reordering;
    // A query's order counts, so a snapshot that varies in its order cannot serve as one.
    const query = reordering === undefined ? `${QUERY}, such as ${SNAPSHOT_QUERY}` : `${QUERY}.`;
    const [example] = this.#differing.values();
    if (example !== undefined) {
      const others = [...this.#differing.keys()].slice(1).map(pathOf);
      const where = formatList([example.difference!.path, ...others]);
      const evidence =
        reordering === undefined
          ? "which no result or snapshot shows"
          : "and in the order within their snapshots";
      return withExample(
        example,
        `the replicas differ in ${where}, ${evidence}.`,
        `If it is state, add it to snapshot() and restore(). If it is only a cache or a metric, pass ${query}`,
      );
    }
    if (this.#hidden !== undefined)
      return `the check cannot see the state behind ${this.#hidden}, so it cannot tell whether the snapshot is complete. Pass ${QUERY}.`;
    if (reordering === undefined) return null;
    // A restore may reorder a map or a set, but then the fields or the results must show that this is all.
    if (!hasNoRestore(reordering) && (this.#hasFields || hasResults)) return null;
    return withExample(
      reordering,
      `the replicas' snapshots have different orders, first in ${reordering.difference!.path}, and the check cannot tell whether a read shows that.`,
      `Give all replicas the same order, or pass ${QUERY}.`,
    );
  }

  #first(view: View): string {
    return show(CODEC.decode(this.#firsts.get(view)!));
  }
}

const hasNoRestore = ({ witnesses }: Mistake): boolean =>
  witnesses.every(({ restored }) => restored === null);

const withExample = (example: Mistake, problem: string, fix: string): string =>
  [problem, ...describeWitnesses(example), fix].join("\n");
