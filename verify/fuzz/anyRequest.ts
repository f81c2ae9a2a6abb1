/** Generates well-formed requests with valid and invalid values. */
import { leaderEpoch, nodeId, offset } from "../../core/base/ids.ts";
import type { Offset } from "../../core/base/ids.ts";
import { APIS } from "../../core/wire/apis.ts";
import {
  BATCH_HEADER_BYTES,
  encodeRecordBatch,
  encodeRequest,
  NO_TOPIC_ID,
} from "../../core/wire/index.ts";
import type { ClientApi, ClientRequest, FetchRequest } from "../../core/wire/index.ts";
import { COMPRESSED_BATCHES, withRightChecksum } from "../../core/wire/testing/compressed.ts";
import { mutated } from "../../core/wire/testing/mutation.ts";
import type { Values } from "../../core/wire/schema.ts";
import type { Choices } from "./choices.ts";
import {
  CoordinatorRequests,
  GROUPS,
  isCoordinatorApi,
  TRANSACTIONAL_IDS,
} from "./coordinatorRequests.ts";
import type { Known } from "./known.ts";
import { OddFields } from "./oddFields.ts";
import type { FieldOptions } from "./oddFields.ts";

const TOPICS = ["orders", "orders", "events", "events", "nothing", "__consumer_offsets", "größe"];
const NEW_TOPICS = ["orders", "made-1", "made-2", "made.3", "made_4", "no name", ""];
/** Excludes the topics that must still accept records at the end. */
const ALTERED_TOPICS = ["made-1", "made-2", "made.3", "nothing", "no name", "__consumer_offsets"];
const NUMBERS = [-1, 0, 1, 2, 3, 100, 10_000, 0x7fff_ffff, -0x8000_0000];
const PARTITIONS = [0, 0, 0, 1, 2, 5, -1, 6, 0x7fff_ffff, -0x8000_0000];
const OFFSETS = [0, 0, 1, 3, 40, 2 ** 40, Number.MAX_SAFE_INTEGER, -1, -2].map((at) => offset(at));
const EPOCHS = [-1, -1, -1, 0, 1, 2, 77].map((epoch) => leaderEpoch(epoch));
const TIMEOUTS_MS = [-1, 0, 0, 100, 500, 30_000, 0x7fff_ffff];
const TIMESTAMPS_MS = [-5, -4, -3, -2, -1, 0, 1_000, 1_700_000_000_001, Number.MAX_SAFE_INTEGER];
const CONFIGS = [
  { name: "min.insync.replicas", value: "2" },
  { name: "min.insync.replicas", value: "none" },
  { name: "replication.mode", value: "raft" },
  { name: "unclean.leader.election.enable", value: "true" },
  { name: "cleanup.policy", value: null },
  { name: "cleanup.policy", value: "compact" },
  { name: "retention.ms", value: "1000" },
  { name: "max.message.bytes", value: "100" },
  { name: "compression.type", value: "lz4" },
  { name: "compression.type", value: "zstd" },
  { name: "consumer.session.timeout.ms", value: "50000" },
];

/**
 * Generates a well-formed request frame in a random version. Most fields are plausible, so that the few odd
 * ones get past the first checks.
 */
export function anyRequest(any: Choices, known: Known, api: ClientApi): Uint8Array {
  const { minVersion, maxVersion, flexibleSince, request: schema } = APIS[api];
  const version = any.chance.between(minVersion, maxVersion);
  const options = { version, isFlexible: version >= flexibleSince };
  const plausible = plausibleValues(api, known);
  const odd = new OddFields(any, { ...options, plausible });
  const written =
    isCoordinatorApi(api) && (api !== "produce" || any.maybe())
      ? new CoordinatorRequests(any, known, version).request(api)
      : new RequestGenerator(any, known, version).request(api);
  let fields = (written as Values | null) ?? odd.generate(schema.fields);
  while (any.oneIn(3)) fields = odd.vary(schema.fields, fields);
  return encodeRequest({ ...fields, api } as ClientRequest, {
    apiVersion: version,
    correlationId: any.chance.below(0x7fff_ffff),
    clientId: any.of([any.name(["fuzz"]), "fuzz", null, ""]),
  });
}

