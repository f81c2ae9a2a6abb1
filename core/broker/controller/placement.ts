import { required } from "../../base/assert.ts";
import type { NodeId } from "../../base/ids.ts";
import { assignReplicas, isAlive, partitionKey, targetOf } from "../../metadata/index.ts";
import type { AssignmentOptions, ClusterMetadata } from "../../metadata/index.ts";
import { changedRows } from "../../metadata/table.ts";
import { isInternalTopic } from "../replicas/internalTopic.ts";

/** Up to this many brokers, every topic starts with the followers that the lessons and the manual show. */
const SMALL_CLUSTER_SIZE = 3;

/** The number of preferred leaders and of replicas on each node. */
interface Loads {
  readonly leaders: Map<NodeId, number>;
  readonly replicas: Map<NodeId, number>;
}

/**
 * Places new partitions. Their leaders go round-robin, starting where that adds to the least loaded nodes, and
 * their followers shift with each round of the other topics, so that many small topics are spread as evenly as
 * one large topic. Kafka starts at a random node instead.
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

  /** Returns the replicas of all partitions of a topic, including those that it already has. */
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
    const earlier = this.#assigned(topic);
    const keepsFollowers = isInternalTopic(topic) || members.length <= SMALL_CLUSTER_SIZE;
    const elsewhere = keepsFollowers ? 0 : sum(this.#loads.leaders, members) - earlier.length;
    const options = { fenced, earlier, shift: Math.max(0, Math.floor(elsewhere / leaders.length)) };
    const spread = (start: AssignmentOptions, count: number): NodeId[][] =>
      assignReplicas(members, count, replicationFactor, rackOf, { ...options, ...start });
    const missing = partitionCount - earlier.length;
    // Many partitions take several steps, which must continue the same round.
    const hasStarted = earlier.length > (this.#metadata.topics.get(topic)?.grownFrom ?? 0);
    if (hasStarted || isInternalTopic(topic)) return [...earlier, ...spread({}, missing)];
    const own: Loads = { leaders: new Map(), replicas: new Map() };
    for (const replicas of earlier) count(own, topic, replicas, 1);
    const [best] = [{}, ...leaders.map((firstLeader) => ({ firstLeader }))]
      .map((start) => {
        // Whole rounds add the same load wherever they start.
        const rest = spread(start, missing % leaders.length);
        return { start, inTopic: loadUnder(own, rest).leaders, ...loadUnder(this.#loads, rest) };
      })
      .sort((a, b) => a.inTopic - b.inTopic || a.leaders - b.leaders || a.replicas - b.replicas);
    return [...earlier, ...spread(required(best, "A topic must have a start.").start, missing)];
  }

  /** Counts a partition whose assignment is not committed yet. */
  add(topic: string, replicas: readonly NodeId[]): void {
    count(this.#loads, topic, replicas, 1);
  }

  /** The replicas of a topic's partitions, up to the first that has none yet. */
  #assigned(topic: string): NodeId[][] {
    const lists: NodeId[][] = [];
    for (;;) {
      const partition = this.#metadata.partitions.get(partitionKey(topic, lists.length));
      if (partition === undefined) return lists;
      lists.push([...targetOf(partition)]);
    }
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

/** The existing load on the nodes that these partitions would use. */
function loadUnder(
  { leaders, replicas }: Loads,
  partitions: readonly NodeId[][],
): { leaders: number; replicas: number } {
  const firsts = partitions.flatMap((nodes) => nodes.slice(0, 1));
  return { leaders: sum(leaders, firsts), replicas: sum(replicas, partitions.flat()) };
}

function sum(loads: ReadonlyMap<NodeId, number>, nodes: readonly NodeId[]): number {
  return nodes.reduce((total, node) => total + (loads.get(node) ?? 0), 0);
}
