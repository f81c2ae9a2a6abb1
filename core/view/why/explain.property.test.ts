import { expect, test } from "vitest";
import { plainText } from "../../base/richText.ts";
import { IS_FULL_SCALE, scaled } from "../../base/testScale.contract.ts";
import type { ClusterMetadata } from "../../metadata/index.ts";
import { Driver, SECOND_US } from "../../../verify/chaos/driver.ts";
import type { Moves } from "../../../verify/chaos/driver.ts";
import * as faults from "../../../verify/chaos/faults.ts";
import * as moves from "../../sim/explore/faults/moves.ts";
import { CauseLog, threeBrokers } from "../../sim/index.ts";
import type { Action, Flight, Run, World, WorldEvent } from "../../sim/index.ts";
import { valueName } from "../../sim/client/records.ts";
import { newestMetadata, NO_METADATA } from "../cluster/appliedMetadata.ts";
import { RecordReader } from "../cluster/recordReader.ts";
import type { ExplainedFact, Explanation } from "../model/why.ts";
import { explain } from "./explain.ts";
import type { ExplainedRun } from "./explain.ts";
import { Oracle } from "./oracle.contract.ts";

const FAULTS: Moves = [
  [faults.oftenAtController(moves.plain("kill")), 10],
  [faults.undo("restart"), 14],
  [faults.oftenAtController(moves.isolate), 8],
  [moves.everywhere("heal"), 8],
  [faults.oftenAtController(moves.plain("pause")), 4],
  [faults.undo("resume"), 8],
  [moves.plain("timeOut"), 3],
  [moves.cutLink, 4],
  [moves.lossyLink, 3],
  [moves.slowLink, 3],
  [faults.undo("setLink"), 4],
  [moves.skewClock, 2],
  [moves.holdStage, 2],
  [faults.undo("holdStage"), 3],
  [faults.mildDiskFault, 3],
  [moves.plain("tear"), 1],
];

/** A question, with the facts that the world's state allowed when it was asked. */
interface Asked {
  readonly answer: Explanation;
  readonly allowed: readonly ExplainedFact[];
}

function randomRun(seed: number): Run {
  const { options, actions } = threeBrokers(seed);
  const topic = { ...actions[0]!, partitionCount: 2, uncleanLeaderElection: seed % 5 === 0 };
  const replicationMode = seed % 4 === 0 ? "raft" : "isr";
  const more = { nodeCount: seed % 7 === 0 ? 5 : 3, preVote: seed % 6 !== 0 };
  return {
    seed,
    options: { ...options, ...more },
    actions: [{ ...topic, replicationMode } as Action],
  };
}

interface Played extends ExplainedRun {
  readonly asked: readonly Asked[];
  readonly oracle: Oracle;
}

function play(seed: number): Played {
  const causes = new CauseLog();
  const events: WorldEvent[] = [];
  const flights = new Set<Flight>();
  const hooks = {
    causes,
    checkers: false,
    onEvent: (event: WorldEvent) => void events.push(event),
  };
  const driver = new Driver({ run: randomRun(seed), modes: [] }, hooks);
  const { world, chance } = driver;
  const asked: Asked[] = [];
  let applied = NO_METADATA;
  const step = (): void => {
    // The only node that has applied the newest metadata may crash.
    applied = newestMetadata(world.processes, applied);
    for (const flight of world.flights()) flights.add(flight);
    if (driver.oneIn(7)) {
      for (const [ref, allowed] of questionsAbout(world, applied.metadata)) {
        asked.push({ answer: explain({ ref, atUs: world.nowUs }, { world, causes }), allowed });
      }
    } else if (driver.oneIn(2)) driver.inject(FAULTS);
    else {
      const name = `r${++driver.recordCount}`;
      const acks = ([-1, -1, 1, 0] as const)[chance.below(4)]!;
      const record = { topic: "orders", partition: chance.below(2), key: name, value: name };
      driver.act({ kind: "produce", ...record, acks, node: null });
    }
  };
  driver.everySecond(3 * SECOND_US, () => world.flights().forEach((one) => flights.add(one)));
  driver.repeat(12 * SECOND_US, 900_000, step);
  for (const flight of world.flights()) flights.add(flight);
  return { world, causes, asked, oracle: new Oracle(world, events, [...flights]) };
}

