import { ErrorCode } from "../../../wire/index.ts";
import type { Forwarded } from "../../../wire/interBroker.ts";
import type { BeginChange } from "../../console/changes.ts";
import { rejected } from "../../controller/change.ts";
import { isForOtherTopic } from "./seenTopics.ts";

/**
 * Rejects a change whose topic was recreated since its request was forwarded. The error is
 * retriable, because the forwarding broker may only have had stale metadata.
 */
export function unlessRecreated(
  request: Forwarded<object>,
  topic: string | null,
  begin: BeginChange,
): BeginChange {
  return (metadata) => {
    if (!isForOtherTopic(metadata, request, topic)) return begin(metadata);
    const message = `Topic ${topic} was recreated while the request was being forwarded. Retry the request.`;
    return () => rejected(ErrorCode.NOT_CONTROLLER, message);
  };
}
