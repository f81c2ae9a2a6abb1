import { coordinatorsOf } from "../actions/groupActions.ts";
import type { AssignmentChange } from "../clients/history.ts";
import type { World } from "../world/world.ts";

/** The state of a consumer group, and the partitions that its running consumers read. */
export function consumerGroupFacts(
  { processes, history, clients, nowUs }: World,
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
      readers: consumers.filter(({ assigned }) => assigned.length > 0).length,
      owned: consumers.flatMap(({ assigned }) => assigned).length,
      revoked: revokedCount(changes),
      unchangedMs: Math.floor((nowUs - (changes.at(-1)?.atUs ?? 0)) / 1000),
      crashes: changes.filter(({ cause }) => cause === "crashed").length,
    }),
  );
  return (name) => (facts.has(name) ? String(facts.get(name) ?? "none") : null);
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
