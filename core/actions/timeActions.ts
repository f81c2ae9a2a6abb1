import { integer } from "../base/field.ts";
import type { Offset } from "../base/ids.ts";
import { longSpan } from "../base/richText.ts";
import { clockLeadMs, logId } from "../broker/cleaning/timeSkips.ts";
import { wallClockMs } from "../broker/clock.ts";
import type { Broker } from "../broker/index.ts";
import type { Process } from "../machines/node/process.ts";
import { WALL_CLOCK_MAX_MS } from "../machines/options/runOptions.ts";
import type { ActionTable } from "./action.ts";
import { coordinatorsOf, groupField, memberField } from "./groupActions.ts";

/**
 * The steps with which the test cluster skips time. Simulated time itself does not jump, because Raft's
 * timeouts and those of real clients would all expire at once.
 */

const ms = integer(1, WALL_CLOCK_MAX_MS);

/** Moves every wall clock forward, except those of external clients. */
export interface AdvanceTimeAction {
  readonly kind: "advanceTime";
  readonly ms: number;
}

const advanceTime: ActionTable<AdvanceTimeAction> = {
  fields: { ms },
  isTraced: true,
  check: ({ ms }, world) =>
    wallClockMs(world) + ms > WALL_CLOCK_MAX_MS
      ? `Advancing the clock by ${ms} ms would take it beyond the year 2199.`
      : null,
  take: ({ ms }, world) => {
    const { controls, processes } = world;
    const fromMs = wallClockMs(world);
    const skip = { fromMs, leadMs: clockLeadMs(world) + ms, endOffsets: endOffsetsOf(processes) };
    (controls.timeSkips ??= []).push(skip);
    world.setWallClock(fromMs + ms);
  },
  describe: ({ ms }) => ({
    did: `advanced the brokers' wall clocks by ${longSpan(ms)}`,
    effect: `clocks +${longSpan(ms)}`,
    note: "Retention and offset expiry use these clocks. The run's own time does not jump.",
    tone: "warn",
    isMarked: true,
  }),
};

/** Running brokers take precedence, because a crashed one may hold records that it will have to truncate. */
function endOffsetsOf(processes: readonly Process[]): Map<string, Offset> {
  const highest = (brokers: readonly (Broker | null)[], end: "highWatermark" | "logEndOffset") =>
    brokers
      .flatMap((broker) => [...(broker?.replicas.values() ?? [])])
      .sort((a, b) => a[end] - b[end])
      .map((log) => [logId(log), log[end]] as const);
  const crashed = processes.map(({ remains }) => remains);
  const running = processes.map(({ broker }) => broker);
  return new Map([...highest(crashed, "logEndOffset"), ...highest(running, "highWatermark")]);
}

/** Makes every running broker apply retention, compaction and offset expiry now. */
const cleanLogs: ActionTable<{ readonly kind: "cleanLogs" }> = {
  fields: {},
  take: (_, world) => {
    for (const process of world.processes) {
      if (process.state !== "running" || process.isPaused) continue;
      world.step(process, { kind: "cleanLogs" });
    }
  },
  describe: () => ({}),
};

/** Treats a group member as if it had been silent for this much longer. */
export interface AgeSessionAction {
  readonly kind: "ageSession";
  readonly group: string;
  readonly memberId: string;
  readonly ms: number;
}

const ageSession: ActionTable<AgeSessionAction> = {
  fields: { group: groupField, memberId: memberField, ms },
  isTraced: true,
  take: ({ group, memberId, ms }, world) => {
    for (const { process } of coordinatorsOf(group, world.processes)) {
      world.step(process, { kind: "ageSession", groupId: group, memberId, byUs: ms * 1_000 });
    }
  },
  describe: () => ({}),
};

export const timeActions = { advanceTime, cleanLogs, ageSession };
