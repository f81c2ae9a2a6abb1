import { ErrorCode } from "../../../wire/index.ts";
import type { RequestOf } from "../../../wire/index.ts";
import type { BeginChange } from "../../console/changes.ts";
import { rejected } from "../../controller/change.ts";
import type { Origin } from "../../outbox.ts";
import type { ApiContext } from "../apiContext.ts";
import { DEFAULT_TIMEOUT_MS } from "../forwarding/controllerForwarding.ts";

/** Removes a stopped broker for good. Every broker is also a voter, so this includes Kafka's RemoveRaftVoter. */
export function unregisterBroker(
  { changes, members, out }: ApiContext,
  origin: Origin,
  { api, brokerId }: RequestOf<"unregisterBroker">,
): void {
  const begin: BeginChange = ({ nodes }) => {
    if ((nodes.get(brokerId)?.state ?? "removed") === "removed") {
      return () =>
        rejected(ErrorCode.BROKER_ID_NOT_REGISTERED, `Broker ${brokerId} is not registered.`);
    }
    if (members === null) {
      return () =>
        rejected(ErrorCode.INVALID_REQUEST, "A standalone broker cannot be unregistered.");
    }
    const removal = members.removal(brokerId);
    return (metadata) => {
      const step = removal(metadata);
      if (step.kind !== "waiting" || step.proposals.length > 0) return step;
      // Clients retry after a timeout, so the operator would not see the obstacle.
      const isRemoved = metadata.nodes.get(brokerId)?.state === "removed";
      return isRemoved ? step : rejected(ErrorCode.INVALID_REQUEST, step.obstacle);
    };
  };
  changes.start(begin, { timeoutMs: DEFAULT_TIMEOUT_MS }, (end) => {
    const { errorCode, message } =
      end.kind === "done" ? { errorCode: ErrorCode.NONE, message: null } : end;
    out.respond(origin, { api, errorCode, errorMessage: message });
  });
}
