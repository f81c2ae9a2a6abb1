import { required } from "../../base/assert.ts";
import type { NodeId } from "../../base/ids.ts";
import { assignReplicas, isAlive, partitionKey, targetOf } from "../../metadata/index.ts";
import type { ClusterMetadata } from "../../metadata/index.ts";
import { changedRows } from "../../metadata/table.ts";
import { isInternalTopic } from "../replicas/internalTopic.ts";

const NO_MEMBER = "Only a cluster with a member may place a topic.";

/** The number of preferred leaders and of replicas on each node. */
interface Loads {
  readonly leaders: Map<NodeId, number>;
  readonly replicas: Map<NodeId, number>;
}

/**
 * Places new partitions. Each topic goes round-robin, starting where that adds to the least loaded nodes, so
 * that many small topics are spread as evenly as one large topic. Kafka starts at a random node instead.
 *
 * The offsets topic neither counts nor adapts, so the time of its creation affects no placement.
 */
export class Placement {
  readonly #metadata: ClusterMetadata;
  /** Null until a topic is placed, because most runs of the controller place none. */
  #counted: Loads | null = null;
  /** The loads of the committed partitions, as last counted. Each placement passes them on to the next. */
  readonly #committed: Loads & { partitions: ClusterMetadata["partitions"] };

  constructor(metadata: ClusterMetadata, previous?: Placement) {
    this.#metadata = metadata;
    this.#committed = previous
      ? previous.#committed
      : { leaders: new Map(), replicas: new Map(), partitions: new Map() };
  }

  /** Returns the replicas of all partitions of a topic. Added partitions continue from partition 0. */
  place(
    topic: string,
    members: readonly NodeId[],
    partitionCount: number,
    replicationFactor: number,
    rackOf: (node: NodeId) => string | undefined,
  ): NodeId[][] {
    const alive = members.filter((node) => isAlive(this.#metadata, node));
    const leaders = alive.length === 0 ? members : alive;
    const fenced = members.filter((node) => !leaders.includes(node));
    const spread = (firstLeader: NodeId, count: number): NodeId[][] =>
      assignReplicas(members, count, replicationFactor, rackOf, { firstLeader, fenced });
    const first = this.#metadata.partitions.get(partitionKey(topic, 0))?.replicas[0];
    if (first !== undefined && leaders.includes(first)) return spread(first, partitionCount);
    if (isInternalTopic(topic)) return spread(required(leaders[0], NO_MEMBER), partitionCount);
    // Whole rounds add the same load wherever they start.
    const rest = partitionCount % leaders.length;
    const [best] = leaders
      .map((node) => ({ node, ...this.#loadUnder(spread(node, rest)) }))
      .sort((a, b) => a.leaders - b.leaders || a.replicas - b.replicas);
    return spread(required(best, NO_MEMBER).node, partitionCount);
  }

  /** Counts a partition whose assignment is not committed yet. */
  add(topic: string, replicas: readonly NodeId[]): void {
    count(this.#loads, topic, replicas, 1);
  }

  /** The existing load on the nodes that these partitions would use. */
  #loadUnder(partitions: readonly NodeId[][]): { leaders: number; replicas: number } {
    const { leaders, replicas } = this.#loads;
    const firsts = partitions.flatMap((nodes) => nodes.slice(0, 1));
    return { leaders: sum(leaders, firsts), replicas: sum(replicas, partitions.flat()) };
  }

  get #loads(): Loads {
    if (this.#counted !== null) return this.#counted;
    const committed = this.#committed;
    for (const [, before, after] of changedRows(committed.partitions, this.#metadata.partitions)) {
      if (before) count(committed, before.topic, targetOf(before), -1);
      if (after) count(committed, after.topic, targetOf(after), 1);
    }
    committed.partitions = this.#metadata.partitions;
    this.#counted = { leaders: new Map(committed.leaders), replicas: new Map(committed.replicas) };
    return this.#counted;
  }
}

function count(
  { leaders, replicas }: Loads,
  topic: string,
  nodes: readonly NodeId[],
  by: 1 | -1,
): void {
  if (isInternalTopic(topic)) return;
  const leader = required(nodes[0], "A partition must have a replica.");
  leaders.set(leader, (leaders.get(leader) ?? 0) + by);
  for (const node of nodes) replicas.set(node, (replicas.get(node) ?? 0) + by);
}

function sum(loads: ReadonlyMap<NodeId, number>, nodes: readonly NodeId[]): number {
  return nodes.reduce((total, node) => total + (loads.get(node) ?? 0), 0);
}