/** Asks about every kind of object, and reads the possible facts from the world's state. */
function* questionsAbout(
  world: World,
  metadata: ClusterMetadata,
): Generator<readonly [string, readonly ExplainedFact[]]> {
  const roles = world.processes.map(({ state, broker }) =>
    state === "running" ? broker?.raft?.role : null,
  );
  yield ["leader", [roles.includes("leader") ? "leader" : "noLeader"]];
  for (const [at, { node, isPaused }] of world.processes.entries()) {
    const role = roles[at];
    const running: readonly ExplainedFact[] =
      role === "leader"
        ? ["leader"]
        : role === "follower"
          ? ["follower", "steppedDown"]
          : ["candidate", "steppedDown"];
    yield [`node:n${node}`, role === null ? ["down"] : isPaused ? ["paused"] : running];
  }
  const rafts = world.processes.flatMap(({ broker }) => broker?.raft ?? []);
  const commit = Math.max(0, ...rafts.map((raft) => raft.commit));
  const isAllUp = !roles.includes(null);
  if (commit > 0) yield [`entry:${commit}`, ["committed"]];
  if (rafts.some(({ role, lastIndex }) => role === "leader" && lastIndex > commit) && isAllUp) {
    yield [`entry:${commit + 1}`, ["uncommitted", "unknown", "committed"]];
  }
  for (const [name, { isr, replicas, leader, group }] of metadata.partitions) {
    yield [
      `partition:${name}`,
      [
        "partitionLeader",
        "offline",
        "outOfIsr",
        ...(isr.length < 2 ? ["belowMinIsr" as const] : []),
      ],
    ];
    for (const node of replicas) {
      if (group === 0 && node !== leader)
        yield [`replica:${name}:n${node}`, [isr.includes(node) ? "inIsr" : "outOfIsr"]];
    }
  }
  const produced = world.history.requests.filter(({ facts }) => facts.kind === "produce");
  for (const { id, facts, outcome } of produced.slice(-4)) {
    if (facts.kind !== "produce") continue;
    const isStored = isOnLeader(world, metadata, `${facts.topic}-${facts.partition}`, facts.value);
    const ref = `request:${id}`;
    if (outcome.kind === "waiting" || outcome.kind === "unanswered") yield [ref, [outcome.kind]];
    else if (outcome.kind === "sent")
      yield [ref, isStored === true ? ["unacknowledged"] : ["unacknowledged", "lost"]];
    else if (outcome.errorCode !== 0) yield [ref, ["rejected"]];
    else {
      const isRetried = world.history.requests.some(
        (one) => one.id < id && one.facts.kind === "produce" && one.facts.value === facts.value,
      );
      yield [
        ref,
        isStored === null || (isStored && isRetried)
          ? ["acknowledged", "lost"]
          : [isStored ? "acknowledged" : "lost"],
      ];
    }
  }
}

/** Whether the partition's newest leader has a record; null if that leader is not at work. */
function isOnLeader(
  world: World,
  metadata: ClusterMetadata,
  name: string,
  value: string,
): boolean | null {
  const partition = metadata.partitions.get(name);
  const broker = world.processes[(partition?.leader ?? 0) - 1]?.broker;
  const led = broker?.led.get(name);
  if (led === undefined || led.leaderEpoch !== partition?.leaderEpoch) return null;
  const reader = new RecordReader();
  return led.log.batches.some(({ bytes }) =>
    reader.recordsOf(bytes!, true).some((record) => valueName(record.value) === value),
  );
}

/** These facts are the absence of an event, so their steps show how far something had come. */
const ABSENCES: ReadonlySet<ExplainedFact> = new Set([
  "noLeader",
  "candidate",
  "uncommitted",
  "waiting",
  "unanswered",
  "unacknowledged",
]);

