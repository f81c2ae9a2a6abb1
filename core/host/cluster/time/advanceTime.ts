import { topicCleaning } from "../../../broker/cleaning/topicCleaning.ts";
import { isInternalTopic } from "../../../metadata/index.ts";
import type { World } from "../../../sim/index.ts";
import { mostUpToDateBroker } from "../../../machines/node/mostUpToDateBroker.ts";
import type { ClusterContext } from "../context.ts";
import { findDeadMembers } from "./deadMembers.ts";
import type { DeadMember } from "./deadMembers.ts";
import { awaitLeaders, waitAtMost } from "./waiting.ts";

/** Cleaning has failed if the same work is unfinished for this long. */
const STALL_MAX_US = 10_000_000;
const PASS_MIN_US = 1_000;

/** Moves the clock forward, and waits for everything that would have happened in the meantime. */
export async function advanceTime(context: ClusterContext, ms: number): Promise<void> {
  await awaitLeaders(context);
  await awaitReplication(context);
  if (ms === 0) return cleanLogs(context);
  const age = (members: readonly DeadMember[]): void => {
    for (const member of members) context.act({ kind: "ageSession", ...member, ms });
  };
  const { disconnected, silent } = await findDeadMembers(context);
  age(disconnected);
  let doneMs = 0;
  for (const stopMs of cleaningTimes(context.world, ms)) {
    context.act({ kind: "advanceTime", ms: stopMs - doneMs });
    doneMs = stopMs;
    await cleanLogs(context);
  }
  // These come last, so that a consumer that was only paused does not lose its group's offsets.
  age(silent);
}

/** A record that was acknowledged with acks=1 counts as written before the jump only once it is committed. */
function awaitReplication(context: ClusterContext): Promise<void> {
  const { processes, options } = context.world;
  const isReplicated = (): boolean =>
    processes.every(({ broker }) =>
      [...(broker?.led.values() ?? [])].every(({ log }) => log.highWatermark >= log.logEndOffset),
    );
  return waitAtMost(context, 4 * (options.latencyMaxUs + options.syncMaxUs), isReplicated);
}

/**
 * The points, in ascending order up to `ms`, at which to clean the logs. A single jump would keep every
 * tombstone, because delete.retention.ms starts at the first compaction that sees it.
 */
function cleaningTimes({ processes }: World, ms: number): number[] {
  const stops = new Set([ms]);
  const broker = mostUpToDateBroker(processes);
  for (const topic of broker?.metadata.topics.values() ?? []) {
    const cleaning = topicCleaning(topic, broker!.config);
    if (!cleaning.isCompacted || isInternalTopic(topic.topic)) continue;
    const rollMs = Math.min(cleaning.segmentMs, cleaning.maxCompactionLagMs);
    stops.add(Math.max(rollMs, cleaning.minCompactionLagMs) + 1);
    stops.add(ms - cleaning.deleteRetentionMs);
  }
  return [...stops].filter((stopMs) => stopMs > 0 && stopMs <= ms).sort((a, b) => a - b);
}

/** Repeats the brokers' retention check until it finds nothing to do. */
async function cleanLogs(context: ClusterContext): Promise<void> {
  const { world } = context;
  const passUs = Math.max(PASS_MIN_US, world.options.syncMaxUs);
  let unfinished: string | null = null;
  let sinceUs = world.nowUs;
  // The first pass may start work that it does not report, such as the write of a group that has just emptied.
  for (let isFirst = true; ; isFirst = false) {
    context.act({ kind: "cleanLogs" });
    const found = unfinishedCleaning(world);
    if (found === null && !isFirst) return;
    if (found !== unfinished) [unfinished, sinceUs] = [found, world.nowUs];
    const stalledUs = world.nowUs - sinceUs;
    if (stalledUs > STALL_MAX_US) {
      throw new Error(
        `advanceTime(): the clock has moved, but ${found} did not finish within ${STALL_MAX_US / 1_000_000} s. ` +
          "It needs a connected majority of the voters and a working disk.",
      );
    }
    // Slow down while nothing changes, because every pass is recorded in the run.
    await waitAtMost(context, Math.max(passUs, Math.floor(stalledUs / 16)));
  }
}

/** Such as "the retention of orders-0 on n2"; null if all work is done. */
function unfinishedCleaning({ processes }: World): string | null {
  const partitions = mostUpToDateBroker(processes)?.metadata.partitions;
  for (const { node, state, isPaused, broker } of processes) {
    if (state !== "running" || isPaused) continue;
    // A deposed leader that is cut off cannot delete records, and does not need to.
    const work = broker?.unfinishedCleaning.find(
      ({ key, task }) => task !== "retention" || partitions?.get(key)?.leader === node,
    );
    if (work !== undefined) return `the ${work.task} of ${work.key} on n${node}`;
  }
  return null;
}
