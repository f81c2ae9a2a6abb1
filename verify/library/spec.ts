/** The library's documented rules for sizes, configurations and commits, independent of its code. */
import type { NodeId } from "../../core/base/ids.ts";
import { isEqual } from "../../core/base/isEqual.ts";
import { utf8Encode } from "../../core/base/utf8.ts";
import type {
  ConfChangeV2,
  ConfState,
  Entry,
  Message,
  ProgressStatus,
  RaftStatus,
} from "../../core/raft/index.ts";
import type { Settings } from "./options.ts";

/** etcd's mark on the vote requests of a leadership transfer. */
const TRANSFER_CONTEXT: Uint8Array = utf8Encode("CampaignTransfer");

/** Whether a node ignores a vote request for a later term, because it still trusts its leader. */
export function isLeased(
  { context }: Message,
  { lead, electionElapsedTicks }: RaftStatus,
  { checkQuorum = false, electionTicks }: Settings,
): boolean {
  const hasLeader = lead !== 0 && electionElapsedTicks < electionTicks;
  return checkQuorum && hasLeader && !isEqual(context, TRANSFER_CONTEXT);
}

export const payloadOf = (entries: readonly Entry[]): number =>
  entries.reduce((sum, { data }) => sum + data.length, 0);

export const sizeOf = (entries: readonly Entry[]): number =>
  entries.reduce((sum, { data, context }) => sum + 24 + data.length + (context?.length ?? 0), 0);

/** The configuration after a change, or null if the change is illegal (Raft thesis, section 4.3). */
export function changed(
  config: ConfState,
  { transition, changes }: ConfChangeV2,
): ConfState | null {
  const wasJoint = config.votersOutgoing.length > 0;
  if (wasJoint !== (changes.length === 0) || (wasJoint && transition !== "auto")) return null;
  const isJoint = transition !== "auto" || changes.length > 1;
  const voters = new Set(config.voters);
  const learners = new Set([...config.learners, ...config.learnersNext]);
  for (const { type, nodeId } of changes) {
    if (nodeId === 0 || type === "ConfChangeUpdateNode") continue;
    voters.delete(nodeId);
    learners.delete(nodeId);
    if (type === "ConfChangeAddNode") voters.add(nodeId);
    if (type === "ConfChangeAddLearnerNode") learners.add(nodeId);
  }
  if (voters.size === 0) return null;
  const votersOutgoing = isJoint ? config.voters : [];
  return {
    voters: sorted(voters),
    learners: sorted(learners).filter((id) => !votersOutgoing.includes(id)),
    votersOutgoing,
    learnersNext: sorted(learners).filter((id) => votersOutgoing.includes(id)),
    autoLeave: isJoint && transition !== "jointExplicit",
  };
}

const sorted = (ids: Iterable<NodeId>): NodeId[] => [...ids].sort((a, b) => a - b);

/** Each node's commit group, by node ID minus 1. A missing or zero entry means none. */
export type CommitGroups = readonly number[];

export const countGroups = (ids: readonly NodeId[], groups: CommitGroups): number =>
  new Set(ids.map((id) => groups[id - 1] ?? 0).filter((group) => group > 0)).size;

/** The highest index that is stored widely enough to commit. `groups` is null without group commit. */
export function storedIndex(
  { voters, votersOutgoing }: ConfState,
  progress: readonly Pick<ProgressStatus, "id" | "match">[],
  groups: CommitGroups | null,
): number {
  const isEnough = (ids: readonly NodeId[], at: number): boolean => {
    const having = ids.filter((id) => progress.some((one) => one.id === id && one.match >= at));
    if (having.length === ids.length) return true;
    if (2 * having.length <= ids.length) return false;
    if (groups === null) return true;
    if (countGroups(ids, groups) > 1) return countGroups(having, groups) > 1;
    return ids.every((id) => (groups[id - 1] ?? 0) > 0);
  };
  const stored = progress.filter(
    ({ match }) => isEnough(voters, match) && isEnough(votersOutgoing, match),
  );
  return Math.max(0, ...stored.map(({ match }) => match));
}
