import type { NodeView, WorldView } from "@chronik/core/view";
import { stopReason } from "../../stage/nodeSentence.ts";
import { formatSeconds } from "../../shared/timeText.ts";

/** The text next to a node. */
export interface NodeWords {
  /** The words between the node's name and its state, such as "is the". A short label omits them. */
  readonly verb: string;
  /** For example "leader". Can be empty. */
  readonly state: string;
  /** The second line, such as "since 1.188 s". Null if there is nothing to add. */
  readonly detail: string | null;
}

/** The parts of the view that a node's text depends on. */
export type NodesWorld = Pick<WorldView, "nodes" | "summary" | "cuts" | "run">;

export function nodeWords(node: NodeView, world: NodesWorld): NodeWords {
  const since = sinceText(node.processSinceUs);
  if (node.process === "crashed") {
    return node.hasPower
      ? { verb: "was", state: "killed", detail: since }
      : { verb: "is", state: "powered off", detail: since };
  }
  if (node.process === "stopped")
    return { verb: "has", state: "stopped", detail: stopReason(node) };
  if (node.isOutOfService)
    return { verb: "is", state: "out of service", detail: "disk not trusted" };
  const words = roleWords(node, world);
  return { ...words, detail: trouble(node, world) ?? words.detail };
}

function roleWords(node: NodeView, world: NodesWorld): NodeWords {
  const { role, term } = node;
  if (node.membership === "standalone") return { verb: "is", state: "standalone", detail: "" };
  if (node.membership !== "voter")
    return { verb: "is", state: "joining", detail: "cannot vote yet" };
  if (role === "candidate" || role === "preCandidate") {
    const granted = Object.values(node.votes).filter((vote) => vote === "granted").length;
    return {
      verb: "is a",
      state: "candidate",
      detail: `has ${granted}, needs ${node.votesNeeded}`,
    };
  }
  const ledSinceUs = electedAtUs(world);
  if (role === "leader") {
    return {
      verb: "is the",
      state: "leader",
      detail: ledSinceUs === null ? `term ${term}` : sinceText(ledSinceUs),
    };
  }
  const leader = leaderOf(node, world);
  if (leader === null && node.processSinceUs > 0) {
    if (term < world.summary.term) return { verb: "is", state: "back", detail: `in term ${term}` };
    return { verb: "is", state: "back", detail: null };
  }
  if (!canHear(world.nodes[leader ?? ""])) return { verb: "", state: "", detail: null };
  const isElecting = world.nodes[leader ?? ""]?.role === "candidate";
  return (ledSinceUs !== null || isElecting) && node.votedFor === leader
    ? { verb: "", state: "", detail: `voted for ${leader}` }
    : { verb: "is a", state: "follower", detail: `term ${term}` };
}

/** The node's leader, or the candidate that it just voted for. */
function leaderOf({ leader, votedFor, term }: NodeView, { nodes }: NodesWorld): string | null {
  const elected = nodes[votedFor ?? ""];
  const isAsking = elected?.role === "leader" || elected?.role === "candidate";
  return leader ?? (isAsking && elected.term === term ? elected.name : null);
}

/** The fault affecting a running node, or null. */
export function trouble(node: NodeView, { cuts }: Pick<NodesWorld, "cuts">): string | null {
  if (node.isPaused) return "paused";
  if (node.hasDiskLied) return "fsync lied";
  if (node.isDiskFull) return "disk full";
  if (!node.isolated) return null;
  const cut = cuts.find(({ nodes }) => nodes.includes(node.name));
  return cut === undefined ? "isolated" : `isolated ${sinceText(cut.sinceUs)}`;
}

/**
 * When the current leader was elected, if every running node saw the election; otherwise null. Labels show
 * votes in the first case and terms in the second.
 */
function electedAtUs({ nodes, run }: Pick<NodesWorld, "nodes" | "run">) {
  const last = run.bands.at(-1);
  if (last === undefined || last.leader === null) return null;
  // A leader that temporarily lost its quorum has several timeline bands; the first one starts at its
  // election.
  const band =
    run.bands.find(({ term, leader }) => term === last.term && leader === last.leader) ?? last;
  const isLater = Object.values(nodes).some(
    ({ process, processSinceUs }) => process === "running" && processSinceUs > band.fromUs,
  );
  return isLater ? null : band.fromUs;
}

/** Whether followers can still hear from the leader. */
const canHear = (leader: NodeView | undefined): boolean =>
  leader !== undefined && leader.process === "running" && !leader.isolated && !leader.isPaused;

const sinceText = (atUs: number): string => `since ${formatSeconds(atUs)}`;
