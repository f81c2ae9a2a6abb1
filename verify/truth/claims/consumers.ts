/** Claims about what consumers processed, skipped and waited for, and about the causes. */
import { formatSeconds } from "../../../core/base/format.ts";
import type { AssignmentChange } from "../../../core/clients/history.ts";
import { errorName } from "../../../core/wire/index.ts";
import { hasCompaction, LaneGround, lanesOf, membersOf } from "../consumers/groupGround.ts";
import { ANY_NODE, nameOf } from "../ground.ts";
import type { Ground } from "../ground.ts";
import { record, state } from "./claim.ts";
import type { Claim } from "./claim.ts";

const SECOND_US = 1_000_000;
/** The page judges a trend over a short or a long time, from samples that are half a second apart. */
const TRENDS_US = [3 * SECOND_US, 12 * SECOND_US];
const SAMPLE_US = 500_000;

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const isAbout = (us: number, shownUs: number): boolean => Math.abs(us - shownUs) <= 50_000;

const groupsOf = ({ world: { history } }: Ground): readonly string[] => [
  ...new Set([...history.assignments!, ...history.commits].map(({ group }) => group)),
];
/** Every group's part in a partition, for a sentence that does not name its group. */
const lanesIn = (g: Ground, name: string): readonly LaneGround[] =>
  groupsOf(g).map((group) => new LaneGround(g, group, name));

const changesOf = (
  g: Ground,
  client: number,
  cause: AssignmentChange["cause"],
): readonly number[] =>
  g.world.history
    .assignments!.filter((one) => one.client === client && one.cause === cause)
    .map(({ atUs }) => atUs);

/** Whether `reader` repeated an offset that `earlier` had processed last, before one of the times. */
const repeatsAfter = (
  lane: LaneGround,
  [earlier, reader]: readonly [number, number],
  offset: number,
  timesUs: readonly number[],
): boolean =>
  lane.processings
    .filter((one) => one.offset === offset)
    .some(
      ({ run }, at, all) =>
        at > 0 &&
        run.client === reader &&
        all.slice(0, at).some(({ run: before }) => before.client === earlier) &&
        timesUs.some((atUs) => atUs <= run.atUs && lane.hadJustBefore(earlier, atUs)),
    );

/** The records that were written to some partitions, and those that a group got through for the first time. */
function ratesIn(g: Ground, lanes: readonly LaneGround[]): readonly [number, number][] {
  const { nowUs } = g.world;
  const lastUs = nowUs - (nowUs % SAMPLE_US);
  // The last sample is taken at an event, so it may be the one before.
  const windows = [lastUs, lastUs - SAMPLE_US].flatMap((toUs) =>
    TRENDS_US.map((spanUs) => [Math.max(0, toUs - spanUs), toUs] as const),
  );
  return windows.map(([fromUs, toUs]) => {
    const rate = (countAt: (lane: LaneGround, atUs: number) => number): number =>
      (sum(lanes.map((one) => countAt(one, toUs) - countAt(one, fromUs))) * SECOND_US) /
      (toUs - fromUs);
    return [rate((one, atUs) => one.writtenAt(atUs)), rate((one, atUs) => one.reachedAt(atUs))];
  });
}

const isNear = (rate: number, shown: number): boolean => Math.abs(rate - shown) <= 1 + 0.1 * rate;

function hasRates(g: Ground, name: string | null, written: number, reached: number): boolean {
  return groupsOf(g).some((group) => {
    const lanes = lanesOf(g, group).filter((one) => name === null || one.name === name);
    return ratesIn(g, lanes).some(
      ([a, b]) => isNear(a, written) && isNear(Math.max(0, b), reached),
    );
  });
}

const isGrowing = (g: Ground, lanes: readonly LaneGround[]): boolean =>
  sum(lanes.map(({ lag }) => lag)) > 0 &&
  ratesIn(g, lanes).some(([written, reached]) => written > reached);

