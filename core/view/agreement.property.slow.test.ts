import * as fc from "fast-check";
import { expect, test } from "vitest";
import { scaled } from "../base/testScale.contract.ts";
import type { Index } from "../base/index.ts";
import { threeBrokers } from "../run/scenario.ts";
import type { World } from "../sim/index.ts";
import type { ActionBody } from "../sim/index.ts";
import { DISK_FAULTS } from "../machines/disk/diskFaults.ts";
import { segmentFileName } from "../wal/index.ts";
import { DiskViews } from "./disk/diskView.ts";
import { nodeName, plainText } from "./narration/richText.ts";
import { clockSkewed, stageHeld } from "./testing/faultActions.contract.ts";
import { projectedWorld } from "./testing/projectedWorld.contract.ts";
import type { LinkView } from "./model/network.ts";
import type { WorldView } from "./model/world.ts";

const node = fc.integer({ min: 1, max: 3 });
const percent = fc.constantFrom(0, 30, 100);
const link: fc.Arbitrary<ActionBody> = fc.record({
  kind: fc.constant("setLink"),
  from: node,
  to: node,
  bothWays: fc.boolean(),
  isCut: fc.boolean(),
  lossPercent: percent,
  extraLatencyUs: fc.constantFrom(0, 300_000),
});
/** Injected process, link and message faults. */
const injectedFault: fc.Arbitrary<ActionBody> = fc.oneof(
  fc.record({ kind: fc.constantFrom("pause", "pause", "resume"), node }),
  clockSkewed(node),
  stageHeld(node),
  link,
  fc.record({
    kind: fc.constantFrom("dropMessage", "holdMessage", "releaseMessage", "duplicateMessage"),
    // Taken modulo the number of in-flight messages.
    message: fc.nat(),
  }),
  fc.record({
    kind: fc.constant("setNetwork"),
    latencyMinUs: fc.constant(5_000),
    latencyMaxUs: fc.constantFrom(5_000, 400_000),
    lossPercent: percent,
  }),
);
const action: fc.Arbitrary<ActionBody> = fc.oneof(
  node.map((of): ActionBody => ({ kind: "kill", node: of })),
  node.map((of): ActionBody => ({ kind: "restart", node: of })),
  node.map((of): ActionBody => ({ kind: "timeOut", node: of })),
  node.map((of): ActionBody => ({ kind: "cut", nodes: [of] })),
  fc.constant<ActionBody>({ kind: "heal" }),
  fc.constantFrom<ActionBody>({ kind: "powerCut" }, { kind: "powerOn" }),
  fc
    .record({ of: node, fault: fc.constantFrom(...DISK_FAULTS), on: fc.boolean() })
    .map(({ of, fault, on }): ActionBody => ({ kind: "diskFault", node: of, fault, on })),
  fc
    .record({ of: node, kind: fc.constantFrom("tear", "failSync", "snapshot", "repair") })
    .map(({ of, kind }): ActionBody => ({ kind, node: of })),
  fc
    .record({ of: node, byte: fc.nat(2_000), bit: fc.nat(7) })
    .map(({ of, byte, bit }): ActionBody => {
      return { kind: "flipBit", node: of, file: segmentFileName(1), byte, bit };
    }),
  fc
    .record({ to: fc.option(node), acks: fc.constantFrom<0 | 1 | -1>(0, 1, -1) })
    .map(({ to, acks }): ActionBody => ({
      kind: "produce",
      node: to,
      topic: "orders",
      partition: 0,
      key: "k",
      value: "v",
      acks,
    })),
);
const program: fc.Arbitrary<ActionBody> = fc.oneof(
  fc.constant<ActionBody>({
    kind: "startProducer",
    client: 2,
    topic: "orders",
    recordsPerSecond: 5,
    acks: -1,
    idempotent: true,
    keyCount: 3,
    valueBytes: 8,
  }),
  fc
    .constantFrom(3, 4)
    .map((client): ActionBody => ({ kind: "startConsumer", client, topic: "orders", group: "g" })),
  fc.record({
    kind: fc.constant("stopClient"),
    client: fc.constantFrom(2, 3, 4),
    crash: fc.boolean(),
  }),
);
const planOf = (actions: fc.Arbitrary<ActionBody>) =>
  fc.array(
    fc.record({
      waitMs: fc.integer({ min: 1, max: 2_500 }),
      action: actions,
      backMs: fc.oneof(
        { weight: 6, arbitrary: fc.constant(0) },
        fc.integer({ min: 1, max: 3_000 }),
      ),
    }),
    { minLength: 4, maxLength: 10 },
  );

