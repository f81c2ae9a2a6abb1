import { topicOfId } from "../../../metadata/clusterMetadata.ts";
import type { ClusterMetadata } from "../../../metadata/index.ts";
import type { WorldEvent } from "../../../sim/index.ts";
import { readBatchHeader, splitBatches } from "../../../wire/index.ts";
import type { ResponseOf } from "../../../wire/index.ts";
import { ExternalRequests } from "../../../world/externalRequests.ts";
import type { ExternalClientsView } from "../../model/clients.ts";
import type { WorldSource } from "../../source.ts";
import { ExternalProducers } from "./externalProducers.ts";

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
  readonly #requests = new ExternalRequests();
  readonly #producers = new ExternalProducers();
  readonly #consumers = new Map<string, Consumer>();

  observe(one: WorldEvent): void {
    const external = this.#requests.observe(one);
    if (external === undefined) return;
    const { clientId, request, response } = external;
    if (response === undefined) return this.#producers.requested(clientId, request);
    this.#producers.answered(clientId, request, response);
    if (request.api === "fetch" && response.api === "fetch")
      this.#fetched(clientId, request.isolationLevel === 1, response);
  }

  /** Null until an external client has connected. */
  of({ clients, ledger }: WorldSource, { topics }: ClusterMetadata): ExternalClientsView | null {
    if (this.#requests.clientIds.size === 0) return null;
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
      members: ledger.consumption.externalMembers.all.map((member) => ({
        ...member,
        changes: member.changes.map(({ owned, ...rest }) => ({
          ...rest,
          topics: owned.map(({ topic = "", topicId = "", partitions }) => ({
            topic: nameOf(topic, topicId),
            partitions,
          })),
        })),
      })),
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
