import { NO_BYTES } from "../../../base/bytes.ts";
import { index, term } from "../../../base/ids.ts";
import { MetadataState } from "../../../broker/consensus/metadataState.ts";
import type { Outbox } from "../../../broker/outbox.ts";
import type { Partitions } from "../../../broker/replicas/partitions.ts";
import { encodeCommand, encodeMetadata, partitionKey } from "../../../metadata/index.ts";
import type { ClusterMetadata, MetadataCommand, TopicConfig } from "../../../metadata/index.ts";
import { confStateOf } from "../../../raft/index.ts";
import type { Entry } from "../../../raft/index.ts";

/** Applies entries and snapshots, and rebuilds the metadata from the changes that the broker's components learn of. */
export class MetadataMirror {
  readonly state: MetadataState;
  /** Like a log, a replica belongs to its first topic until it is removed. */
  readonly #replicas = new Map<string, { topicId: string; partitionEpoch: number }>();
  readonly #configs = new Map<string, TopicConfig>();
  #dynamicConfigs: string | undefined;
  #index = 0;

  constructor(out: Outbox) {
    const partitions: Pick<Partitions, "changed" | "removed" | "configured" | "applied"> = {
      changed: ({ topic, partition, partitionEpoch }, { topicId, config }) => {
        const key = partitionKey(topic, partition);
        this.#replicas.set(key, { topicId, ...this.#replicas.get(key), partitionEpoch });
        this.#configs.set(topic, config);
      },
      removed: (of) => void this.#replicas.delete(partitionKey(of.topic, of.partition)),
      configured: ({ topic, config }) => void this.#configs.set(topic, config),
      applied: (_, at) => void (this.#index = at),
    };
    this.state = new MetadataState(partitions as Partitions, out);
    this.state.dynamicConfigsChanged = () => {
      this.#dynamicConfigs = JSON.stringify(this.state.metadata.dynamicConfigs);
    };
  }

  /** Passes a membership change. */
  skip(): void {
    this.state.skip({ ...this.#next, type: "EntryConfChange", data: NO_BYTES });
  }

  /** Applies a command, or installs a snapshot of the metadata. Returns what is then out of date, or null. */
  advance(next: MetadataCommand | ClusterMetadata): string | null {
    const { state } = this;
    const at = this.#next;
    if ("kind" in next) state.apply({ ...at, type: "EntryNormal", data: encodeCommand(next) });
    else
      state.restore({
        metadata: { ...at, confState: confStateOf([]) },
        data: encodeMetadata(next),
      });
    const { topics, partitions, dynamicConfigs } = state.metadata;
    if (this.#index !== at.index || state.appliedTerm !== at.term) return "the applied position";
    if (this.#dynamicConfigs !== JSON.stringify(dynamicConfigs)) return "the dynamic configs";
    for (const [key, { topic, partitionEpoch }] of partitions) {
      const { topicId, config } = topics.get(topic)!;
      const replica = this.#replicas.get(key);
      if (replica?.topicId !== topicId || replica.partitionEpoch !== partitionEpoch) return key;
      if (this.#configs.get(topic)?.minInsyncReplicas !== config.minInsyncReplicas)
        return `the config of ${topic}`;
    }
    return this.#replicas.size === partitions.size ? null : "the list of partitions";
  }

  get #next(): Pick<Entry, "index" | "term"> {
    return { index: index(this.state.appliedIndex + 1), term: term(this.state.appliedTerm + 1) };
  }
}
