/** A group's work, recounted record by record from the clients' own history, and never from the ledger. */
import { groupBy } from "../../../core/base/maps.ts";
import type { ConsumerProbe } from "../../../core/clients/clientProbe.ts";
import type { AssignmentChange, ProcessedRun, Seek } from "../../../core/clients/history.ts";
import { ANY_NODE, nameOf } from "../ground.ts";
import type { EventOf, Ground } from "../ground.ts";

export type Timed = readonly [atUs: number, offset: number];

/** One application's work on one record. */
export interface Processing {
  readonly offset: number;
  readonly run: ProcessedRun;
  readonly isRepeat: boolean;
}

/** One group in one partition. The runs of this oracle lose no committed record, so an offset identifies a record. */
export class LaneGround {
  readonly name: string;
  readonly runs: readonly ProcessedRun[];
  readonly processings: readonly Processing[];
  /** As the coordinators have accepted them. */
  readonly commits: readonly Timed[];
  readonly #advances: readonly EventOf<"highWatermarkAdvanced">[];
  readonly #batches: readonly EventOf<"recordsAppended">["event"][];
  readonly #g: Ground;
  readonly #group: string;
  readonly #isOwn: (one: { group: string | null; topic: string; partition: number }) => boolean;

  constructor(g: Ground, group: string, name: string) {
    [this.#g, this.#group, this.name] = [g.anyTime, group, name];
    this.#isOwn = (one) => one.group === group && nameOf(one) === name;
    this.runs = g.world.history.processed!.filter(this.#isOwn);
    const isHere = (one: { topic: string; partition: number }): boolean => nameOf(one) === name;
    this.#advances = this.#g.find(ANY_NODE, "highWatermarkAdvanced", isHere);
    this.#batches = this.#g.find(ANY_NODE, "recordsAppended", isHere).map(({ event }) => event);
    const seen = new Set<number>();
    this.processings = this.runs.flatMap((run) =>
      (run.poison === "skip" ? [] : run.values).map((_, at) => {
        const offset = run.firstOffset + at;
        return { offset, run, isRepeat: seen.size === seen.add(offset).size };
      }),
    );
    this.commits = this.#g
      .find(ANY_NODE, "offsetsCommitted", { groupId: group, errorCode: 0 })
      .flatMap(({ atUs, event }) =>
        event.offsets
          .filter((one) => nameOf(one) === name)
          .map((one): Timed => [atUs, one.committedOffset]),
      );
  }

  get repeated(): ReadonlySet<number> {
    return new Set(this.processings.filter(({ isRepeat }) => isRepeat).map(({ offset }) => offset));
  }

  get seeks(): readonly number[] {
    return this.#g.world.history.seeks.filter(this.#isOwn).map(({ offset }) => offset);
  }

  /** When the member that made a run last found its position. */
  startOf({ client, atUs }: ProcessedRun): number {
    const { seeks } = this.#g.world.history;
    return seeks.findLast((one) => this.#isOwn(one) && one.client === client && one.atUs <= atUs)!
      .atUs;
  }

  /** The high watermark at a time. */
  writtenAt(atUs: number): number {
    return this.#advances.reduce(
      (max, one) => (one.atUs <= atUs ? Math.max(max, one.event.to) : max),
      0,
    );
  }

  get lag(): number {
    const committed = this.commits.at(-1)?.[1] ?? this.seeks[0] ?? Infinity;
    return Math.max(0, this.writtenAt(Infinity) - committed);
  }

  /**
   * The unprocessed records that the group has certainly passed, and those that it may have. They differ by the records that
   * nobody has acknowledged, that compaction may have removed, or to which the group may come back.
   */
  skipped(isCompacted: boolean): {
    readonly certain: readonly number[];
    readonly possible: readonly number[];
  } {
    const { history } = this.#g.world;
    const { seeks, runs, commits } = this;
    const done = new Set(this.processings.map(({ offset }) => offset));
    const marks = [...seeks, ...commits.map(([, offset]) => offset)];
    const ends = runs.map(({ firstOffset, values }) => firstOffset + values.length);
    const [polled, pending] = [this.#pending(false), this.#pending(true)];
    const reset = history.commits.find((one) => one.isReset && this.#isOwn(one));
    const wasReset = reset !== undefined;
    // After a reset, compaction may have removed a record that the group had skipped before.
    const firstRuns = runs.filter(({ atUs }) => atUs < (reset?.atUs ?? Infinity));
    const isGap = (offset: number): boolean =>
      firstRuns.some(
        ({ fromOffset, firstOffset }) => fromOffset <= offset && offset < firstOffset,
      ) || this.#isHidden(offset);
    const from = this.#isAdded ? 0 : Math.min(...marks);
    const possible = range(from, Math.max(...marks, ...ends)).filter(
      (offset) =>
        !done.has(offset) &&
        !isGap(offset) &&
        (wasReset || offset < Math.max(...seeks) || !polled.includes(offset)),
    );
    const end = Math.min(commits.at(-1)?.[1] ?? 0, ...pending);
    const stored = history.acknowledged.filter((one) => nameOf(one) === this.name);
    const certain = (isCompacted ? [] : stored)
      .map(({ offset }) => offset)
      .filter((offset) => !done.has(offset) && offset >= (seeks[0] ?? Infinity) && offset < end);
    return { certain, possible };
  }

  /** The members that have the partition at a time. There are two while one has not learned that it was removed. */
  ownersAt(atUs: number): readonly string[] {
    const changes = this.#changes.filter((one) => one.atUs <= atUs);
    return [...groupBy(changes, ({ client }) => client)]
      .filter(([, own]) => this.#isIn(own.at(-1)!))
      .map(([client]) => `c${client}`);
  }

  /** Whether a member had the partition until a time. */
  hadJustBefore(client: number, atUs: number): boolean {
    return this.ownersAt(atUs - 1).includes(`c${client}`);
  }

  /** Whether a member that commits before its work had the partition when the group's commit passed the record. */
  wasCommittedEarly(offset: number, client?: number): boolean {
    const isEarly = (id: number): boolean =>
      (client ?? id) === id &&
      this.#g.world.run.actions.some(
        (one) => "commit" in one && one.commit === "before" && one.client === id,
      );
    // A member may crash while its commit is being replicated.
    const ownersAround = (atUs: number): readonly string[] => {
      const last = this.#changes.findLast((one) => one.atUs <= atUs && this.#isIn(one));
      return [...this.ownersAt(atUs), ...(last ? [`c${last.client}`] : [])];
    };
    return this.commits.some(
      ([atUs, to], at) =>
        (this.commits[at - 1]?.[1] ?? this.seeks[0]!) <= offset &&
        offset < to &&
        ownersAround(atUs).some((name) => isEarly(Number(name.slice(1)))),
    );
  }

  /** The furthest offset that the group had reached at a time, since it was last reset. */
  reachedAt(atUs: number): number {
    const { seeks, commits } = this.#g.world.history;
    const isBefore = (one: Omit<Seek, "cause" | "askedAtUs" | "offset">): boolean =>
      this.#isOwn(one) && one.atUs <= atUs;
    const reset = commits.findLast((one) => one.isReset && isBefore(one));
    const offsets = [
      ...seeks.filter(isBefore),
      ...this.#abandonedCommits(atUs),
      ...this.runs
        .filter(isBefore)
        .map((run) => ({ ...run, offset: run.firstOffset + run.values.length })),
    ].filter((one) => one.atUs >= (reset?.atUs ?? 0));
    const first = [...seeks, ...commits].filter(this.#isOwn).sort((a, b) => a.atUs - b.atUs)[0];
    return Math.max((reset ?? first)?.offset ?? 0, ...offsets.map(({ offset }) => offset));
  }

  /** The times without a reader after the first one, including one that is still open. */
  get pausesUs(): readonly number[] {
    const first = this.#changes.findIndex((one) => this.#isIn(one));
    const pausesUs: number[] = [];
    let sinceUs: number | null = null;
    for (const { atUs } of first < 0 ? [] : this.#changes.slice(first)) {
      const isRead = this.ownersAt(atUs).length > 0;
      if (isRead && sinceUs !== null) pausesUs.push(atUs - sinceUs);
      sinceUs = isRead ? null : (sinceUs ?? atUs);
    }
    return sinceUs === null ? pausesUs : [...pausesUs, this.#g.world.nowUs - sinceUs];
  }

  /** A commit before the work counts as reached once its member has crashed. */
  #abandonedCommits(
    untilUs: number,
  ): readonly { readonly atUs: number; readonly offset: number }[] {
    const isAbandoned = (sinceUs: number): boolean =>
      this.ownersAt(sinceUs).length === 0 ||
      this.#changes.some(
        ({ client, cause, atUs }) =>
          cause === "crashed" &&
          sinceUs <= atUs &&
          atUs <= untilUs &&
          this.ownersAt(sinceUs).includes(`c${client}`),
      );
    const [atUs, offset] = this.commits.findLast((one) => one[0] <= untilUs) ?? [];
    return atUs !== undefined && isAbandoned(atUs) ? [{ atUs, offset: offset! }] : [];
  }

  get #changes(): readonly AssignmentChange[] {
    return this.#g.world.history.assignments!.filter(({ group }) => group === this.#group);
  }

  #isIn({ topic, partitions }: AssignmentChange): boolean {
    return partitions.some((partition) => nameOf({ topic, partition }) === this.name);
  }

  /** Whether the partition may be younger than the group. */
  get #isAdded(): boolean {
    return this.#g.world.run.actions.some(
      (one) => one.kind === "admin" && one.command.kind === "createPartitions",
    );
  }