/** Returns the highest index ever committed, according to the events and the nodes. */
function committedBy(view: WorldView, before: number): number {
  const reported = view.events.flatMap(({ what }) => {
    const [, index] = /^Entr.* (\d+) (?:is|are) committed/.exec(plainText(what)) ?? [];
    return index === undefined ? [] : [Number(index)];
  });
  const known = Object.values(view.nodes).map(({ commit }) => commit);
  return Math.max(before, ...reported, ...known);
}

/** The high watermark never decreases, even while a new leader is catching up. */
function assertReadable(view: WorldView, before: WorldView | null): void {
  for (const { name, highWatermark, leaderEpoch, leader, ...now } of Object.values(
    view.partitions,
  )) {
    const led = now.replicaLogs.find(({ node: of }) => of === leader);
    const last = before?.partitions[name];
    const least = Math.max(last?.highWatermark ?? 0, now.leaderAlive ? led!.highWatermark : 0);
    if (last?.leaderEpoch === leaderEpoch && now.leaderAlive) expect(highWatermark).toBe(least);
    else expect(highWatermark).toBeGreaterThanOrEqual(least);
  }
}

/** Checks new acknowledgment and loss events against the partition views. */
function assertEventsMatch(view: WorldView, before: WorldView | null): void {
  const known = before?.events.at(-1)?.id ?? 0;
  const isLying = Object.values(view.diskFaults).some(({ lyingSync }) => lyingSync);
  for (const { id, atUs, what, why } of view.events) {
    if (id <= known || isLying) continue;
    const [, node, offset, name] =
      /^(n\d) acknowledged offset (\d+) of (\S+)\.$/.exec(plainText(what)) ?? [];
    if (node === undefined) continue;
    const holders = /acks=all: .* \((.*)\) has it on disk\./.exec(plainText(why))?.[1] ?? node;
    const { leader, replicaLogs } = view.partitions[name!]!;
    for (const log of replicaLogs) {
      const isSame = view.nodes[log.node]!.processSinceUs <= atUs && leader === node;
      if (!isSame || !log.alive || !holders.includes(log.node)) continue;
      expect(log.durableOffset, `${log.node} at ${atUs}`).toBeGreaterThan(Number(offset));
    }
  }
  const rejected = view.events.filter(
    ({ id, why }) => id > known && / rejected it, /.test(plainText(why)),
  );
  for (const { what } of rejected) {
    const { name, leaderAlive } = Object.values(view.partitions).find((one) =>
      plainText(what).includes(one.name),
    )!;
    if (!leaderAlive) continue;
    expect(view.losses.some(({ partition, acks }) => partition === name && acks === "0")).toBe(
      true,
    );
  }
  const losses = view.losses.slice(before?.losses.length ?? 0);
  for (const { partition } of losses.filter(({ acks }) => acks !== "0")) {
    const reported = view.events.map(({ what }) => plainText(what));
    const isLoss = (text: string): boolean => text.includes(partition) && text.endsWith(" lost.");
    expect(reported.some(isLoss), `a loss of ${partition} at ${view.nowUs}`).toBe(true);
  }
}

