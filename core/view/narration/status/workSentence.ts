import { count, joined, nameNoun, say } from "../richText.ts";
import { userPartitions } from "./harmSentence.ts";
import { isAre, leaderTerm, listOf, nameList, names, nodesOf } from "./sceneWords.ts";
import type { Scene, Sentences } from "./sentence.ts";
import type { RichText } from "../../model/text.ts";

/** Describes a follower that needs a snapshot because the entries it is missing were compacted. */
export function catchingUp(scene: Scene): Sentences | null {
  const leader = scene.summary.leader ?? "";
  const node = nodesOf(scene).find(
    ({ name }) => scene.logs[name]?.progress?.state === "Snapshot" && name !== leader,
  );
  if (node === undefined) return null;
  return {
    what: say`${nameNoun(node.name)} needs a snapshot to catch up.`,
    why: say`The entries it needs are no longer in ${nameNoun(leader)}'s log.`,
    subject: `progress:${node.name}`,
  };
}

export function rebalancing({ groups }: Scene): Sentences | null {
  const group = groups.find(
    ({ state }) => state === "preparing rebalance" || state === "completing rebalance",
  );
  if (group === undefined) return null;
  return {
    what: say`Group ${group.name} is rebalancing.`,
    why:
      group.state === "preparing rebalance"
        ? say`The coordinator, ${nameNoun(group.coordinator)}, is waiting for the members to join.`
        : say`All members have joined; the group leader is assigning the partitions.`,
    subject: `group:${group.name.replaceAll(":", "")}`,
  };
}

/** Describes the transactional producer on which the user has last acted, while no result says more. */
export function transacting({ action, transactions }: Scene): Sentences | null {
  const client = action && "client" in action ? action.client : null;
  const producer = transactions?.producers.find((one) => one.client === client);
  if (!action || producer === undefined) return null;
  const { name, transactionalId: id, state } = producer;
  const subject = `transaction:${id.replaceAll(":", "")}`;
  const why = say`Consumers with read_committed get a transaction's records only after a commit.`;
  if (state === "fenced")
    return {
      what: say`${name} is fenced, so it cannot commit.`,
      why: say`Its coordinator rejects producers with an older epoch.`,
      subject,
    };
  if (state === "ending")
    return {
      what: say`${name} is ending transaction ${id}.`,
      why,
      subject,
      rank: "request",
    };
  return state === "open" || state === "committed" || state === "aborted"
    ? {
        what: say`${name}'s transaction is ${state}.`,
        why,
        subject: `action:${action.kind}`,
        rank: "routine",
      }
    : null;
}

export function moving({ partitions }: Scene): Sentences | null {
  const partition = Object.values(partitions).find(
    ({ addingReplicas, removingReplicas, move }) =>
      move !== undefined || addingReplicas.length + removingReplicas.length > 0,
  );
  if (partition === undefined) return null;
  const { addingReplicas, removingReplicas, isr, move } = partition;
  const missing = addingReplicas.filter((name) => !isr.includes(name));
  const removal =
    removingReplicas.length === 0
      ? say``
      : say` Then ${nameList(removingReplicas)} ${isAre(removingReplicas)} removed.`;
  const place = { text: partition.name, ref: `partition:${partition.name}` };
  const subject = `move:${partition.name}`;
  if (move?.members !== undefined)
    return {
      what: say`${place} is moving ${move.isCanceled ? "back " : ""}to ${nameList(move.target)}.`,
      why: say`The move waits for ${move.waitsFor}.`,
      subject,
    };
  return {
    what:
      addingReplicas.length === 0
        ? say`${place} is moving off ${nameList(removingReplicas)}.`
        : say`${place} is moving to ${nameList(addingReplicas)}.`,
    why:
      missing.length === 0
        ? say`All target replicas are in sync.${removal}`
        : say`${nameList(missing)} must catch up and join the ISR.${removal}`,
    subject,
  };
}

/** Describes under-replicated partitions while all nodes are running. */
export function underReplicated(scene: Scene): Sentences | null {
  const short = userPartitions(scene).filter((one) => one.underReplicated);
  const [first] = short;
  if (first === undefined) return null;
  const absent = nodesOf(scene).filter(({ name }) =>
    short.some(({ replicas, isr }) => replicas.includes(name) && !isr.includes(name)),
  );
  return {
    what: say`${listOf(scene, short)} ${isAre(short)} under-replicated.`,
    subject: `isr:${first.name}`,
    why: say`${names(absent)} ${isAre(absent)} not in the ISR; a replica rejoins once its fetches have caught up.`,
  };
}

/** Describes a healthy cluster with running producers or consumers. */
export function traffic(scene: Scene): Sentences | null {
  const { clients, summary } = scene;
  const of = (kind: "producer" | "consumer"): string[] =>
    clients.filter((client) => client.kind === kind).map(({ name }) => name);
  const producers = of("producer");
  const consumers = of("consumer");
  const parts: RichText[] = [];
  if (producers.length > 0) parts.push(activityText(producers, "producing"));
  if (consumers.length > 0) parts.push(activityText(consumers, "consuming"));
  if (parts.length === 0) return null;
  const total = producers.length + consumers.length;
  // Two long clauses would wrap, and the second line would cover part of the cluster.
  const activity =
    parts.length > 1 && total > 2 ? say`${total} clients are running` : joined(parts);
  return {
    what: say`${nameNoun(summary.leader ?? "")} is the Raft leader in ${leaderTerm(scene)}; ${activity}.`,
    why: say`All replicas of ${count(userPartitions(scene).length, "partition", "partitions")} are in sync.`,
    subject: "leader",
  };
}

/** Returns "c2 is producing", or just a count for more than three clients. */
function activityText(clients: readonly string[], activity: string): RichText {
  if (clients.length > 3) return say`${clients.length} clients are ${activity}`;
  const list = joined(clients.map((name) => [{ text: name, ref: `client:${name}` }]));
  return say`${list} ${isAre(clients)} ${activity}`;
}