  /** The offsets that members are working on, and with `withPositions` those that they will read next. */
  #pending(withPositions: boolean): readonly number[] {
    return membersOf(this.#g, this.#group).flatMap(({ topic, poll, assigned }) =>
      [
        ...(poll?.records.slice(poll.doneCount) ?? []),
        ...(withPositions ? assigned : []).map(({ partition, position }) => ({
          partition,
          offset: position,
        })),
      ]
        .filter(
          ({ partition, offset }) => offset >= 0 && nameOf({ topic, partition }) === this.name,
        )
        .map(({ offset }) => offset),
    );
  }

  /** Whether the offset holds a marker, or a record whose transaction was aborted. */
  #isHidden(offset: number): boolean {
    const batches = this.#batches;
    const own = batches.findLast(
      (one) => one.baseOffset <= offset && offset <= one.lastOffset,
    )?.transaction;
    if (own?.part !== "data") return own !== undefined;
    const end = batches.find(
      ({ baseOffset, transaction }) =>
        baseOffset > offset &&
        transaction?.producerId === own.producerId &&
        transaction.part !== "data",
    );
    return end?.transaction!.part === "abort";
  }
}

const range = (from: number, to: number): number[] =>
  Array.from({ length: Math.max(0, to - from) }, (_, at) => from + at);

export const membersOf = (g: Ground, group: string): readonly ConsumerProbe[] =>
  g.world.clients.flatMap((one) => (one.kind === "consumer" && one.group === group ? one : []));

/** The partitions of the topics that a group has been assigned, and those that it has offsets for. */
export function lanesOf(g: Ground, group: string): readonly LaneGround[] {
  const { assignments = [] } = g.world.history;
  const assigned = assignments
    .filter((one) => one.group === group)
    .flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
  const committed = g.anyTime
    .find(ANY_NODE, "offsetsCommitted", { groupId: group, errorCode: 0 })
    .flatMap(({ event }) => event.offsets);
  const topics = new Set(assigned.map(({ topic }) => topic));
  const others = [...(g.metadata?.partitions.values() ?? [])].filter(({ topic }) =>
    topics.has(topic),
  );
  const names = new Set([...assigned, ...committed, ...others].map(nameOf));
  return [...names].map((name) => new LaneGround(g, group, name));
}

export const hasCompaction = ({ world }: Ground): boolean =>
  world.run.actions.some((one) => one.kind === "createTopic" && one.configs?.includes("compact"));
