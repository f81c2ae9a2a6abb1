import { faultTitle } from "@chronik/core/view";
import type { ActionOf, GroupView } from "@chronik/core/view";
import type { PageState } from "../../page.ts";
import { isOnStage } from "../../route.ts";
import { selectPartition } from "../../shared/selectPartition.ts";
import { acts, firstReason } from "./command.ts";
import type { Command, Effect } from "./command.ts";
import { selects } from "./panelCommands.ts";

const LOST_RESPONSE = { api: "Produce", effect: "dropResponse" } as const;

/** The faults that the palette offers directly. The Clients tab offers all. */
const COMMON: readonly Omit<ActionOf<"injectFault">, "kind">[] = [
  LOST_RESPONSE,
  { api: "Produce", effect: "dropRequest" },
  { api: "Produce", effect: "error", error: "NOT_LEADER_OR_FOLLOWER" },
  { api: "Produce", effect: "delay", delayMs: 1_000 },
  { api: "Produce", effect: "killBroker" },
  { api: "Fetch", effect: "dropResponse" },
  { api: "OffsetCommit", effect: "error", error: "NOT_COORDINATOR" },
  { api: "OffsetCommit", effect: "rebalance" },
];

const base = { section: "requestFaults", words: "inject request fault", disabledReason: null };

const INJECTIONS: readonly Command[] = COMMON.map((spec) => ({
  ...base,
  id: `injectFault:${spec.api}:${spec.effect}`,
  name: faultTitle(spec),
  plainName: spec === LOST_RESPONSE ? "Lose the next response" : null,
  does: acts({ kind: "injectFault", ...spec }),
}));

/** Commands that disturb clients: request faults, disconnects and rebalances. */
export function requestFaultCommands(state: PageState): readonly Command[] {
  const active = state.world?.requestFaults.filter(({ isActive }) => isActive) ?? [];
  return [
    ...INJECTIONS,
    ...[false, true].map((idempotent): Command => {
      const effects = lostAcknowledgment(state, idempotent);
      return {
        ...base,
        id: `lostAcknowledgment:${idempotent}`,
        name: `Lose an acknowledgment ${idempotent ? "with" : "without"} idempotence`,
        plainName: `Lose an acknowledgment ${idempotent ? "with" : "without"} a serial number`,
        words: "duplicate retry fault",
        disabledReason: firstReason([effects.length === 0, "There is no topic yet."]),
        does: effects,
      };
    }),
    ...active.map(({ id }): Command => ({
      ...base,
      id: `removeFault:${id}`,
      name: `Remove fault ${id}`,
      does: acts({ kind: "removeFault", fault: id }),
    })),
    {
      ...base,
      id: "clearFaults",
      name: "Remove all request faults",
      does: acts({ kind: "clearFaults" }),
    },
    {
      ...base,
      id: "disconnect",
      name: "Disconnect all clients",
      does: acts({ kind: "disconnect" }),
    },
    ...(state.world?.groups ?? []).flatMap((group) => groupCommands(group, state)),
  ];
}

/** Sends a record to the selected partition and drops its response. Empty if there is no partition. */
export function lostAcknowledgment(state: PageState, idempotent: boolean): readonly Effect[] {
  const selected = state.world?.partitions[state.followed ?? ""] ?? selectPartition(state);
  if (selected === null) return [];
  const target = { topic: selected.topic, partition: selected.partition };
  const record = { key: idempotent ? "k2" : "k1", value: "paid", acks: -1, node: null } as const;
  return [
    ...acts({
      kind: "injectFault",
      effect: "dropResponse",
      api: "Produce",
      clientId: "c1",
      ...target,
    }),
    ...acts({ kind: "produce", ...target, ...record, idempotent }),
    ...(isOnStage(state) ? [] : selects({ kind: "requests" })),
  ];
}

export function groupCommands(
  { name: group, members, coordinator }: GroupView,
  { world }: PageState,
): readonly Command[] {
  if (members.length === 0) return [];
  const common = {
    section: "group",
    words: "consumer session timeout",
    disabledReason: firstReason([
      world?.nodes[coordinator]?.isPaused === true,
      `The coordinator, ${coordinator}, is paused.`,
    ]),
  };
  const clientIds = new Set(members.flatMap(({ clientId }) => clientId || []));
  return [
    {
      ...common,
      id: `rebalanceGroup:${group}`,
      name: `Rebalance group ${group}`,
      does: acts({ kind: "rebalance", group }),
    },
    ...[null, ...clientIds].map((member): Command => ({
      ...common,
      id: `expireMember:${group}:${member ?? ""}`,
      name: `Expire ${member ?? "all members"} in group ${group}`,
      does: acts({ kind: "expireMember", group, member }),
    })),
  ];
}
