import type { PartitionView, RecordView, ReplicaLogView, SentRecordView } from "@chronik/core/view";
import { memo } from "react";
import type { ReactNode } from "react";
import { WhyButton } from "../../controls/WhyButton.tsx";
import { useView } from "../../pageContext.ts";
import { countText } from "../../shared/countText.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { useList } from "../../shared/hooks/useList.ts";
import type { CellLook } from "../marks/Cell.tsx";
import { Pennant } from "../marks/Pennant.tsx";
import { memberRole } from "../partition/memberRole.ts";
import { EffectTag } from "./Effects.tsx";
import { nodeSet, partitionSentence, replicaSentence } from "./labels.ts";
import { Choice, recordText, Tile, useSelect } from "./marks.tsx";

type Note = readonly [tone: "plain" | "warn" | "bad", text: string];

interface ColumnProps {
  readonly name: string;
  readonly nodes: readonly string[];
  readonly isFirst: boolean;
  /** Whether there is room for the high watermark's flag and the ISR's members. */
  readonly isFull: boolean;
}

/** A partition's replicas, each with the two records below the high watermark and the one above it. */
export const PartitionColumn = memo(function PartitionColumn(props: ColumnProps): ReactNode {
  const { name, nodes, isFirst, isFull } = props;
  const select = useSelect();
  const partition = useView(({ world }) => world?.partitions[name]);
  const lostCount = useView(
    ({ world }) => world?.losses.filter((one) => one.partition === name).length ?? 0,
  );
  if (partition === undefined) return null;
  const { highWatermark, replicaLogs, isr } = partition;
  const selection = { kind: "partition", partition: name } as const;
  const offsets = shownOffsets(partition);
  const end = Math.max(highWatermark, ...replicaLogs.map((log) => log.logEndOffset));
  const [tone, note] = partitionNote(partition, lostCount);
  return (
    <div
      className="board-column board-area"
      role="group"
      aria-label={`${name}, high watermark ${highWatermark}`}
      data-ref={`partition:${name}`}
      onClick={({ target }) => (target as Element).closest("button") === null && select(selection)}
    >
      <div className="board-head">
        <Choice
          of={`partition:${name}`}
          selects={selection}
          className="board-name"
          title={name}
          aria-label={partitionSentence(partition)}
          tabIndex={isFirst ? 0 : -1}
        >
          <span className="cut-short" translate="no">
            {partition.topic}
          </span>
          -{partition.partition}
        </Choice>
        {isFull ? (
          <>
            <span className="board-flag">
              <span>High watermark</span> <b>{countText(highWatermark)}</b>
            </span>
            <EffectTag partition={name} part="replicas" />
            <div className="board-indexes board-records" aria-hidden="true">
              <span>{replicaLogs.some((log) => countBefore(offsets[0]!, log) > 0) ? "…" : ""}</span>
              {offsets.map((offset) => (
                <span key={offset}>{offset >= 0 && offset < end && end <= 1000 ? offset : ""}</span>
              ))}
            </div>
          </>
        ) : null}
      </div>
      {nodes.map((node) => {
        const log = replicaLogs.find((one) => one.node === node);
        return log === undefined ? (
          <div key={node} className="board-slot" />
        ) : (
          <Replica key={node} partition={partition} log={log} isFull={isFull} />
        );
      })}
      <div className="board-foot">
        {isFull ? (
          <>
            <span className="board-isr">
              {partition.mode === "raft" ? (
                "No ISR"
              ) : (
                <>
                  <b>ISR</b> {nodeSet(nodes.filter((node) => isr.includes(node)))}
                  <EffectTag partition={name} part="isr" />
                </>
              )}
            </span>
            <span className={`tone-${tone}`}>{note}</span>
          </>
        ) : (
          <>
            <span className={`board-size is-${isrTone(partition)}`}>
              {partition.offline
                ? "offline"
                : partition.mode === "raft"
                  ? "No ISR"
                  : `${isr.length} of ${partition.replicas.length}`}
            </span>
            <b className="board-watermark">{countText(highWatermark)}</b>
          </>
        )}
      </div>
      <Acknowledged name={name} offsets={offsets} />
    </div>
  );
});

export function isrTone({ offline, belowMinIsr, underReplicated }: PartitionView): Note[0] {
  return offline || belowMinIsr ? "bad" : underReplicated ? "warn" : "plain";
}

/** The most important fact that the column does not draw. */
function partitionNote(partition: PartitionView, lostCount: number): Note {
  const { offline, belowMinIsr, minInsyncReplicas, proposedIsr, mode } = partition;
  const lost = Math.max(lostCount, partition.uncleanLossCount);
  if (offline) return ["bad", "Offline"];
  if (lost > 0) return ["bad", `${countText(lost)} lost`];
  if (belowMinIsr) return ["bad", `Below min ISR ${minInsyncReplicas}`];
  if (proposedIsr !== null) return ["warn", `Proposed ${nodeSet(proposedIsr)}`];
  return ["plain", mode === "raft" ? "Raft group" : ""];
}

interface ReplicaProps {
  readonly partition: PartitionView;
  readonly log: ReplicaLogView;
}

function Replica({
  partition,
  log,
  isFull,
}: ReplicaProps & Pick<ColumnProps, "isFull">): ReactNode {
  const { name, highWatermark, isr } = partition;
  const label = replicaSentence(partition, log);
  const [tone, note] = replicaNote(partition, log);
  const tag = log.role === "leader" ? <EffectTag partition={name} part="leader" /> : null;
  const more = log.logEndOffset - highWatermark - 1;
  return (
    <div
      className={`board-slot offers-why ${isr.includes(log.node) ? "in-isr" : ""}`}
      role="group"
      aria-label={label}
    >
      <div className="board-records">
        <ReplicaMark role={log.role} isDown={!log.alive} text={log.node} />
        <Records partition={partition} log={log} />
        {more > 0 ? <span className="board-more">+{countText(more)}</span> : null}
      </div>
      <span className={`board-note tone-${tone}`}>
        {note}
        {isFull ? tag : null}
      </span>
      {isFull ? null : tag}
      {note === "" ? null : (
        <WhyButton subject={`replica:${name}:${log.node}`} fact={`${name} on ${label}`} />
      )}
    </div>
  );
}

