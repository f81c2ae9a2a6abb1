import { decodeBase64 } from "../../base/base64.ts";
import type { NodeId } from "../../base/ids.ts";
import { afterFetch } from "../../broker/apis/fetchSessions.ts";
import { decodeRequest, decodeResponse, ErrorCode, peekCorrelationId } from "../../wire/index.ts";
import type {
  ClientApi,
  FetchPartition,
  RequestHeader,
  RequestOf,
  ResponseOf,
} from "../../wire/index.ts";
import type { ActionOf } from "../../actions/actions.ts";
import type { SocketAnswer } from "../../clients/clientSide.ts";
import type { FaultEffect } from "../../clients/requests/faultSpec.ts";
import type { WorldEvent } from "../../world/worldEvent.ts";

/** A request of an external client and its outcome, with times as the client saw them. */
export interface SentRequest<Api extends ClientApi = ClientApi> {
  readonly socket: number;
  /** The client ID. */
  readonly client: string;
  readonly node: NodeId;
  readonly header: RequestHeader;
  readonly body: RequestOf<Api>;
  readonly sentAtUs: number;
  /** When the response arrived or the connection closed. `Infinity` if the request is still pending. */
  endedAtUs: number;
  response: ResponseOf<Api> | null;
  /** The side that closed the connection before a response arrived. */
  closedBy: "client" | "broker" | null;
  /** The effect of the request fault that hit this request. */
  faultEffect: FaultEffect | null;
  /** For an OffsetCommit: whether the offsets were stored, even if the client never learned that. */
  isCommitted: boolean;
}

interface Socket extends Pick<ActionOf<"connect">, "node" | "clientId"> {
  readonly waiting: SentRequest[];
  /** The partitions of the last fetch, which an incremental fetch does not repeat. */
  fetched?: readonly FetchPartition[];
}

/** Pairs the requests of external clients with their responses. */
export class ClientRequests {
  /** In the order in which they were sent. */
  readonly all: SentRequest[] = [];
  readonly #sockets = new Map<number, Socket>();

  observe({ event, atUs }: WorldEvent): void {
    if (event.kind === "offsetsCommitted" && event.errorCode === ErrorCode.NONE) {
      this.#committed(event.groupId, event.offsets[0]);
    }
    if (event.kind !== "actionTaken") return;
    const { action } = event;
    if (action.kind === "connect") this.#sockets.set(action.socket, { ...action, waiting: [] });
    else if (action.kind === "send") this.#sent(action, atUs);
    else if (action.kind === "close") this.#closed(action.socket, "client", atUs);
  }

  /** Records a response or a disconnect from a broker. */
  responded(reply: SocketAnswer, atUs: number): void {
    if (reply.kind === "closed") return this.#closed(reply.socket, "broker", atUs);
    const waiting = this.#sockets.get(reply.socket)?.waiting ?? [];
    const id = peekCorrelationId(reply.frame);
    const at = waiting.findIndex(({ header }) => header.correlationId === id);
    if (at < 0) return;
    const request = waiting.splice(at, 1)[0]!;
    const decoded = decodeResponse(reply.frame, request.body.api, request.header.apiVersion);
    request.endedAtUs = atUs;
    if (decoded.ok) request.response = decoded.response;
  }

  /** Records that a request fault hit the request in this frame. */
  faulted(frame: Uint8Array, node: number, effect: FaultEffect): void {
    const { header } = decodeRequest(frame);
    const request = this.all.findLast(
      (one) =>
        one.node === node &&
        one.header.clientId === header?.clientId &&
        one.header.apiKey === header.apiKey &&
        one.header.correlationId === header.correlationId,
    );
    if (request !== undefined) request.faultEffect = effect;
  }

  #sent({ socket: id, frame }: ActionOf<"send">, sentAtUs: number): void {
    const socket = this.#sockets.get(id);
    const decoded = decodeRequest(decodeBase64(frame));
    if (socket === undefined || !decoded.ok) return;
    const { header, request: sent } = decoded;
    const body = sent.api === "fetch" ? afterFetch(socket.fetched ?? [], sent) : sent;
    if (body.api === "fetch") socket.fetched = body.partitions;
    const hasResponse = body.api !== "produce" || body.acks !== 0;
    const request: SentRequest = {
      socket: id,
      client: socket.clientId || "client",
      node: socket.node as NodeId,
      header,
      body,
      sentAtUs,
      endedAtUs: hasResponse ? Infinity : sentAtUs,
      response: null,
      closedBy: null,
      faultEffect: null,
      isCommitted: false,
    };
    this.all.push(request);
    if (hasResponse) socket.waiting.push(request);
  }

  #closed(socket: number, closedBy: "client" | "broker", endedAtUs: number): void {
    for (const request of this.#sockets.get(socket)?.waiting ?? []) {
      Object.assign(request, { closedBy, endedAtUs });
    }
    this.#sockets.delete(socket);
  }

  #committed(
    groupId: string,
    stored: { topic: string; partition: number; committedOffset: number } | undefined,
  ): void {
    const request = this.all.findLast(
      ({ body }) =>
        body.api === "offsetCommit" &&
        body.groupId === groupId &&
        body.partitions.some(
          ({ topic, partition, committedOffset }) =>
            // From version 10 on, the request has a topic id instead of a name.
            (topic === "" || topic === stored?.topic) &&
            partition === stored?.partition &&
            committedOffset === stored.committedOffset,
        ),
    );
    if (request !== undefined) request.isCommitted = true;
  }
}

export const isRequest = <Api extends ClientApi>(
  request: SentRequest,
  api: Api,
): request is SentRequest & SentRequest<Api> => request.body.api === api;

export const filterRequests = <Api extends ClientApi>(
  requests: readonly SentRequest[],
  api: Api,
): readonly SentRequest<Api>[] => requests.filter((request) => isRequest(request, api));
