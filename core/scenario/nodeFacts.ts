import { isLinkCut } from "../base/links.ts";
import { nodeName } from "../base/format.ts";
import { NO_NODE } from "../base/ids.ts";
import type { Index } from "../base/ids.ts";
import { nodeOfMember } from "../broker/consensus/memberId.ts";
import type { Broker } from "../broker/index.ts";
import type { Process } from "../machines/node/process.ts";
import type { World } from "../world/world.ts";
import { voteName } from "./eventText.ts";

type Loop = Pick<Broker, "raft" | "storage" | "openReady" | "lastSyncedReady">;

/** A broker's Ready loop for a partition's Raft group or, by default, for the metadata group. */
export function loopOf(broker: Broker | null, partition?: string): Loop | null {
  if (partition === undefined) return broker;
  return broker?.raftPartitions?.groups.get(partition)?.loop ?? null;
}

/** The running leader of the highest term that any running node has reached, or null. */
export function leaderOf(processes: readonly Process[], partition?: string): Process | null {
  const rafts = processes.map(({ state, broker }) =>
    state === "running" ? loopOf(broker, partition)?.raft : null,
  );
  const term = Math.max(0, ...rafts.map((raft) => raft?.term ?? 0));
  const at = rafts.findIndex((raft) => raft?.role === "leader" && raft.term === term);
  return processes[at] ?? null;
}

/** The number of disks that have the last committed entry, as far as the leader knows. */
export function disksWithCommitted(processes: readonly Process[]): number {
  const raft = leaderOf(processes)?.broker?.raft ?? null;
  if (raft === null) return 0;
  return raft.status().progress.filter(({ match }) => match >= raft.commit).length;
}

/** The facts about a node. For a node that is down, they describe what a restart would recover. */
export function nodeFacts(
  world: World,
  node: string,
  partition?: string,
): (name: string) => string | null {
  const { processes } = world;
  const process = processes.find((each) => nodeName(each.node) === node);
  if (process === undefined) return () => null;
  return (name) => {
    if (name === "state") return process.isPaused ? "paused" : process.state;
    if (name === "rejected") return rejectedIndex(world, process, partition !== undefined);
    if (name === "side") return String(sideOf(world, process).length);
    if (name === "match" || name === "next") return progressOf(processes, process, name, partition);
    const broker = process.broker ?? process.remains;
    return broker === null ? null : raftFact(broker, name, process.state === "running", partition);
  };
}

function raftFact(
  broker: Broker,
  name: string,
  isRunning: boolean,
  partition?: string,
): string | null {
  const loop = loopOf(broker, partition);
  if (loop?.raft == null || loop.storage === null) return null;
  const { raft, storage, openReady, lastSyncedReady } = loop;
  const index = /^termAt(\d+)$/.exec(name)?.[1];
  if (index !== undefined) {
    const term = raft.termAt(Number(index) as Index);
    return typeof term === "number" ? String(term) : "none";
  }
  switch (name) {
    case "sequence":
      return String(openReady?.sequence ?? 0);
    case "durableSequence":
      return String(broker.wal?.durableSequence ?? 0);
    case "stage":
      if (openReady === null) return "none";
      return openReady.stage === "sendAfter" && !openReady.isDurable ? "fsync" : openReady.stage;
    case "queued":
      return String(raft.queuedMessages.length);
    case "waiting":
      return String(
        raft.lastIndex - (openReady?.ready.entries.at(-1)?.index ?? storage.lastIndex()),
      );
    case "batch":
      return String(lastSyncedReady?.ready.entries.length ?? 0);
    case "savedVote":
      return voteName(nodeOfMember(storage.initialState().hardState?.vote ?? NO_NODE));
    case "role":
      return isRunning ? raft.role : "down";
    case "term":
      return String(raft.term);
    case "vote":
      return voteName(nodeOfMember(raft.vote));
    case "follows":
      return raft.lead === NO_NODE ? "none" : nodeName(nodeOfMember(raft.lead));
    case "commit":
      return String(raft.commit);
    case "applied":
      return String(raft.applied);
    case "last":
      return String(raft.lastIndex);
    case "lastTerm":
      return String(raft.termAt(raft.lastIndex));
    case "uncommitted":
      return String(raft.lastIndex - raft.commit);
    case "snapshot":
      return String(raft.firstIndex - 1);
    case "topics":
      return [...broker.metadata.topics.keys()].join(" ");
    case "topicCount":
      return String(broker.metadata.topics.size);
    case "saved":
      return String(Math.min(raft.lastIndex, storage.lastIndex()));
    default:
      return null;
  }
}

/** The running nodes on this node's side of all network partitions, including itself. */
function sideOf({ processes, cuts }: World, { node }: Process): readonly Process[] {
  return processes.filter(
    (other) => other.state === "running" && !isLinkCut({ cuts }, node, other.node),
  );
}

/** The prevLogIndex of an AppendEntries request whose rejection by this node is in flight. */
function rejectedIndex(world: World, { node }: Process, isPartition: boolean): string {
  for (const { payload, arrivesAtUs } of world.flights()) {
    if (payload.kind !== "raft" || arrivesAtUs <= world.nowUs) continue;
    if (payload.group > 0 !== isPartition) continue;
    const { type, from, reject, index } = payload.message;
    if (type === "MsgAppResp" && reject && from === node) return String(index);
  }
  return "none";
}

/** The leader's match or next index for this node. */
function progressOf(
  processes: readonly Process[],
  { node }: Process,
  name: "match" | "next",
  partition?: string,
): string {
  const leader = loopOf(leaderOf(processes, partition)?.broker ?? null, partition);
  const progress = leader?.raft?.status().progress;
  return String(progress?.find(({ id }) => nodeOfMember(id) === node)?.[name] ?? 0);
}