/** Asserts that the parts of the view are consistent with each other. */
function assertAgreement(view: WorldView, committed: number): void {
  const { summary } = view;
  const running = view.nodeNames.filter((name) => view.nodes[name]!.process === "running");
  for (const name of view.nodeNames) {
    const one = view.nodes[name]!;
    const row = view.logs[name]!;
    expect(row.commit, name).toBe(one.commit);
    expect(row.appliedKnown).toBe(one.process === "running");
    expect(row.applied).toBe(one.applied);
    expect(row.applied).toBeLessThanOrEqual(row.commit);
    expect(row.commit).toBeLessThanOrEqual(row.lastIndex);
    expect(row.persistedIndex).toBeLessThanOrEqual(row.lastIndex);
    // Use one assertion for the whole log, because this runs at every step.
    const states = row.cells.map(({ index }) => {
      if (index > row.persistedIndex) return "memory";
      return index <= one.commit ? "committed" : "disk";
    });
    expect(row.cells.map(({ state }) => state)).toEqual(states);
    const isActive = one.process === "running" && !one.isPaused;
    const waits = isActive && one.role !== "leader" && one.membership === "voter";
    expect(one.timer !== null).toBe(waits);
    if (one.timer !== null) expect(one.timer.expiresAtUs).toBeGreaterThanOrEqual(view.nowUs);
    if (one.write !== null) expect(view.writes).toContainEqual(one.write);
    // A paused process does not notice that its write has completed.
    if (view.readies[name]!.gate?.state === "writing" && !one.isPaused) {
      expect(one.write?.endsAtUs).toBe(view.readies[name]!.gate?.endsAtUs);
      const written = view.readies[name]!.stages[1]!.items.filter(({ kind }) => kind === "entry");
      const last = written.at(-1)?.index;
      if (last !== undefined) expect(one.write?.label).toMatch(new RegExp(`\\b${last}\\b`));
    }
  }
  expect(summary.commit).toBe(committed);
  if (running.length > 0) {
    expect(summary.term).toBe(Math.max(...running.map((name) => view.nodes[name]!.term)));
  }
  if (summary.leader !== null) {
    expect(view.nodes[summary.leader]!.role).toBe("leader");
    expect(view.logs[summary.leader]!.progress?.state).toBe("itself");
    expect(summary.lastIndex).toBe(view.logs[summary.leader]!.lastIndex);
    if (view.quorum !== null) {
      expect(view.quorum.index).toBe(summary.lastIndex);
      for (const { node: holder, state } of view.quorum.holders) {
        const cell = view.logs[holder]!.cells.find(({ index }) => index === view.quorum!.index);
        if (state === "memory") expect(cell?.state).toBe("memory");
        if (state === "disk") expect(["disk", "committed"]).toContain(cell?.state);
      }
    }
  }
  const led = view.run.bands.at(-1)!;
  expect(led.toUs).toBeNull();
  expect(led.leader).toBe(effectiveLeader(view));
  if (led.leader !== null) expect(led.term).toBe(view.nodes[led.leader]!.term);
  for (const partition of Object.values(view.partitions)) {
    const leader = partition.replicaLogs.find(({ role }) => role === "leader")!;
    expect(leader.node).toBe(partition.leader);
    expect(leader.alive).toBe(view.nodes[leader.node]!.process === "running");
    // Use one assertion for all replicas, for the same reason.
    const contradictory = partition.replicaLogs.filter(
      ({ durableOffset, logEndOffset, role, node: of, records }) =>
        durableOffset > logEndOffset ||
        (role === "outOfIsr") === partition.isr.includes(of) ||
        (records.length > 0 && records.at(-1)!.offset !== logEndOffset - 1),
    );
    expect(contradictory).toEqual([]);
  }
  assertNarration(view);
}

/** Returns the highest-term leader that can reach a majority of running nodes. */
function effectiveLeader(view: WorldView): string | null {
  const running = Object.values(view.nodes).filter(
    (one) => one.process === "running" && !one.isPaused,
  );
  const reaches = (from: string, to: string): boolean =>
    view.cuts.every(({ nodes }) => nodes.includes(from) === nodes.includes(to)) &&
    view.links.every((one) => !one.isCut || !isBetween(one, from, to));
  const able = running
    .filter(({ role }) => role === "leader")
    .filter(({ name }) => running.filter((other) => reaches(name, other.name)).length >= 2)
    .sort((a, b) => b.term - a.term);
  return able[0]?.name ?? null;
}

const isBetween = ({ from, to }: LinkView, a: string, b: string): boolean =>
  (from === a && to === b) || (from === b && to === a);

/** Asserts that the entries shown as durable match the broker's storage. */
function assertDurable(view: WorldView, world: World): void {
  for (const { node: id, broker, remains } of world.processes) {
    const storage = (broker ?? remains)?.storage;
    const { cells } = view.logs[`n${id}`]!;
    const durable = cells.filter(({ state }) => state !== "memory");
    const stored = cells.filter(({ index, term }) => storage?.term(index as Index) === term);
    const indexes = (some: typeof cells) => some.map(({ index }) => index);
    expect(indexes(durable), `durable entries of n${id}`).toEqual(indexes(stored));
  }
}

const isLie = (body: ActionBody): boolean =>
  body.kind === "diskFault" && body.fault === "lyingSync" && body.on;