const wasSkipped = (g: Ground, lane: LaneGround, [first, last]: readonly number[]): boolean =>
  [first!, last!].every((offset) => lane.skipped(hasCompaction(g)).possible.includes(offset));

const RATE = "(?:gets through|commits)";

export const CONSUMER_CLAIMS: readonly Claim[] = [
  // Repeats.
  state("^Group <W> processed <D> records? twice", (g, group, count) => {
    const lanes = lanesOf(g, group);
    const repeats = lanes.map(
      ({ processings }) => processings.filter((one) => one.isRepeat).length,
    );
    return sum(lanes.map((one) => one.repeated.size)) === count && sum(repeats) === count;
  }),
  state(
    "^Group <W> processed <D> records? more than once",
    (g, group, count) => sum(lanesOf(g, group).map((one) => one.repeated.size)) === count,
  ),
  state("^Group <W> keeps processing the same <D> records?", (g, group, count) => {
    const open = lanesOf(g, group).flatMap((lane) =>
      [...lane.repeated].filter((offset) => offset >= (lane.commits.at(-1)?.[1] ?? 0)),
    );
    return open.length >= count && g.had(ANY_NODE, "pollDeadlineMissed", { group });
  }),
  record(
    "The last commit of <W> was offset <D> at <T>, so <K> repeated the work from offset <D>",
    (g, name, committed, time, client, offset) =>
      lanesIn(g, name).some(
        ({ commits, processings, seeks }) =>
          committed <= offset &&
          processings.some(({ isRepeat, run, ...one }) => {
            const before = commits.filter(([atUs]) => atUs <= run.atUs);
            const isNamed = ([atUs, at]: readonly [number, number]): boolean =>
              at === committed && formatSeconds(atUs) === time;
            return (
              isRepeat &&
              run.client === client &&
              one.offset === offset &&
              seeks.includes(committed) &&
              before.some(isNamed)
            );
          }),
      ),
  ),
  record(
    "The group had no commit for <W>, so <K> repeated the work from offset <D>",
    (g, name, client, offset) =>
      lanesIn(g, name).some((lane) =>
        lane.processings.some(
          (one) =>
            one.isRepeat &&
            one.run.client === client &&
            one.offset === offset &&
            lane.commits.every(([atUs]) => atUs >= lane.startOf(one.run)),
        ),
      ),
  ),
  ...(
    [
      ["crashed <K> before it had committed its last work", "crashed"],
      ["\\? <K> stopped before it had committed its last work", "stopped"],
      ["again\\? <K> missed its poll deadline.*", "left"],
    ] as const
  ).map(([words, cause]) =>
    record(
      `${words as "<K>"}\\. (?:The last commit of|The group had no commit for) <W>.*, so <K> repeated the work from offset <D>`,
      (g, earlier, name, reader, offset) =>
        lanesIn(g, name).some((lane) =>
          repeatsAfter(lane, [earlier, reader], offset, changesOf(g, earlier, cause)),
        ),
    ),
  ),
  record(
    "<K> lost <W> (?:after|before) .*, so <K> repeated the work from offset <D>",
    (g, earlier, name, reader, offset) =>
      lanesIn(g, name).some(({ processings }) => {
        const clients = processings
          .filter((one) => one.offset === offset)
          .map(({ run }) => run.client);
        return clients.includes(earlier) && clients.indexOf(earlier) < clients.lastIndexOf(reader);
      }),
  ),
  record(
    "again\\?.*<K> (?:missed|lost) .* It finished its poll of <W>, although <K> had already processed offset <D>",
    (g, stale, name, successor, offset) =>
      lanesIn(g, name).some(({ processings }) => {
        const clients = processings
          .filter((one) => one.offset === offset)
          .map(({ run }) => run.client);
        return (
          clients.includes(successor) && clients.indexOf(successor) < clients.lastIndexOf(stale)
        );
      }),
  ),
  record("Its offsets were reset to records that it had processed", (g) =>
    g.anyTime.had(ANY_NODE, "offsetsReset"),
  ),

  // Skips.
  state("^Group <W> never processed <D> records?", (g, group, count) => {
    const skipped = lanesOf(g, group).map((one) => one.skipped(hasCompaction(g)));
    return (
      sum(skipped.map((one) => one.certain.length)) <= count &&
      count <= sum(skipped.map((one) => one.possible.length))
    );
  }),
  state(
    "^Group <W> never processed \\d+ records?\\. It passed <O> of <W>",
    (g, group, offsets, name) => wasSkipped(g, new LaneGround(g, group, name), offsets),
  ),
  record("It passed <O> of <W>, because the commit came before the work", (g, [first], name) =>
    lanesIn(g, name).some((lane) => lane.wasCommittedEarly(first!)),
  ),
  record("It passed <O> of <W>, because its position had been deleted", (g, [first], name) =>
    g.anyTime.had(ANY_NODE, "logStartMoved", (one) => nameOf(one) === name && one.to > first!),
  ),
  record("It passed <O> of <W>, because its offsets were reset", (g, [, last], name) =>
    g.world.history.commits.some(
      (one) => one.isReset && nameOf(one) === name && one.offset > last!,
    ),
  ),
  record(
    "(?:It passed|could not process the poison record at) <O> of <W>(?:, which is a poison|\\. It is set to skip)",
    (g, [offset], name) =>
      g.anyTime.had(
        ANY_NODE,
        "poisonRead",
        (one) => nameOf(one) === name && one.offset === offset && one.handling === "skip",
      ),
  ),
  record(
    "crashed <K> before it had processed <O> of <W>",
    (g, client, [first], name) =>
      changesOf(g, client, "crashed").length > 0 &&
      lanesIn(g, name).some((lane) => lane.wasCommittedEarly(first!, client)),
  ),
  record("The group had already committed offset <D> at <T>", (g, offset, time) =>
    g.anyTime
      .find(ANY_NODE, "offsetsCommitted", { errorCode: 0 })
      .some(
        ({ atUs, event }) =>
          formatSeconds(atUs) === time &&
          event.offsets.some((one) => one.committedOffset === offset),
      ),
  ),
  record("Group <W> committed offset <D> of <W>", (g, groupId, offset, name) =>
    g
      .find(ANY_NODE, "offsetsCommitted", { groupId, errorCode: 0 })
      .some(({ event }) =>
        event.offsets.some((one) => nameOf(one) === name && one.committedOffset === offset),
      ),
  ),
  record("retention\\.(?:ms|bytes) deleted offset <D> of <W>", (g, offset, name) =>
    g.anyTime.had(ANY_NODE, "logStartMoved", (one) => nameOf(one) === name && one.to > offset),
  ),
  state(
    "^<W> has deleted records that group <W> has not processed\\. The log starts at offset <D>, and the group has reached offset <D>",
    (g, name, group, start, reached) => {
      const lane = new LaneGround(g, group, name);
      const hasMoved = g.had(
        ANY_NODE,
        "logStartMoved",
        (one) => nameOf(one) === name && one.to === start,
      );
      return (
        hasMoved && reached < start && !lane.processings.some(({ offset }) => offset === reached)
      );
    },
  ),
  record("<K> jumped from offset <D> to <D> of <W>", (g, client, fromOffset, toOffset, name) =>
    g
      .find(ANY_NODE, "positionReset", { client, fromOffset, toOffset })
      .some(({ event }) => nameOf(event) === name),
  ),

  // Deadlines, commits and poison records.
  record("<K> missed its <U> poll deadline", (g, client, us) =>
    g
      .find(ANY_NODE, "pollDeadlineMissed", { client })
      .some(
        ({ atUs, event }) =>
          isAbout(atUs - event.polledAtUs, us) && changesOf(g, client, "left").includes(atUs),
      ),
  ),
  record(
    "<K> has missed <D> poll deadlines",
    (g, client, count) => changesOf(g, client, "left").length >= count,
  ),
  record(
    "<D> records? at <D> ms each takes? <U>, and max.poll.interval.ms is <U>",
    (g, recordCount, workMs, us, limitUs) =>
      isAbout(recordCount * workMs * 1_000, us) &&
      g.anyTime
        .find(ANY_NODE, "pollDeadlineMissed", { recordCount, workMs })
        .some(({ event }) => isAbout(event.intervalMs * 1_000, limitUs) && us >= limitUs),
  ),
  record("<K>'s commit failed", (g, client) => g.had(ANY_NODE, "commitFailed", { client })),
  record(
    "<K> has failed to commit <D> times",
    (g, client, count) => g.anyTime.find(ANY_NODE, "commitFailed", { client }).length >= count,
  ),
  record("<K> has failed with <W>", (g, client, error) =>
    g.had(
      ANY_NODE,
      "consumerFailed",
      (one) => one.client === client && errorName(one.errorCode) === error,
    ),
  ),
  record("[Tt]he poison record at offset <D> of <W> crashed <K>", (g, offset, name, client) =>
    g.anyTime
      .find(ANY_NODE, "poisonRead", { client, offset })
      .some(
        ({ atUs, event }) =>
          nameOf(event) === name && changesOf(g, client, "crashed").includes(atUs),
      ),
  ),
  state(
    "keeps crashing the consumers of group <W>\\. Offset <D> of <W> has crashed its reader <D> times",
    (g, group, offset, name, count) => {
      const crashes = g.find(ANY_NODE, "poisonRead", { group, offset, handling: "crash" });
      const committed = new LaneGround(g, group, name).commits.at(-1)?.[1] ?? 0;
      const isArmed = membersOf(g, group).length > 0 && committed <= offset;
      return isArmed && crashes.filter(({ event }) => nameOf(event) === name).length >= count;
    },
  ),

  // Lag and pauses.
  state("^The lag of group <W> keeps growing\\.", (g, group) => isGrowing(g, lanesOf(g, group))),
  state("^The lag of group <W> keeps growing in <W>", (g, group, name) =>
    isGrowing(g, [new LaneGround(g, group, name)]),
  ),
  state(
    `Producers write about <F> records? per second, and the group ${RATE} <F>`,
    (g, written, reached) => hasRates(g, null, written, reached),
  ),
  state(
    `Producers write about <F> records? per second to <W>, and the group ${RATE} <F>`,
    (g, written, name, reached) => hasRates(g, name, written, reached),
  ),
  state("<K> needs <D> ms for each record", (g, client, workMs) =>
    g.world.clients.some(
      (one) => one.client === client && one.kind === "consumer" && one.tuning?.workMs === workMs,
    ),
  ),
  state("One key has <D>% of <K>'s records and belongs to <W>", (g, percent, client, name) => {
    const last = g.world.history.acknowledged.findLast(
      (one) => one.client === client && one.key === "hot",
    );
    const producer = g.world.clients.find((one) => one.client === client);
    return (
      producer?.kind === "producer" &&
      producer.load?.hotKeyPercent === percent &&
      last !== undefined &&
      nameOf(last) === name
    );
  }),
  state("keep growing\\? <W> has no reader", (g, name) =>
    lanesIn(g, name).some((lane) =>
      [0, 1, 2].some(
        (samples) => lane.ownersAt(g.world.nowUs - samples * (SAMPLE_US / 2)).length === 0,
      ),
    ),
  ),
  record("<W> had no reader for <U>", (g, name, us) =>
    lanesIn(g, name).some(({ pausesUs }) => pausesUs.some((pauseUs) => isAbout(pauseUs, us))),
  ),
];
