import { nodeName } from "../base/format.ts";
import { index, NO_NODE } from "../base/ids.ts";
import { nodeOfMember } from "../broker/consensus/memberId.ts";
import type { Broker } from "../broker/index.ts";
import type { RaftStatus } from "../raft/index.ts";
import type { ReadHistory } from "../world/readHistory.ts";
import type { Process } from "../machines/node/process.ts";
import type { World } from "../world/world.ts";
import { names } from "./eventText.ts";
import { loopOf } from "./nodeFacts.ts";

type Facts = (name: string) => string | null;

/** The facts about the running members of a partition's Raft group or, by default, of the metadata group. */
export function groupFacts(world: World, partition?: string): Facts {
  const members = world.processes.flatMap((process) =>
    process.state === "running" ? (raftOf(process, partition)?.status() ?? []) : [],
  );
  const term = Math.max(0, ...members.map((member) => member.term));
  const current = members.filter((member) => member.term === term);
  const leader = current.find(({ role }) => role === "leader");
  const candidates = current.filter(({ role }) => role === "candidate");
  const confState = (leader ?? current[0])?.confState;
  const voters = confState?.voters ?? [];
  const votersRunning = members.filter(({ id }) => voters.includes(id)).length;
  return (name) => {
    switch (name) {
      case "term":
        return String(term);
      case "leader":
        return nameOf(leader);
      case "candidate":
        return nameOf(current.find(({ role }) => role === "candidate" || role === "preCandidate"));
      case "candidates":
        return String(candidates.length);
      case "mostVotes":
        return String(Math.max(0, ...candidates.map(({ votes }) => votes.granted.length)));
      case "responses":
        return String(
          candidates.flatMap(({ votes }) => [...votes.granted, ...votes.rejected]).length,
        );
      case "running":
        return String(members.length);
      case "following":
        return String(current.filter((one) => one !== leader && one.lead === leader?.id).length);
      case "undecided":
        return String(members.filter(({ lead }) => lead !== leader?.id).length);
      case "settled":
        return current.every(({ commit }) => commit === leader?.lastIndex) ? "yes" : "no";
      case "copies":
        return String(leader?.progress.filter(({ match }) => match >= leader.commit).length ?? 0);
      case "voters":
        return names(voters.map(nodeOfMember));
      case "voterCount":
        return String(voters.length);
      case "votersRunning":
        return String(votersRunning);
      case "votersDown":
        return String(voters.length - votersRunning);
      case "learners":
        return names(confState?.learners.map(nodeOfMember) ?? []);
      case "majority":
        return String(Math.floor(voters.length / 2) + 1);
      case "preVote":
        return world.processes.some(({ broker }) => broker?.config.controls?.preVote === false)
          ? "off"
          : "on";
      case "checkQuorum":
        return world.processes.some(({ broker }) => broker?.config.controls?.checkQuorum === false)
          ? "off"
          : "on";
      case "faultyLinks":
        return String(world.links.length);
      case "latencyMs":
        return String(world.network.latencyMinUs / 1_000);
      case "leaders":
        return members
          .filter(({ role }) => role === "leader")
          .map(nameOf)
          .join(" ");
      case "disagreeAt":
        return String(disagreement(world, partition) ?? "none");
      case "next":
        return leader?.progress.map(({ next }) => next).join(" ") ?? "none";
      default:
        return factOfEachNode(world, partition, name);
    }
  };
}

/** After a violation in this group, the lowest committed index at which two logs have different entries. */
function disagreement({ processes, violation }: World, partition?: string): number | null {
  if (violation === null || violation.partition !== partition) return null;
  const rafts = processes.flatMap(
    ({ broker, remains }) => loopOf(broker ?? remains, partition)?.raft ?? [],
  );
  for (let at = 1; rafts.some(({ commit }) => at <= commit); at++) {
    const terms = rafts.map((raft) => raft.termAt(index(at)));
    if (new Set(terms.filter((term) => typeof term === "number")).size > 1) return at;
  }
  return null;
}

const raftOf = ({ broker }: Process, partition?: string): Broker["raft"] =>
  loopOf(broker, partition)?.raft ?? null;

const MEMBER_FACTS = new Map<
  string,
  (raft: NonNullable<Broker["raft"]>, world: World) => string | number
>([
  ["terms", ({ term }) => term],
  ["votes", ({ vote }) => (vote === NO_NODE ? "-" : nodeName(nodeOfMember(vote)))],
  ["commits", ({ commit }) => commit],
  // Each entry's term, or "s" if a snapshot has replaced it.
  [
    "logs",
    (raft) =>
      Array.from({ length: raft.lastIndex }, (_, at) =>
        at + 1 < raft.firstIndex ? "s" : raft.termAt(index(at + 1)),
      ).join("") || "-",
  ],
  [
    "inboxes",
    (raft, world) =>
      world
        .flights()
        .filter(({ to, heldAtUs }) => heldAtUs !== null && to.id === nodeOfMember(raft.status().id))
        .length,
  ],
]);

/** A fact with one value per node, such as "1 1 down". */
function factOfEachNode(world: World, partition: string | undefined, name: string): string | null {
  const fact = MEMBER_FACTS.get(name);
  if (fact === undefined) return null;
  const values = world.processes.map((process) => {
    const raft = raftOf(process, partition);
    return process.state !== "running" ? "down" : raft === null ? "-" : fact(raft, world);
  });
  return values.join(" ");
}

const nameOf = (member: RaftStatus | undefined): string =>
  member === undefined ? "none" : nodeName(nodeOfMember(member.id));

/** The facts about a node's most recent read of a partition, or by default of the metadata. */
export function readFacts(process: Process | undefined, raftGroup?: string): Facts {
  const read = process?.broker?.lastReadOf(raftGroup) ?? null;
  return (name) => {
    switch (name) {
      case "state":
        return read?.state ?? "none";
      case "mode":
        return read?.mode ?? "none";
      case "confirmedBy":
        return names(read?.confirmedBy ?? []);
      case "index":
        return String(read?.index ?? "none");
      case "topics":
        return read?.topics?.join(" ") ?? "none";
      case "key":
      case "value":
        return read?.record?.[name] ?? "none";
      case "failure":
        return read?.failure ?? "none";
      default:
        return null;
    }
  };
}

/** The facts about a `ReadHistory`. `misfit` is the node that served a read that fits nowhere. */
export function historyFacts({ history, values, words }: ReadHistory): Facts {
  const { operations, misfit } = history;
  const order = history.points().map(({ operation: { request, result } }) => {
    if (request.type !== "read") return words.write;
    return result?.type === "read_ok" ? values[result.value] : words.unwritten;
  });
  const facts = new Map([
    [words.write, operations[0]?.result ? "returned" : "open"],
    ["writes", String(operations.filter(({ request }) => request.type === "write").length)],
    ["misfit", misfit === null ? "none" : nodeName(misfit.operation.client)],
    ["order", order.join(" ")],
    ["first", order[0] ?? "none"],
  ]);
  return (name) => facts.get(name) ?? null;
}