/** Asserts that an incrementally built disk view equals one built from scratch. */
function assertDisks(view: WorldView, world: World): void {
  for (const process of world.processes) {
    const isLiedAbout = world.disk(process.node).files.some(({ liedBytes }) => liedBytes > 0);
    expect(view.nodes[nodeName(process.node)]!.hasDiskLied).toBe(isLiedAbout);
    const disk = view.disks[nodeName(process.node)]!;
    const fresh = new DiskViews();
    const { note: _, ...seen } = disk;
    const { disk: read, bytes } = fresh.view(world, process, null);
    expect(read).toMatchObject(seen);
    for (const { id } of disk.items) expect(view.diskBytes[id]).toEqual(bytes[id]);
    const files = [...disk.segments, ...disk.otherFiles];
    expect(files.reduce((sum, { durableBytes }) => sum + durableBytes, 0)).toBe(disk.durableBytes);
    expect(disk.durableBytes).toBeLessThanOrEqual(disk.sizeBytes);
    if (process.state !== "running") expect(disk.durableBytes).toBe(disk.sizeBytes);
    if (process.remains?.damage != null) expect(disk.note.tone).toBe("bad");
    // The torn tail in the view is the one that a restart would truncate.
    if (process.state === "crashed" && process.remains?.damage == null) {
      expect(disk.unreadable?.kind ?? "torn").toBe("torn");
    }
  }
}

/** Asserts that the sentences are complete. */
function assertNarration(view: WorldView): void {
  const { sentence, events } = view;
  for (const text of [sentence.what, sentence.why]) expect(plainText(text)).toMatch(/\.$/);
  for (const { what, why } of events.slice(-3)) {
    for (const text of [what, why]) expect(plainText(text)).toMatch(/^[^\s].*\.$/);
  }
}

type Plan = readonly {
  readonly waitMs: number;
  readonly action: ActionBody;
  /** How far to rewind before taking the action, which forks the run; 0 for no rewind. */
  readonly backMs: number;
}[];

/** Points a message action at a message that is in flight. */
function aimed(action: ActionBody, world: World): ActionBody {
  if (!("message" in action)) return action;
  const underWay = world.flights().filter((one) => one.lostAtUs === null);
  const found = underWay[Number(action.message) % Math.max(1, underWay.length)];
  return { ...action, message: found?.id ?? 0 };
}

function assertThroughout(seed: number, steps: Plan): void {
  let { world, view } = projectedWorld(threeBrokers(seed));
  let [committed, before]: [number, WorldView | null] = [0, null];
  const look = (): void => {
    const now = view();
    committed = committedBy(now, committed);
    assertAgreement(now, committed);
    assertReadable(now, before);
    assertEventsMatch(now, before);
    before = now;
  };
  const runTo = (untilUs: number, stepUs: number): void => {
    while (world.nowUs < untilUs && world.violation === null) {
      world.runUntil(Math.min(untilUs, world.nowUs + stepUs));
      look();
      assertDurable(view(), world);
    }
  };
  /** Replays the run up to an earlier time, as the page does when the user seeks backward. */
  const goBack = (byUs: number): void => {
    const toUs = Math.max(START_US, world.nowUs - byUs);
    const actions = world.run.actions.filter(({ atUs }) => atUs <= toUs);
    ({ world, view } = projectedWorld({ ...world.run, actions }, view()));
    [committed, before] = [0, null];
    runTo(toUs, 250_000);
  };
  world.runUntil(START_US);
  for (const { waitMs, action: next, backMs } of steps) {
    if (backMs > 0) goBack(backMs * 1_000);
    world.act(aimed(next, world));
    look();
    assertDurable(view(), world);
    assertDisks(view(), world);
    runTo(world.nowUs + waitMs * 1_000, 41_000);
    assertDisks(view(), world);
    // A lying fsync can violate any invariant.
    if (world.violation !== null && steps.some(({ action: one }) => isLie(one))) return;
    expect(world.violation).toBeNull();
  }
}

const START_US = 3_000_000;
const anySeed = fc.integer({ min: 1, max: 1_000_000 });

test("all parts of the view agree under random failures", () => {
  const property = fc.property(anySeed, planOf(action), assertThroughout);
  fc.assert(property, { numRuns: scaled(10), endOnFailure: true });
}, 120_000);

test("all parts of the view agree under injected faults", () => {
  const plan = planOf(fc.oneof({ weight: 4, arbitrary: injectedFault }, action, program));
  const property = fc.property(anySeed, plan, assertThroughout);
  fc.assert(property, { numRuns: scaled(10), endOnFailure: true });
}, 120_000);
