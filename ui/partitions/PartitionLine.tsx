import type { LossView, PartitionView } from "@chronik/core/view";
import { Word } from "../shared/glyph/Word.tsx";
import { useAct, useView } from "../pageContext.ts";
import { countText } from "../shared/countText.ts";
import { nodeSet } from "../scenes/board/labels.ts";

const NO_LOSSES: readonly LossView[] = [];

/** The selected partition's committed metadata on one line. */
export function PartitionLine({ partition }: { partition: PartitionView }) {
  const act = useAct();
  const { topic, isr, minInsyncReplicas, mode, belowMinIsr, underReplicated } = partition;
  const losses = useView((state) => state.world?.losses ?? NO_LOSSES);
  const isWatched = useView((state) => state.realBrokers === "watched");
  const lost = losses.filter((one) => one.partition === partition.name);
  const tone = belowMinIsr ? "tone-bad" : underReplicated ? "tone-warn" : "quiet";
  const { addingReplicas, removingReplicas, uncleanLossCount } = partition;
  const start = Math.max(0, ...partition.replicaLogs.map((log) => log.logStartOffset));
  return (
    <p className="partition-line small">
      <b data-ref={`partition:${partition.name}`} title={metadataText(partition)}>
        {partition.name}
      </b>
      <span className={tone}>
        <Word of="ISR">ISR</Word> {nodeSet(isr)}
        <Proposed partition={partition} />
        {mode === "raft" ? (
          "; Raft group"
        ) : (
          <>
            ; <Word of="min ISR">min ISR</Word> {minInsyncReplicas}
          </>
        )}
      </span>
      {start > 0 ? (
        <span className="quiet" title="Older records were deleted.">
          starts at {countText(start)}
        </span>
      ) : null}
      {partition.offline ? <span className="tone-bad">offline: no eligible leader</span> : null}
      {addingReplicas.length > 0 ? <span>adding {nodeSet(addingReplicas)}</span> : null}
      {removingReplicas.length > 0 ? <span>removing {nodeSet(removingReplicas)}</span> : null}
      {partition.uncleanElection ? <span className="quiet">unclean election allowed</span> : null}
      {uncleanLossCount > lost.length ? (
        <span className="tone-bad">{uncleanLossCount} lost in unclean elections</span>
      ) : null}
      {lost.length > 0 ? (
        <span className="tone-bad cut-short" title={lost.map(({ text }) => text).join("\n")}>
          {lost.length} {lost.length === 1 ? "record" : "records"} lost:{" "}
          {lost.map(({ value }) => value).join(", ")}
        </span>
      ) : null}
      {isWatched ? null : (
        <button
          type="button"
          className="link read"
          title={`Fetches the latest records from ${partition.name}, as a consumer would`}
          onClick={() =>
            act({ kind: "consume", topic, partition: partition.partition, node: null })
          }
        >
          Read back
        </button>
      )}
    </p>
  );
}

/** For example ", proposed {n2, n3} in entry 20". */
function Proposed({ partition }: { partition: PartitionView }) {
  const { proposedIsr, proposedInEntry } = partition;
  if (proposedIsr === null) return null;
  return (
    <>
      , proposed {nodeSet(proposedIsr)}
      {proposedInEntry === null ? null : (
        <>
          {" "}
          in <span data-ref={`entry:${proposedInEntry}`}>entry {proposedInEntry}</span>
        </>
      )}
    </>
  );
}

/** The metadata that does not fit on the line, for its tooltip. */
function metadataText(partition: PartitionView): string {
  const { name, replicas, leaderEpoch, partitionEpoch } = partition;
  return (
    `${name}: replicas ${nodeSet(replicas)}, ` +
    `leader epoch ${leaderEpoch}, partition epoch ${partitionEpoch}`
  );
}
