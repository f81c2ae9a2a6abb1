import type { GroupApiContext } from "../../../broker/apis/apiContext.ts";
import * as consumer from "../../../broker/apis/consumerGroups.ts";
import { deleteGroups } from "../../../broker/apis/deleteGroups.ts";
import * as classic from "../../../broker/apis/groupMembership.ts";
import { offsetCommit } from "../../../broker/apis/offsetCommit.ts";
import { offsetFetch } from "../../../broker/apis/offsetFetch.ts";
import { txnOffsetCommit } from "../../../broker/apis/transactions/txnOffsetCommit.ts";
import type { Origin } from "../../../broker/outbox.ts";
import { apiName } from "../../../wire/index.ts";
import type { ClientRequest } from "../../../wire/index.ts";

/** Hands a request to the broker's handler for it. */
export function dispatch(context: GroupApiContext, origin: Origin, request: ClientRequest): void {
  const { out } = context;
  switch (request.api) {
    case "consumerGroupHeartbeat":
      return consumer.consumerGroupHeartbeat(context, origin, request);
    case "consumerGroupDescribe":
      return out.respond(origin, consumer.consumerGroupDescribeResponse(context, request));
    case "joinGroup":
      return classic.joinGroup(context, origin, request);
    case "syncGroup":
      return classic.syncGroup(context, origin, request);
    case "heartbeat":
      return out.respond(origin, classic.heartbeatResponse(context, request));
    case "leaveGroup":
      return out.respond(origin, classic.leaveGroupResponse(context, request));
    case "offsetCommit":
      return offsetCommit(context, origin, request);
    case "txnOffsetCommit":
      return txnOffsetCommit(context, origin, request);
    case "offsetFetch":
      return offsetFetch(context, origin, request);
    case "deleteGroups":
      return deleteGroups(context, origin, request);
    default:
      throw new RangeError(
        `A group coordinator without a broker cannot handle ${apiName(request.api)}.`,
      );
  }
}
