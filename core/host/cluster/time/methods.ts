import { integer } from "../../../base/field.ts";
import { coordinatorsOf, membersNamed } from "../../../actions/groupActions.ts";
import { WALL_CLOCK_MAX_MS } from "../../../machines/options/runOptions.ts";
import { checkFields, checkValue, STRING, TIMEOUT_MS } from "../../arguments.ts";
import type { ClusterContext, WaitOptions } from "../context.ts";
import { advanceTime } from "./advanceTime.ts";
import { awaitLeaders } from "./waiting.ts";

/** The cluster's clock and its timeouts. */
export interface TimeMethods {
  /**
   * Moves the cluster's clock forward by `ms`, and resolves to its new time in milliseconds since 1970. By
   * then, retention, compaction, segment rolls and offset expiry have caught up.
   *
   * Group members that are fetching or sending heartbeats keep their sessions. For the others, `ms` counts
   * toward their session timeout. Clients keep their own clocks, and the records that they send afterwards
   * count as new.
   *
   * - Transactions time out, but elections, request timeouts and injected delays are not affected.
   * - Whole segments expire, and only closed ones are compacted. A segment closes after `segment.ms` or
   *   `max.compaction.lag.ms`.
   * - A topic without `retention.ms` treats no record as older than the cluster, so that test data with fixed
   *   timestamps is not deleted on arrival.
   * - Rejects after 10 s if the brokers cannot finish, for example without a majority.
   */
  advanceTime(ms: number): Promise<number>;
  /**
   * Ends the session of a group member, as if its heartbeats had stopped. `member` is a member id, a client id
   * or an instance id; without it, all members expire. Resolves to their member ids once they are removed and
   * the rebalance has begun. A consumer that is still running will join again.
   */
  expireMember(group: string, member?: string): Promise<string[]>;
  /**
   * Makes all members of a group rejoin, and resolves when they have their new assignments. Members find out
   * with their next heartbeat. To start a rebalance without waiting, use `act({ kind: "rebalance", group })`.
   */
  rebalance(group: string, options?: WaitOptions): Promise<{ readonly generation: number }>;
}

export function timeMethods(context: ClusterContext): TimeMethods {
  const { world } = context;
  const viewsOf = (group: string) => coordinatorsOf(group, world.processes).map(({ view }) => view);
  const awaitCoordinator = async (group: string): Promise<void> => {
    if (viewsOf(group).length === 0) await awaitLeaders(context);
  };
  /** The last `advanceTime` call. They take turns, so that each one's cleaning sees the right time. */
  let advancing: Promise<unknown> = Promise.resolve();
  return {
    async advanceTime(ms) {
      checkValue("advanceTime()", "ms", ms, integer(0, WALL_CLOCK_MAX_MS - world.wallClockMs));
      const advanced = advancing.then(() => advanceTime(context, ms));
      advancing = advanced.catch(() => {});
      await advanced;
      return world.wallClockMs;
    },

    async expireMember(group, member) {
      checkValue("expireMember()", "the group", group, STRING);
      if (member !== undefined) checkValue("expireMember()", "the member", member, STRING);
      await awaitCoordinator(group);
      const members = viewsOf(group).flatMap((view) => membersNamed(view, member ?? null));
      context.act({ kind: "expireMember", group, member: member ?? null });
      return [...new Set(members.map(({ memberId }) => memberId))];
    },

    async rebalance(group, options = {}) {
      checkValue("rebalance()", "the group", group, STRING);
      checkFields("rebalance()", options, { optional: { timeoutMs: TIMEOUT_MS } });
      await awaitCoordinator(group);
      let generation = Math.max(...viewsOf(group).map((view) => view.generation));
      context.act({ kind: "rebalance", group });
      await context.wait(() => {
        const views = viewsOf(group);
        const done = views.find(
          (view) => view.generation > generation && ["stable", "empty"].includes(view.state),
        );
        if (done !== undefined) {
          generation = done.generation;
          return null;
        }
        const late = views
          .flatMap((view) => membersNamed(view, null))
          .filter(({ joining, syncing }) => joining === null && syncing === null);
        const names = late.map(({ memberId }) => memberId).join(", ");
        return `Group "${group}" is still rebalancing, and waits for ${names || "its coordinator"}.`;
      }, options);
      return { generation };
    },
  };
}
