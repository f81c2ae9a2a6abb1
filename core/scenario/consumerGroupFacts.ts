import { coordinatorsOf } from "../actions/groupActions.ts";
import type { AssignmentChange } from "../clients/history.ts";
import type { GroupHistory } from "../world/consumption/groupHistory.ts";
import type { World } from "../world/world.ts";

/** The state of a consumer group, the partitions that its running consumers read, and what it has processed. */
export function consumerGroupFacts(
  { processes, history, clients, ledger, nowUs }: World,
  group = "",
): (name: string) => string | null {
  const view = coordinatorsOf(group, processes)[0]?.view;
  const consumers = clients
    .filter((one) => one.kind === "consumer")
    .filter((one) => one.group === group);
  const changes = (history.assignments ?? []).filter((one) => one.group === group);
  const facts = new Map(
    Object.entries({
      protocol: view && (view.type ?? "classic"),
      state: view?.state,
      members: view?.members.size,
      classicConsumers: consumers.filter(({ groupProtocol }) => groupProtocol !== "consumer")
        .length,
      earlyCommitters: consumers.filter(({ tuning }) => tuning?.commit === "before").length,
      readers: consumers.filter(({ assigned }) => assigned.length > 0).length,
      owned: consumers.flatMap(({ assigned }) => assigned).length,
      revoked: revokedCount(changes),
      unchangedMs: Math.floor((nowUs - (changes.at(-1)?.atUs ?? 0)) / 1000),
      crashes: changes.filter(({ cause }) => cause === "crashed").length,
      ...consumedFacts(ledger.consumption.groups.get(group), nowUs),
    }),
  );
  return (name) => (facts.has(name) ? String(facts.get(name) ?? "none") : null);
}

/** The counts that the page shows. Each is undefined while it is unknown. */
function consumedFacts(
  group: GroupHistory | undefined,
  nowUs: number,
): Readonly<Record<string, number | undefined>> {
  const lanes = group?.isWorkKnown ? [...group.lanes.values()] : undefined;
  const pausesUs = group?.current.map(({ owners }) => owners.longestPauseUs(nowUs));
  return {
    lag: group?.current.reduce((sum, { lag }) => sum + lag, 0),
    processedTwice: lanes?.reduce((sum, { repeated }) => sum + repeated.size, 0),
    neverProcessed: lanes?.reduce((sum, { skipped }) => sum + skipped.size, 0),
    rebalances: group && (group.rebalanceCount ?? 0),
    longestPauseMs: pausesUs && Math.floor(Math.max(0, ...pausesUs) / 1000),
  };
}

/** The number of partitions that members have given up since the newest consumer started. */
function revokedCount(changes: readonly AssignmentChange[]): number {
  const owned = new Map<number, readonly number[]>();
  const revoked = new Set<number>();
  for (const { client, partitions, cause } of changes) {
    if (cause === "started") revoked.clear();
    for (const one of owned.get(client) ?? []) if (!partitions.includes(one)) revoked.add(one);
    owned.set(client, partitions);
  }
  return revoked.size;
}