const shownOffsets = ({ highWatermark }: PartitionView): readonly number[] => [
  highWatermark - 2,
  highWatermark - 1,
  highWatermark,
];

const countBefore = (offset: number, log: ReplicaLogView): number =>
  Math.min(offset, log.logEndOffset) - log.logStartOffset;

/** A replica's records around the high watermark. The first lies on a pile of the earlier ones. */
export function Records({ partition, log }: ReplicaProps): ReactNode {
  const { name, replicaLogs } = partition;
  const leader = replicaLogs.find(({ role }) => role === "leader");
  return shownOffsets(partition).map((offset, at) => {
    const record = log.records.find((one) => one.offset === offset);
    const look = recordLook(offset, record, log, leader, partition.leaderEpoch);
    if (look === null) return <span key={offset} />;
    const isMarker = record?.transaction === "marker";
    const earlier = at === 0 ? countBefore(offset, log) : 0;
    const pile = earlier > 0 ? `; earlier records: ${countText(earlier)}` : "";
    return (
      <Tile
        key={offset}
        look={look}
        hue={isMarker ? "ink" : "record"}
        className={earlier > 0 ? "is-pile" : ""}
        title={`offset ${offset}${record ? `: ${record.key}=${record.value}` : ""}${pile}`}
        data-ref={`record:${name}:${offset}`}
      >
        {record === undefined ? "" : isMarker ? record.value[0] : recordText(record)}
      </Tile>
    );
  });
}

function replicaNote(partition: PartitionView, { node, role, alive }: ReplicaLogView): Note {
  const member = memberRole(partition.move, node);
  if (member !== null) return ["plain", member.title];
  if (role === "leader") return alive ? ["plain", "Leader"] : ["bad", "Leader down"];
  if (partition.removingReplicas.includes(node)) return ["warn", "Removing"];
  if (partition.addingReplicas.includes(node)) return ["warn", "Adding"];
  return role === "outOfIsr" ? ["warn", "Out of ISR"] : ["plain", ""];
}

/** Null if the offset has no record on this replica or on its leader. */
function recordLook(
  offset: number,
  record: RecordView | undefined,
  log: ReplicaLogView,
  leader: ReplicaLogView | undefined,
  leaderEpoch: number,
): CellLook | null {
  if (offset < log.logStartOffset) return null;
  if (offset >= log.logEndOffset) return offset < (leader?.logEndOffset ?? 0) ? "empty" : null;
  if (record !== undefined && leader?.alive === true && record.leaderEpoch < leaderEpoch) {
    // An earlier leader's record that the current leader lacks will be truncated.
    const kept = leader.records.find((one) => one.offset === offset) ?? record;
    if (offset >= leader.logEndOffset || kept.leaderEpoch !== record.leaderEpoch) return "lost";
  }
  if (offset >= log.durableOffset) return "unsynced";
  if (!log.alive) return "pale";
  return record?.transaction === "open" || record?.transaction === "aborted"
    ? record.transaction
    : "solid";
}

interface ReplicaMarkProps {
  readonly role: ReplicaLogView["role"];
  readonly isDown?: boolean;
  readonly text?: string;
}

/** A replica is a square: solid with a pennant for the partition leader, outlined for a follower. */
export function ReplicaMark({ role, isDown = false, text }: ReplicaMarkProps): ReactNode {
  return (
    <span className={`board-replica is-${role}${isDown ? " is-down" : ""}`} aria-hidden="true">
      {role === "leader" ? (
        <svg width="10" height="10">
          <Pennant x={1} y={10} height={10} />
        </svg>
      ) : null}
      {text}
    </span>
  );
}

/** The user's records as the producer knows them, each under its offset. */
function Acknowledged({
  name,
  offsets,
}: {
  readonly name: string;
  readonly offsets: readonly number[];
}): ReactNode {
  const sent = useList(({ world }) => world?.sent.filter((one) => one.partition === name) ?? []);
  const isKept = ({ state, isLost }: SentRecordView): boolean =>
    state === "acknowledged" && !isLost;
  const shown = offsets.map((offset) =>
    sent.findLast((one) => isKept(one) && one.offset === offset),
  );
  const last = sent.at(-1);
  if (last !== undefined && (!isKept(last) || (last.offset ?? 0) > offsets[2]!)) shown[2] = last;
  const checkAt = shown.findIndex((one) => one !== undefined && isKept(one));
  return (
    <div className="board-acked board-records" aria-hidden="true">
      {[undefined, ...shown].map((record, at) =>
        record === undefined ? (
          <span key={at}>{at === checkAt ? <Icon name="check" /> : null}</span>
        ) : (
          <SentTile key={at} record={record} />
        ),
      )}
    </div>
  );
}

/** A record at its producer: outlined until it is acknowledged. */
export function SentTile({ record }: { readonly record: SentRecordView }): ReactNode {
  const { state, isLost, key, value } = record;
  const look = isLost || state === "failed" ? "lost" : state === "acknowledged" ? "pale" : "open";
  return (
    <Tile
      look={look}
      hue="record"
      className="board-sent"
      title={`${key}=${value}: ${isLost ? "lost" : state}`}
    >
      {recordText(record)}
    </Tile>
  );
}
