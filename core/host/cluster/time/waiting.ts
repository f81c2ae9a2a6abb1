import type { World } from "../../../sim/index.ts";
import { electableOf } from "../../../metadata/eligible.ts";
import { mostUpToDateBroker } from "../../../machines/node/mostUpToDateBroker.ts";
import type { ClusterContext } from "../context.ts";

/** Allows for a busy event loop, during which simulated time does not advance. */
const TIMEOUT_MARGIN_MS = 10_000;

/** Waits until `isDone` returns true, but for at most `limitUs` of simulated time. */
export function waitAtMost(
  context: ClusterContext,
  limitUs: number,
  isDone: () => boolean = () => false,
): Promise<void> {
  const untilUs = context.world.nowUs + limitUs;
  return context.wait(
    ({ nowUs }) => (isDone() || nowUs >= untilUs ? null : "The cluster is not keeping up."),
    { timeoutMs: Math.ceil(limitUs / 1_000) + TIMEOUT_MARGIN_MS },
  );
}

/** Gives a failover that is under way the time to finish. */
export async function awaitLeaders(context: ClusterContext): Promise<void> {
  const { world } = context;
  if (!isFailingOver(world)) return;
  const { tickUs, electionTicks, brokerSessionTimeoutUs } = world.options;
  const failoverUs = 2 * brokerSessionTimeoutUs + 4 * electionTicks * tickUs;
  await waitAtMost(context, failoverUs, () => !isFailingOver(world));
  // A new coordinator loads its groups on a tick, once its followers have fetched.
  await waitAtMost(context, 4 * tickUs);
}

/** Whether a partition has no running leader, although one of its in-sync or eligible replicas is running. */
function isFailingOver({ processes }: World): boolean {
  const isRunning = (node: number): boolean =>
    processes[node - 1]?.state === "running" && !processes[node - 1]!.isPaused;
  const partitions = mostUpToDateBroker(processes)?.metadata.partitions.values() ?? [];
  return [...partitions].some(
    (partition) => !isRunning(partition.leader) && electableOf(partition).some(isRunning),
  );
}
