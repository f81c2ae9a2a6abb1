import { nodeName } from "../../base/format.ts";
import type { ClusterMetadata } from "../../metadata/clusterMetadata.ts";
import type { MemberView, PartitionGroupView } from "../model/raft.ts";
import type { WorldSource } from "../source.ts";
import type { RecordReader } from "./recordReader.ts";
import { groupMembers, statusOf } from "./followedGroup.ts";
import { nodeLogs } from "./logView.ts";
import { electionState, isVoteUnsynced } from "./nodeView.ts";

const RECORDS_MAX = 4;

/** Derives `RaftView.partitionGroup` from the views of any group, for programs written against earlier releases. */
export function firstPartitionGroup(
  world: WorldSource,
  { partitions }: ClusterMetadata,
  reader: RecordReader,
): PartitionGroupView | null {
  const first = [...partitions].find(([, { group }]) => group > 0);
  if (first === undefined) return null;
  const [partition, metadata] = first;
  const members: Record<string, MemberView> = {};
  for (const process of groupMembers(world, metadata)) {
    const status = statusOf(process);
    if (status === null) continue;
    const { entries, persistedIndex, broker } = nodeLogs([process]).logs[0]!;
    const records = entries.flatMap(({ index, data }) =>
      reader
        .recordsOf(data, true)
        .map(({ key }) => ({ key, index, isDurable: index <= persistedIndex })),
    );
    members[nodeName(process.node)] = {
      ...electionState(world, process, status, status.confState.voters.includes(process.node)),
      isVoteUnsynced: isVoteUnsynced(status, broker?.storage),
      records: records.slice(-RECORDS_MAX),
    };
  }
  return { partition, group: metadata.group, members };
}
