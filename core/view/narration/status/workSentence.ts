import { count, joined, nameNoun, partitionNoun, say } from "../richText.ts";
import { isAre, leaderTerm, nameList, names, nodesOf } from "./sceneWords.ts";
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

/** Describes partitions without a leader. */
export function offline({ partitions }: Scene): Sentences | null {
  const all = Object.values(partitions).filter((one) => one.offline && one.mode === "isr");
  const [first] = all;
  if (first === undefined) return null;
  const places =
    all.length > 2 ? `${all.length} partitions` : joined(all.map((one) => [partitionNoun(one)]));
  return {
    what: say`${places} ${isAre(all)} offline.`,
    why: say`No member of the ISR is available, so clients can neither write nor read.`,
    subject: `partition:${first.name}`,
  };
}

/** Describes partitions that reject records with acks=all. */
export function belowMinIsr({ partitions }: Scene): Sentences | null {
  const short = Object.values(partitions).filter((one) => one.belowMinIsr);
  const [first] = short;
  if (first === undefined) return null;
  const place = partitionNoun(first);
  return {
    what:
      short.length === 1
        ? say`${place} is below min ISR.`
        : say`${short.length} partitions are below min ISR.`,
    why: say`${place} has ${count(first.isr.length, "in-sync replica", "in-sync replicas")} and needs ${first.minInsyncReplicas} for acks=all.`,
    subject: `isr:${first.name}`,
  };
}

/** Describes under-replicated partitions while all nodes are running. */
export function underReplicated(scene: Scene): Sentences | null {
  const short = Object.values(scene.partitions).filter((one) => one.underReplicated);
  const [first] = short;
  if (first === undefined) return null;
  const absent = nodesOf(scene).filter(({ name }) =>
    short.some(({ replicas, isr }) => replicas.includes(name) && !isr.includes(name)),
  );
  const partitions = count(short.length, "partition is", "partitions are");
  return {
    what: say`${partitions} under-replicated.`,
    subject: `isr:${first.name}`,
    why: say`${names(absent)} ${isAre(absent)} not in the ISR; a replica rejoins once its fetches have caught up.`,
  };
}

/** Describes a healthy cluster with running producers or consumers. */
export function traffic(scene: Scene): Sentences | null {
  const { clients, partitions, summary } = scene;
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
    why: say`All replicas of ${count(Object.keys(partitions).length, "partition", "partitions")} are in sync.`,
    subject: "leader",
  };
}

/** Returns "c2 is producing", or just a count for more than three clients. */
function activityText(clients: readonly string[], activity: string): RichText {
  if (clients.length > 3) return say`${clients.length} clients are ${activity}`;
  const list = joined(clients.map((name) => [{ text: name, ref: `client:${name}` }]));
  return say`${list} ${isAre(clients)} ${activity}`;
}
