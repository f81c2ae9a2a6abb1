import type { Payload } from "./network.ts";

/** The protocol name of a message. A response is named after its request. */
export function payloadName(payload: Payload, responseSuffix: string): string {
  switch (payload.kind) {
    case "raft":
      return payload.message.type;
    case "request":
      return payload.request.api;
    case "response":
      return `${payload.response.api}${responseSuffix}`;
    case "clientFrame":
      return payload.api;
    case "serverFrame":
      return `${payload.api}${responseSuffix}`;
    case "program":
      return payload.body.type;
    default:
      return payload.kind;
  }
}
