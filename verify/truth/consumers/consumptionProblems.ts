/** Compares every count and line of the view's groups with the clients' own history. */
import type { ProcessedRun } from "../../../core/clients/history.ts";
import { cached } from "../../../core/base/maps.ts";
import type {
  ClientView,
  ConsumptionView,
  OffsetLaneView,
  WorldView,
} from "../../../core/view/index.ts";
import { ANY_NODE, nameOf } from "../ground.ts";
import type { Ground } from "../ground.ts";
import { hasCompaction, LaneGround, lanesOf } from "./groupGround.ts";

/** The view rounds a pause that is still open. */
const PAUSE_SLACK_US = 100_000;

export function* consumptionProblems(view: WorldView, g: Ground): Generator<string> {
  for (const group of view.consumption ?? []) {
    const lanes = lanesOf(g, group.group);
    for (const problem of groupProblems(group, lanes, g)) yield `${group.group}: ${problem}`;
    for (const lane of group.lanes) {
      const ground = lanes.find(({ name }) => name === lane.partition)!;
      for (const problem of [
        ...laneProblems(lane, ground, g, group.group),
        ...strokeProblems(lane, ground, g),
      ])
        yield `${group.group} in ${lane.partition}: ${problem}`;
    }
  }
  for (const client of view.clients) yield* pollProblems(client, g);
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

function* countProblems(
  { lag, repeatedCount, skippedCount }: OffsetLaneView | ConsumptionView,
  lanes: readonly LaneGround[],
  g: Ground,
): Generator<string> {
  const trueLag = sum(lanes.map((one) => one.lag));
  if (lag !== trueLag) yield `the lag is ${trueLag}, not ${lag}`;
  const repeated = sum(lanes.map((one) => one.repeated.size));
  if (repeatedCount !== repeated) yield `${repeated} records were repeated, not ${repeatedCount}`;
  const skipped = lanes.map((one) => one.skipped(hasCompaction(g)));
  const [min, max] = (["certain", "possible"] as const).map((kind) =>
    sum(skipped.map((one) => one[kind].length)),
  );
  if (skippedCount < min! || skippedCount > max!)
    yield `${min} to ${max} records were skipped, not ${skippedCount}`;
}

function* groupProblems(
  group: ConsumptionView,
  lanes: readonly LaneGround[],
  g: Ground,
): Generator<string> {
  yield* countProblems(group, lanes, g);
  const pauseUs = Math.max(0, ...lanes.flatMap((one) => one.pausesUs));
  if (Math.abs(pauseUs - group.longestPauseUs) > PAUSE_SLACK_US)
    yield `the longest pause is ${pauseUs} µs, not ${group.longestPauseUs}`;
  // A partition that nobody has read yet may not be counted.
  const readCount = lanes.filter((one) => one.commits.length + one.seeks.length > 0).length;
  if (group.partitionCount < readCount || group.partitionCount > lanes.length)
    yield `it has ${lanes.length} partitions, not ${group.partitionCount}`;
  if (group.isLagRising && group.lag === 0) yield "a lag of 0 is not rising";
}

function* laneProblems(
  lane: OffsetLaneView,
  ground: LaneGround,
  g: Ground,
  group: string,
): Generator<string> {
  yield* countProblems(lane, [ground], g);
  // A flat piece ends at the time of the next rise.
  for (const [atUs, offset] of lane.written)
    if (offset < ground.writtenAt(atUs - 1) || offset > ground.writtenAt(atUs))
      yield `the high watermark was not ${offset} at ${atUs} µs`;
  if (lane.written.at(-1)?.[1] !== ground.writtenAt(Infinity))
    yield "the written line ends too early";
  for (const [atUs, offset] of lane.commits)
    if (!ground.commits.some((one) => one[0] === atUs && one[1] === offset))
      yield `offset ${offset} was not committed at ${atUs} µs`;
  if (lane.commits.at(-1)?.[1] !== ground.commits.at(-1)?.[1]) yield "the last commit is missing";
  const starts = g.find(ANY_NODE, "logStartMoved", (one) => nameOf(one) === lane.partition);
  const start = Math.max(0, ...starts.map(({ event }) => event.to));
  if ((lane.deleted.at(-1)?.[1] ?? 0) !== start) yield `the log starts at ${start}`;
  for (const { fromUs, owner } of lane.owners) {
    const owners = ground.ownersAt(fromUs);
    if (owner === null ? owners.length > 0 : !owners.includes(owner))
      yield `at ${fromUs} µs the owners were [${owners.join()}], not ${owner}`;
  }
  const isOwn = (event: { group: string | null; topic: string }, partition: number): boolean =>
    event.group === group && nameOf({ ...event, partition }) === lane.partition;
  const marks = [
    ...g
      .find(ANY_NODE, "poisonRead", (one) => isOwn(one, one.partition))
      .map(({ atUs, event }) => `poison ${atUs} ${event.offset}`),
    ...g
      .find(ANY_NODE, "commitFailed", {})
      .flatMap(({ atUs, event }) =>
        event.offsets
          .filter((one) => isOwn(event, one.partition))
          .map(({ offset }) => `commitFailed ${atUs} ${offset}`),
      ),
  ];
  for (const { kind, atUs, offset } of lane.marks)
    if (!marks.includes(`${kind} ${atUs} ${offset}`)) yield `no ${kind} happened at ${atUs} µs`;
  if (marks.length > 0 && lane.marks.length === 0) yield `${marks[0]} has no mark`;
}

function* strokeProblems(lane: OffsetLaneView, ground: LaneGround, g: Ground): Generator<string> {
  const { possible } = ground.skipped(hasCompaction(g));
  const has = (kind: string): boolean => lane.strokes.some((one) => one.kind === kind);
  if (has("repeat") !== ground.repeated.size > 0) yield "a repeat is hidden or invented";
  if (has("skip") !== lane.skippedCount > 0) yield "a skip is hidden or invented";
  if (has("first") !== ground.processings.length > 0) yield "work is hidden or invented";
  for (const { kind, points } of lane.strokes) {
    const [[fromUs, from], [toUs, to]] = [points[0]!, points.at(-1)!];
    if (kind === "skip" && !(possible.includes(from) && possible.includes(to - 1)))
      yield `the offsets from ${from} to ${to} were not skipped`;
    if (kind !== "first" && kind !== "repeat") continue;
    for (const [atUs, offset] of points) {
      const isReached = ground.runs.some(
        (run) =>
          run.startedAtUs <= atUs &&
          atUs <= run.atUs &&
          run.fromOffset <= offset &&
          offset <= run.firstOffset + run.values.length,
      );
      if (!isReached) yield `no member was at offset ${offset} at ${atUs} µs`;
    }
    const during = ground.processings.filter(
      ({ run, offset }) => fromUs <= run.atUs && run.atUs <= toUs && from <= offset && offset < to,
    );
    const own = new Set(
      during.filter(({ isRepeat }) => isRepeat === (kind === "repeat")).map(({ offset }) => offset),
    );
    const other = during.find(({ offset }) => !own.has(offset));
    if (own.size === 0 || (kind === "repeat" && other !== undefined))
      yield `the ${kind} stroke from ${from} to ${to} covers other work`;
  }
}

function* pollProblems({ id, name, poll }: ClientView, g: Ground): Generator<string> {
  const probe = g.world.clients.find(({ client }) => client === id);
  if (poll === undefined || probe?.kind !== "consumer" || probe.group === null) return;
  const { topic, group } = probe;
  const isPolled = (run: ProcessedRun): boolean =>
    probe.poll!.records.some(
      (one) => one.partition === run.partition && one.offset === run.firstOffset,
    );
  const own = g.world.history.processed!.filter(
    (one) =>
      one.client === id &&
      isPolled(one) &&
      one.atUs >= poll.startedAtUs &&
      one.startedAtUs >= poll.startedAtUs,
  );
  const doneCount = sum(own.map(({ values }) => values.length));
  if (poll.doneCount !== doneCount)
    yield `${name} has done ${doneCount} records, not ${poll.doneCount}`;
  const lanes = new Map<string, LaneGround>();
  for (const [at, { partition, offset }] of probe.poll!.records.entries()) {
    const { processings } = cached(
      lanes,
      nameOf({ topic, partition }),
      (key) => new LaneGround(g, group, key),
    );
    const byOthers = processings.filter((one) => one.offset === offset && !own.includes(one.run));
    const isMarked = poll.repeats.some(([from, to]) => from <= at && at < to);
    const isOld = byOthers.some(({ run }) => run.atUs < poll.startedAtUs);
    if (
      isMarked
        ? byOthers.length === 0
        : isOld && !own.some((run) => run.poison && run.firstOffset === offset)
    )
      yield `record ${at} of ${name}'s poll is ${isMarked ? "no" : "a"} repeat`;
  }
}
