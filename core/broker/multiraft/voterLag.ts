import { NO_INDEX } from "../../base/ids.ts";
import type { Index, NodeId, Offset } from "../../base/ids.ts";
import { isAlive } from "../../metadata/index.ts";
import type { ClusterMetadata, PartitionMetadata } from "../../metadata/index.ts";
import type { RawNode } from "../../raft/index.ts";
import { nodeOfMember } from "../consensus/memberId.ts";

/**
 * Measures, on the leader, which members keep up. Under constant writes a slower member never has the current
 * commit index, so it is compared with a sample of that index.
 */
export class VoterLag {
  /** The commit index at the last sample. */
  recentCommit: Index = NO_INDEX;
  sampledAtUs = Number.NEGATIVE_INFINITY;
  /** The nodes whose voters are behind; null until this leader has measured them. */
  lagging: readonly NodeId[] | null = null;
  /** The commit index at the last sample that followed new records. */
  #recordsCommit: Index = NO_INDEX;
  #logEndOffset: Offset | null = null;

  sample(commit: Index, logEndOffset: Offset, nowUs: number): void {
    if (logEndOffset !== (this.#logEndOffset ?? logEndOffset)) this.#recordsCommit = commit;
    this.#logEndOffset = logEndOffset;
    this.recentCommit = commit;
    this.sampledAtUs = nowUs;
  }

  /** Finds the voters that have not reached the last sample. */
  measure(raft: RawNode, metadata: ClusterMetadata, partition: PartitionMetadata): void {
    if (this.#logEndOffset === null) return;
    const before = this.lagging ?? partition.lagging ?? [];
    const behind = raft.status().progress.filter(({ id, learner, match }) => {
      const node = nodeOfMember(id);
      // A fenced voter lags only once it misses a record, or a failover would cost idle partitions a second entry.
      const isExcused = !isAlive(metadata, node) && !before.includes(node);
      return !learner && match < (isExcused ? this.#recordsCommit : this.recentCommit);
    });
    this.lagging = behind.map(({ id }) => nodeOfMember(id));
  }
}
