import { OWN_CLIENT_ID } from "../../../base/ids.ts";
import { topicOfId } from "../../../metadata/clusterMetadata.ts";
import type { ClusterMetadata } from "../../../metadata/index.ts";
import type { WorldEvent } from "../../../sim/index.ts";
import { readBatchHeader, splitBatches } from "../../../wire/index.ts";
import type { ClientRequest, ResponseOf } from "../../../wire/index.ts";
import type { ExternalClientsView } from "../../model/clients.ts";
import type { WorldSource } from "../../source.ts";
import { ExternalMembers } from "./externalMembers.ts";
import { ExternalProducers } from "./externalProducers.ts";

interface Pending {
  readonly clientId: string;
  readonly request: ClientRequest;
}

/** Newer requests identify a topic by its id. */
interface Fetched {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
}

interface Consumer {
  readonly isReadCommitted: boolean;
  readonly fetched: Map<string, Fetched>;
}

/** Infers the state of external clients from their requests, because the simulator cannot look inside them. */
export class ExternalClientViews {
  readonly #clientIds = new Set<string>();
  /** By connection, oldest first. */
  readonly #pending = new Map<number, Pending[]>();
  readonly #members = new ExternalMembers();
  readonly #producers = new ExternalProducers();
  readonly #consumers = new Map<string, Consumer>();

  observe({ event, atUs }: WorldEvent): void {
    if (event.kind === "actionTaken" && event.action.kind === "connect") {
      if (event.action.clientId !== OWN_CLIENT_ID) this.#clientIds.add(event.action.clientId);
    } else if (event.kind === "requestReceived") {
      const { connection, request } = event;
      const clientId = event.clientId ?? "";
      if (!this.#clientIds.has(clientId)) return;
      const earlier = this.#pending.get(connection) ?? [];
      this.#pending.set(connection, [...earlier, { clientId, request }]);
      this.#members.requested(clientId, request, atUs);
      this.#producers.requested(clientId, request);
    } else if (event.kind === "requestAnswered") {
      const queue = this.#pending.get(event.connection);
      const pending = queue?.shift();
      if (queue?.length === 0) this.#pending.delete(event.connection);
      if (pending === undefined) return;
      const { clientId, request } = pending;
      const { response } = event;
      this.#members.answered(clientId, request, response, atUs);
      this.#producers.answered(clientId, request, response);
      if (request.api === "fetch" && response.api === "fetch")
        this.#fetched(clientId, request.isolationLevel === 1, response);
    } else this.#members.observe(event, atUs);
  }

  /** Null until an external client has connected. */
  of({ clients }: WorldSource, { topics }: ClusterMetadata): ExternalClientsView | null {
    if (this.#clientIds.size === 0) return null;
    const nameOf = (topic: string, topicId: string): string =>
      topic || (topicOfId(topics, topicId)?.topic ?? "");
    const isConnected = ({ clientId }: { readonly clientId: string }): boolean =>
      clients.some((client) => client.kind === "guest" && client.clientId === clientId);
    const consumers = Array.from(this.#consumers, ([clientId, { isReadCommitted, fetched }]) => ({
      clientId,
      isolationLevel: isReadCommitted ? ("read_committed" as const) : ("read_uncommitted" as const),
      fetched: Array.from(fetched.values(), ({ topic, topicId, ...range }) => ({
        topic: nameOf(topic, topicId),
        ...range,
      })),
    }));
    return {
      members: this.#members.views(nameOf),
      producers: this.#producers.views.filter(isConnected),
      consumers: consumers.filter(isConnected),
    };
  }

  #fetched(clientId: string, isReadCommitted: boolean, response: ResponseOf<"fetch">): void {
    const fetched = this.#consumers.get(clientId)?.fetched ?? new Map<string, Fetched>();
    this.#consumers.set(clientId, { isReadCommitted, fetched });
    for (const { topic, topicId, partition, records } of response.partitions) {
      const key = `${topic || topicId} ${partition}`;
      const split = splitBatches(records);
      let range = fetched.get(key) ?? { firstOffset: 0, lastOffset: -1 };
      for (const batch of split.ok ? split.batches : []) {
        const header = readBatchHeader(batch);
        if (header === null) continue;
        const { baseOffset, lastOffset } = header;
        // A client may fetch a batch again, as kafkajs does with a trailing marker.
        const continues = baseOffset >= range.firstOffset && baseOffset <= range.lastOffset + 1;
        range = continues
          ? { ...range, lastOffset: Math.max(lastOffset, range.lastOffset) }
          : { firstOffset: baseOffset, lastOffset };
      }
      fetched.set(key, { ...range, topic, topicId, partition });
    }
  }
}
