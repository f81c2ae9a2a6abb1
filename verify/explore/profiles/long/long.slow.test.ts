import { expect, test } from "vitest";
import { IS_FULL_SCALE } from "../../../../core/base/testScale.contract.ts";
import type { Profile } from "../../../../core/explore/director.ts";
import { Explorer, judge } from "../../../../core/explore/index.ts";
import type { Finding } from "../../../../core/explore/index.ts";
import { play } from "../../../../core/explore/player.ts";
import { profileOf } from "../../../../core/explore/profiles/profiles.ts";
import { replay } from "../../../../core/world/world.ts";
import type { World } from "../../../../core/world/world.ts";
import { counting } from "./coverage.contract.ts";
import { POWER } from "./crashes.ts";
import { FINAL_CHECK, LONG_PROFILES, longProfile } from "./long.ts";
import type { LongProfileName } from "./long.ts";

/** Profiles, the runs of each in the full tier, and the value that each counter must exceed per ten runs. */
const SERIES: readonly [readonly LongProfileName[], number, Readonly<Record<string, number>>][] = [
  [["long-nodes"], 40, { runsWithLeaderChange: 9, acknowledged: 30, restarts: 30 }],
  [["long-power"], 20, { acknowledged: 10 }],
  [["long-healing"], 20, { acknowledged: 30 }],
  [
    ["long-disks"],
    100,
    {
      healed: 9.8,
      acknowledged: 20,
      restarts: 30,
      logTruncated: 0.4,
      tornTailTruncated: 8,
      writeTorn: 5,
      syncFailed: 5,
      bitFlipped: 2,
      damageFound: 2,
      repairsFinished: 2,
      snapshotTaken: 40,
      snapshotInstalled: 5,
      segmentsRemoved: 8,
      diskFull: 3,
      rejectedForSpace: 4,
    },
  ],
  [
    ["long-clients"],
    50,
    {
      acknowledgedAll: 500,
      acknowledgedLeader: 200,
      givenUp: 20,
      duplicates: 1,
      // If acks=1 never loses a record under ISR replication, the faults are too weak.
      lostWithAcksOne: 0,
      read: 2_000,
      offsetsCommitted: 50,
      rebalances: 8,
      leaderships: 50,
    },
  ],
  [
    ["long-tampering"],
    30,
    {
      acknowledgedAll: 400,
      acknowledgedLeader: 200,
      givenUp: 20,
      read: 1_500,
      offsetsCommitted: 40,
      leaderships: 50,
      pause: 20,
      resume: 20,
      skewClock: 20,
      holdStage: 40,
      setLink: 60,
      setNetwork: 10,
      dropMessage: 30,
      holdMessage: 60,
      releaseMessage: 60,
      duplicateMessage: 60,
      delayMessage: 60,
      addNode: 1,
    },
  ],
  [
    ["long-options"],
    40,
    {
      acknowledgedAll: 400,
      read: 1_500,
      leaderships: 50,
      readReplicaPreferred: 10,
      clientMuted: 10,
    },
  ],
  [["long-defaults"], 12, { acknowledgedAll: 400, read: 1_000, leaderships: 30 }],
  [
    ["long-cleaning"],
    20,
    { acknowledgedAll: 400, read: 1_000, leaderships: 50, recordsExpired: 30 },
  ],
  [
    ["long-operator"],
    60,
    {
      produceSucceeded: 150,
      deleteTopicApplied: 10,
      alterTopicApplied: 20,
      recordsExpired: 20,
      segmentsCompacted: 50,
      uncleanLosses: 0.2,
      diskErased: 0.4,
      diskRolledBack: 0.4,
    },
  ],
  [
    ["long-transactions"],
    10,
    {
      transactionsCommitted: 100,
      transactionsAborted: 20,
      read: 200,
      delayMessage: 20,
      leaderships: 50,
    },
  ],
  [
    ["long-cleaning-copies", "long-operator-copies", "long-transactions-copies"],
    4,
    { copiesInPieces: 8, replacingCopies: 1 },
  ],
];

/** Plays this many runs after the first, which only boots. */
function findings(profile: Profile, runs: number): readonly Finding[] {
  const explorer = new Explorer({ profile: profileOf("raft", { raft: profile }), seed: 1 });
  return Array.from({ length: runs + 1 }, () => explorer.next() ?? []).flat();
}

test("every long profile has coverage thresholds", () => {
  expect(SERIES.flatMap(([names]) => names)).toEqual(Object.keys(LONG_PROFILES));
});

test.each(SERIES)(
  "the shipped code passes %j, whose faults are frequent enough",
  (names, fullRuns, moreThan) => {
    const runs = IS_FULL_SCALE ? fullRuns : 1;
    const counts: Record<string, number> = {};
    const found = names.flatMap((name) => findings(counting(LONG_PROFILES[name], counts), runs));
    expect(found.map(({ verdict }) => verdict)).toEqual([]);
    if (!IS_FULL_SCALE) return;
    const tooRare = Object.entries(moreThan).flatMap(([name, perTenRuns]) => {
      const [count, threshold] = [counts[name] ?? 0, (perTenRuns * runs * names.length) / 10];
      return count > threshold ? [] : `${name}: ${count}, expected more than ${threshold}`;
    });
    expect(tooRare).toEqual([]);
  },
);

const REPLAYED: readonly LongProfileName[] = IS_FULL_SCALE
  ? SERIES.flatMap(([names]) => names)
  : ["long-tampering", "long-operator"];

test.each(REPLAYED)("a run of %s replays exactly, with other hooks", (name) => {
  const profile = counting(LONG_PROFILES[name], {});
  let live!: World;
  findings({ ...profile, ending: ({ world }) => void (live = world) }, 1);
  const again = replay(structuredClone(live.run), live.nowUs, { keepRecent: true });
  expect(again.traceHash()).toBe(live.traceHash());
  expect(again.history.acknowledged).toEqual(live.history.acknowledged);
  expect(again.history.reads).toEqual(live.history.reads);
  expect(again.clients).toEqual(live.clients);
  expect(live.run.actions.length).toBeGreaterThan(5);
});

test("the steps of a run with delayed messages repeat it, and a final check fails it", () => {
  const tampering = LONG_PROFILES["long-tampering"];
  const failing = longProfile({ options: [], play: () => "n1 is down" });
  const [finding] = findings(
    {
      ...tampering,
      ending: (director, isFaultless) => void (isFaultless || failing.round(director)),
    },
    1,
  );
  const { run, steps, verdict, search } = finding!;
  expect(verdict).toMatchObject({ rule: FINAL_CHECK, text: "n1 is down" });
  expect(run.actions.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(["delayMessage", "holdMessage"]),
  );
  const repeated = play(run, profileOf(search.profile), (player) => player.repeat(steps));
  expect(repeated.run).toEqual(run);
  expect(repeated.traceHash).toBe(judge(run, verdict.atUs).traceHash);
});

// The control is long-power, which must pass with honest disks.
test("the checkers detect violations when fsync lies on a majority of the disks", () => {
  const runs = 25;
  const lying = longProfile({
    ...POWER,
    play(actor, modes) {
      for (const node of [1, 2])
        actor.act({ kind: "diskFault", node, fault: "lyingSync", on: true });
      return POWER.play(actor, modes);
    },
  });
  const rules = findings(lying, runs).map(({ verdict }) => verdict.rule);
  expect(rules.length).toBeGreaterThan(runs / 2);
  expect(rules).toEqual(
    expect.arrayContaining(["Acknowledged records are kept", "Terms and votes are kept"]),
  );
});
