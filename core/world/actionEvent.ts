import { racksOf } from "../base/racks.ts";
import type { Action } from "../actions/actions.ts";
import { messageId } from "../machines/network/messageSelector.ts";
import type { Network } from "../machines/network/network.ts";
import type { Process } from "../machines/node/process.ts";
import type { WorldEvent } from "./worldEvent.ts";

/** Reports an action with the message or the racks that it refers to. Call before the action changes them. */
export function actionEvent(
  action: Action,
  network: Network,
  processes: readonly Process[],
): WorldEvent["event"] {
  const message =
    "message" in action ? network.flight(messageId(action.message, network.inFlight)) : null;
  const racks =
    "nodes" in action ? racksOf(processes.map(({ node: id, rack }) => ({ id, rack }))) : [];
  return {
    kind: "actionTaken",
    action,
    ...(message !== null && { message }),
    ...(racks.length > 0 && { racks }),
  };
}
