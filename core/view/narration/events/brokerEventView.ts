import { actionEventView } from "./actionEventView.ts";
import { backPressureEventView } from "./backPressureEventView.ts";
import { cleaningEventView } from "./cleaningEventView.ts";
import { consumerEventView } from "./consumerEventView.ts";
import type { BrokerEvent } from "../../../broker/event.ts";
import type { RequestRecord } from "../../../clients/history.ts";
import type { WorldEvent } from "../../../world/worldEvent.ts";
import { diskEventView } from "./diskEventView.ts";
import type { EventDraft } from "./eventDraft.ts";
import { groupEventView } from "./groupEventView.ts";
import { transactionEventView } from "./transactionEventView.ts";
import { kafkaEventView } from "./kafkaEventView.ts";
import { raftControlEventView } from "./raftEventView.ts";
import { requestEventView } from "./requestEventView.ts";
import type { EventContext } from "../../cluster/eventContext.ts";
import { worldEventView } from "./worldEventView.ts";

/** Describes non-Raft events: clients, topics, groups, disks and user actions. */
export function brokerEventView(
  world: WorldEvent,
  context: EventContext,
  requests: readonly RequestRecord[],
): EventDraft | null {
  const { node, event } = world;
  if (event.kind === "actionTaken") return actionEventView(event, context);
  if (event.kind === "transactionChanged") return transactionEventView(node, event);
  return (
    worldEventView(world, context) ??
    raftControlEventView(world) ??
    requestEventView(world, requests) ??
    kafkaEventView(node, event as BrokerEvent, context) ??
    groupEventView(node, event, context) ??
    consumerEventView(event) ??
    diskEventView(node, event, context) ??
    cleaningEventView(node, event) ??
    backPressureEventView(node, event)
  );
}