function plausibleValues(api: ClientApi, known: Known): FieldOptions["plausible"] {
  if (api === "deleteTopics") return {};
  const members = [...known.members.all, ...known.consumers.all];
  return {
    topic: TOPICS,
    topicId: [...known.topicIds.values()],
    partition: PARTITIONS,
    groupId: GROUPS,
    groups: GROUPS,
    memberId: members.map(({ memberId }) => memberId),
    transactionalId: TRANSACTIONAL_IDS,
    transactionalIds: TRANSACTIONAL_IDS,
    producerId: known.producers.all.map(({ producerId }) => producerId),
  };
}

class RequestGenerator {
  readonly #any: Choices;
  readonly #known: Known;
  readonly #version: number;

  constructor(any: Choices, known: Known, version: number) {
    this.#any = any;
    this.#known = known;
    this.#version = version;
  }

  /** Returns null for APIs whose schema alone yields useful requests. */
  request(api: ClientApi): ClientRequest | null {
    switch (api) {
      case "produce":
        return this.#produce();
      case "fetch":
        return this.#fetch();
      case "listOffsets":
        return {
          api,
          replicaId: this.#any.of([-1, -1, nodeId(2)]),
          partitions: this.#any.some(3, () => ({
            ...this.#partition(),
            currentLeaderEpoch: this.#any.of(EPOCHS),
            timestampMs: this.#any.of(TIMESTAMPS_MS),
          })),
        };
      case "metadata":
        return {
          api,
          topics: this.#any.of([
            null,
            this.#any.some(3, () => ({ topic: this.#any.name(TOPICS), topicId: this.#topicId() })),
          ]),
          allowAutoTopicCreation: this.#any.maybe(),
        };
      case "findCoordinator":
        return { api, keyType: this.#any.of([0, 1]), keys: [this.#any.name(GROUPS)] };
      case "createTopics":
        return this.#createTopics();
      case "apiVersions":
        return { api, clientSoftwareName: "fuzz", clientSoftwareVersion: "1" };
      default:
        return this.#administration(api);
    }
  }

  #administration(api: ClientApi): ClientRequest | null {
    const timeoutMs = this.#any.of(TIMEOUTS_MS);
    const replicas = () => this.#any.some(3, () => nodeId(this.#any.of([1, 2, 3, 4, 0x7fff_ffff])));
    const validateOnly = this.#any.maybe();
    const resource = () => ({
      resourceType: this.#any.of([2, 2, 2, 4, 8, 32, -1]),
      resourceName: this.#any.name([...ALTERED_TOPICS, "1", "mixed"]),
    });
    switch (api) {
      case "deleteTopics": {
        const byName = () => ({ topic: this.#any.name(ALTERED_TOPICS), topicId: NO_TOPIC_ID });
        const byId = () => ({ topic: null, topicId: this.#any.of([NO_TOPIC_ID, "f".repeat(32)]) });
        const topics = this.#any.some(3, () =>
          this.#version < 6 || this.#any.maybe() ? byName() : byId(),
        );
        return { api, topics, timeoutMs };
      }
      case "createPartitions": {
        const topics = this.#any.some(3, () => ({
          topic: this.#any.name(TOPICS),
          count: this.#any.of([-1, 0, 1, 4, 5, 6, 2_001, 0x7fff_ffff]),
          assignments: this.#any.of([null, this.#any.some(2, () => ({ brokerIds: replicas() }))]),
        }));
        return { api, topics, timeoutMs, validateOnly };
      }
      case "deleteRecords": {
        const partitions = this.#any.some(3, () => ({
          ...this.#partition(),
          offset: this.#any.of(OFFSETS),
        }));
        return { api, partitions, timeoutMs };
      }
      case "alterPartitionReassignments": {
        const partitions = this.#any.some(3, () => ({
          ...this.#partition(),
          replicas: this.#any.of([null, replicas()]),
        }));
        return { api, timeoutMs, partitions };
      }
      case "describeConfigs": {
        const resources = this.#any.some(3, () => ({
          ...resource(),
          configurationKeys: this.#any.of([null, this.#any.some(2, () => this.#config().name)]),
        }));
        return { api, resources, includeSynonyms: true, includeDocumentation: true };
      }
      case "alterConfigs": {
        const configs = () => this.#any.some(3, () => this.#config());
        const resources = this.#any.some(3, () => ({ ...resource(), configs: configs() }));
        return { api, resources, validateOnly };
      }
      case "incrementalAlterConfigs": {
        const configs = () =>
          this.#any.some(3, () => ({
            ...this.#config(),
            configOperation: this.#any.of([0, 0, 1, 2, 3, 9]),
          }));
        const resources = this.#any.some(3, () => ({ ...resource(), configs: configs() }));
        return { api, resources, validateOnly };
      }
      default:
        return null;
    }
  }

  #produce(): ClientRequest {
    const partitions = this.#any.some(3, () => ({
      ...this.#partition(),
      topicId: this.#topicId(),
      records: this.#records(),
    }));
    const transactionalId = this.#any.of([null, null, null, null, null, "tx"]);
    const acks = this.#any.of([-1, -1, 1, 1, 0, 2]);
    return {
      api: "produce",
      transactionalId,
      acks,
      timeoutMs: this.#any.of(TIMEOUTS_MS),
      partitions,
    };
  }

  #fetch(): FetchRequest {
    return {
      api: "fetch",
      replicaId: -1,
      replicaEpoch: -1,
      maxWaitMs: this.#any.of(TIMEOUTS_MS),
      minBytes: this.#any.of(NUMBERS),
      maxBytes: this.#any.of(NUMBERS),
      partitions: this.#any.some(3, () => ({
        ...this.#partition(),
        topicId: this.#topicId(),
        fetchOffset: this.#any.of<Offset>(OFFSETS),
        currentLeaderEpoch: this.#any.of(EPOCHS),
        lastFetchedEpoch: this.#any.of(EPOCHS),
        maxBytes: this.#any.of(NUMBERS),
      })),
    };
  }

  #createTopics(): ClientRequest {
    const topics = this.#any.some(3, () => ({
      topic: this.#any.name(NEW_TOPICS),
      partitionCount: this.#any.of([-1, -1, 1, 4, 0, 2_001, -2]),
      replicationFactor: this.#any.of([-1, -1, 1, 3, 0, 0x7fff]),
      assignments: this.#any.of([
        [],
        [],
        this.#any.some(3, () => ({
          partition: this.#any.of(PARTITIONS),
          brokerIds: this.#any.some(3, () => nodeId(this.#any.of([1, 2, 3, 4, 0x7fff_ffff]))),
        })),
      ]),
      configs: this.#any.of([[], [], this.#any.some(2, () => this.#config())]),
    }));
    const timeoutMs = this.#any.of(TIMEOUTS_MS);
    return { api: "createTopics", topics, timeoutMs, validateOnly: this.#any.maybe() };
  }

  /**
   * Generates record batches, some from an idempotent producer and some corrupt but with a valid checksum.
   */
  #records(): Uint8Array | null {
    const { chance } = this.#any;
    if (chance.below(12) === 0) return this.#any.of([null, new Uint8Array(0), new Uint8Array(61)]);
    if (chance.below(4) === 0) {
      const batch = this.#any.of(COMPRESSED_BATCHES);
      if (this.#any.maybe()) return batch;
      const changed = mutated(chance, batch, batch, BATCH_HEADER_BYTES);
      return changed.length < BATCH_HEADER_BYTES ? changed : withRightChecksum(changed);
    }
    const isNumbered = this.#any.maybe();
    const batch = encodeRecordBatch({
      baseOffset: 0,
      leaderEpoch: -1,
      firstTimestampMs: this.#any.of([-1, 0, 1_700_000_000_000]),
      producerId: isNumbered ? this.#any.of([0, 1, 2, 1_000]) : -1,
      producerEpoch: isNumbered ? this.#any.of([0, 0, 1, 0x7fff]) : -1,
      baseSequence: isNumbered ? this.#any.of([0, 1, 2, 3, 0x7fff_ffff]) : -1,
      records: Array.from({ length: 1 + chance.below(4) }, () => {
        return { key: null, value: new Uint8Array(this.#any.of([0, 10, 200])) };
      }),
    });
    if (chance.below(6) === 0) {
      batch[chance.below(batch.length)]! ^= 1 << chance.below(8);
      withRightChecksum(batch);
    }
    return batch;
  }

  #partition(): { readonly topic: string; readonly partition: number } {
    return { topic: this.#any.name(TOPICS), partition: this.#any.of(PARTITIONS) };
  }

  #topicId(): string {
    return this.#any.of([NO_TOPIC_ID, "f".repeat(32), ...this.#known.topicIds.values()]);
  }

  #config(): { readonly name: string; readonly value: string | null } {
    const { name, value } = this.#any.of(CONFIGS);
    return { name: this.#any.name([name]), value: value && this.#any.name([value]) };
  }
}