/** Returns the problems of an answer. */
function* judge(answer: Explanation, oracle: Oracle): Generator<string> {
  const { steps, fact, question, messages, lanes, spans } = answer;
  const texts = [answer.answer, ...steps.flatMap(({ what, why }) => [what, why])].map(plainText);
  if (steps.length > 7) yield "too many steps";
  if (texts.some((text) => /undefined|NaN|null|\bn0\b| \.|\.\.| {2}/.test(text)))
    yield "garbled text";
  if ([...steps, ...spans].some(({ lane }) => !lanes.includes(lane))) yield "a missing lane";
  if (messages.some(({ endedAtUs }) => endedAtUs > question.atUs))
    yield "a message from the future";
  const events = steps.filter(({ kind }) => kind !== "fault");
  const outcome = events.find(({ source }) => source === "partitionLeaderChanged") ?? events.at(-1);
  const hasNoOutcome = ABSENCES.has(fact) || fact === "lost" || oracle.isTimeout(answer);
  for (const [at, step] of steps.entries()) {
    const name = `step ${at + 1}`;
    if (step.atUs > (steps[at + 1] ?? question).atUs) yield `${name} is out of order`;
    if (!oracle.has(step)) yield `${name} did not happen`;
    if (step.kind === "fault") {
      const effects = [
        ...events.filter(({ atUs }) => atUs >= step.atUs),
        ...(hasNoOutcome || events.length === 0 ? [question] : []),
      ];
      if (
        !oracle.hasBlocked(
          step,
          lanes,
          effects.map(({ atUs }) => atUs),
        )
      )
        yield `${name} blocked nothing`;
    } else if (!oracle.leadsTo(step, outcome!)) {
      // Without an outcome, the steps are the request or entry itself and its effects so far.
      const isOwn =
        hasNoOutcome && events.some((one) => ORIGINS.has(one.source) && oracle.leadsTo(one, step));
      const mayPrevent = hasNoOutcome || step.source === "roleChanged";
      const prevents =
        mayPrevent && events.some((one) => oracle.isDeposition(one) && oracle.leadsTo(step, one));
      if (!isOwn && !prevents) yield `${name} is not on a causal path`;
    }
  }
}

const ORIGINS: ReadonlySet<string> = new Set([
  "requestSent",
  "recordsAppended",
  "partitionEntryReached",
  "entryProposed",
  "roleChanged",
]);

test("in random runs with faults, answers state the fact and list only its causes", () => {
  const problems: string[] = [];
  const counts = new Map<string, number>();
  const count = (name: string): void => void counts.set(name, (counts.get(name) ?? 0) + 1);
  for (let seed = 1; seed <= scaled(200); seed++) {
    const { world, causes, asked, oracle } = play(seed);
    const distinct = new Map<string, Explanation>();
    const fail = (answer: Explanation, problem: string): void => {
      const { question, fact } = answer;
      problems.push(`seed ${seed}, ${question.ref} at ${question.atUs} (${fact}): ${problem}`);
    };
    for (const { answer, allowed } of asked) {
      if (!allowed.includes(answer.fact)) fail(answer, `expected ${allowed.join(" or ")}`);
      distinct.set(`${answer.fact} ${answer.steps.map(({ eventId }) => eventId).join()}`, answer);
    }
    for (const answer of distinct.values()) {
      count(answer.fact);
      for (const problem of judge(answer, oracle)) fail(answer, problem);
    }
    // Replays are slow, so each run checks one answer with a fault that led to a timeout.
    const timeouts = [...distinct.values()].filter(({ steps }) =>
      steps.some((one, at) => one.kind === "timeout" && at === 1 && steps[0]!.kind === "fault"),
    );
    const sample = timeouts[seed % timeouts.length];
    if (sample === undefined) continue;
    expect(explain(sample.question, { world, causes }), "a later state changes no answer").toEqual(
      sample,
    );
    const difference = oracle.madeADifference(sample.steps[0]!, sample.steps);
    if (difference !== null) count(difference ? "necessary" : "redundant");
  }
  expect(problems).toEqual([]);
  if (!IS_FULL_SCALE) return;
  const facts = [
    "leader",
    "noLeader",
    "steppedDown",
    "committed",
    "uncommitted",
    "outOfIsr",
    "waiting",
    "acknowledged",
    "rejected",
    "unanswered",
    "lost",
  ];
  expect([...facts, "necessary"].filter((name) => (counts.get(name) ?? 0) < 20)).toEqual([]);
  // A blamed fault is redundant if another one, such as a cut after a crash, would have had the same effect.
  expect(counts.get("redundant") ?? 0).toBeLessThan(counts.get("necessary")! / 10);
});
