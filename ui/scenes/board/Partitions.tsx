import { groups } from "d3-array";
import { memo } from "react";
import type { ReactNode } from "react";
import { selects } from "../../controls/command/panelCommands.ts";
import { perform } from "../../controls/command/perform.ts";
import { TOPICS } from "../../controls/focusTargets.ts";
import { WhyButton } from "../../controls/WhyButton.tsx";
import { useAct, usePage, useView } from "../../pageContext.ts";
import { useBrush } from "../../shared/brush.ts";
import { countText } from "../../shared/countText.ts";
import { Drawing } from "../../shared/glyph/Icon.tsx";
import { useDetails } from "../../shared/hooks/useDetails.ts";
import { useList } from "../../shared/hooks/useList.ts";
import { topicOf } from "../../shared/partitionName.ts";
import { EffectTag } from "./Effects.tsx";
import { partitionSentence } from "./labels.ts";
import { Choice, useSelect } from "./marks.tsx";
import { MemberTags } from "./Moves.tsx";
import { isrTone, PartitionColumn, Records, ReplicaMark, SentTile } from "./PartitionColumn.tsx";
import { usePartitionShape } from "./usePartitionShape.ts";

interface PartitionsProps {
  readonly nodes: readonly string[];
  readonly names: readonly string[];
  readonly isCompact: boolean;
  readonly isFull: boolean;
}

/** More columns than this keep their width and scroll. */
const FITTING_MAX = 24;
/** With more partitions, the Ready column gives up its width, and no column shows records. */
export const FEW_MAX = 12;
/** The width of the partition in use, in slim columns. */
const USED_SPAN = 4;
/** The least width of a slim column at which a wide one fits the tags of its members. */
const MOVING_PITCH = 22;
/** The names of the internal topics are wider than their columns. */
const SHORT_NAMES = new Map([
  ["__consumer_offsets", "Offsets"],
  ["__transaction_state", "Txn state"],
]);
const PLUS = ["M8 3v10M3 8h10"];

/** A column per partition: with its newest records, or in a compact board only with its replicas, unless it is in use. */
export const Partitions = memo(function Partitions(props: PartitionsProps): ReactNode {
  const { nodes, names, isCompact, isFull } = props;
  const used = useView(({ world }) =>
    isCompact && names.length <= FEW_MAX ? (world?.sent.at(-1)?.partition ?? null) : null,
  );
  // One wide column is enough to show how a Raft group moves, and a rebalance may move all of them.
  const moving = useView(({ world }) =>
    names.find((name) => world?.partitions[name]?.move?.members),
  );
  const wide = moving ?? used;
  const canChange = useView(
    ({ world, realBrokers }) => world !== null && realBrokers !== "watched",
  );
  const isEmbedded = useView(({ embed }) => embed !== null);
  useDetails("overview", !isCompact);
  useDetails("drawn", used);
  const topics = groups(names, topicOf);
  const pitch = names.length > FITTING_MAX ? 24 : 17;
  const tracks = topics.map(([, own]) => {
    const span = own.length + (own.includes(wide ?? "") ? USED_SPAN - 1 : 0);
    const width = own.includes(moving ?? "")
      ? span * Math.max(pitch, MOVING_PITCH)
      : own.length * pitch;
    return `minmax(${Math.max(52, width)}px, ${Math.max(2, span)}fr)`;
  });
  return (
    <section className="board-partitions" aria-label="Partitions">
      <div className="board-title">
        <h2>
          <b>Kafka</b> <span>records</span>
        </h2>
        {isCompact ? <Legend /> : null}
        {canChange && !isEmbedded ? <AddTopic /> : null}
      </div>
      {names.length === 0 ? (
        <NoTopics canCreate={canChange} />
      ) : (
        <div
          className="board-columns"
          style={isCompact ? { gridTemplateColumns: tracks.join(" ") } : undefined}
        >
          {isCompact
            ? topics.map(([topic, own]) => (
                <div key={topic} className="board-topic">
                  <h3 title={topic} aria-label={topic} translate="no">
                    <span className="cut-short">{SHORT_NAMES.get(topic) ?? topic}</span>
                  </h3>
                  {own.map((name) => (
                    <SlimColumn
                      key={name}
                      name={name}
                      nodes={nodes}
                      isFirst={name === names[0]}
                      hasTag={names.length <= FEW_MAX}
                      details={name === moving ? "members" : name === wide ? "records" : null}
                    />
                  ))}
                  <Acknowledged topic={topic} />
                </div>
              ))
            : names.map((name, at) => (
                <PartitionColumn
                  key={name}
                  name={name}
                  nodes={nodes}
                  isFirst={at === 0}
                  isFull={isFull}
                />
              ))}
        </div>
      )}
    </section>
  );
});

function Legend(): ReactNode {
  return (
    <span className="board-legend" aria-hidden="true">
      <ReplicaMark role="leader" /> leader
      <span className="in-isr">
        <ReplicaMark role="inIsr" />
      </span>
      in ISR
      <ReplicaMark role="outOfIsr" /> out of ISR
    </span>
  );
}

interface SlimColumnProps {
  readonly name: string;
  readonly nodes: readonly string[];
  readonly isFirst: boolean;
  readonly hasTag: boolean;
  /** The contents of a wide column. */
  readonly details: "records" | "members" | null;
}

const SlimColumn = memo(function SlimColumn({
  name,
  nodes,
  isFirst,
  hasTag,
  details,
}: SlimColumnProps): ReactNode {
  const select = useSelect();
  const partition = usePartitionShape(name);
  const { lit, brush } = useBrush(`partition:${name}`);
  if (partition === undefined) return null;
  const selection = { kind: "partition", partition: name } as const;
  const label = partitionSentence(partition);
  return (
    <div
      className={`board-column${lit ? " lit" : ""}${details === "members" ? " is-moving" : ""}`}
      style={details ? { gridColumn: `span ${USED_SPAN}` } : undefined}
      title={label}
      {...brush}
    >
      <div className="board-area" onClick={() => select(selection)}>
        <div className="board-head">
          <Choice
            of={`partition:${name}`}
            selects={selection}
            aria-label={label}
            tabIndex={isFirst ? 0 : -1}
          >
            {partition.partition}
          </Choice>
          {hasTag ? <EffectTag partition={name} part="replicas" /> : null}
        </div>
        {nodes.map((node) => {
          const log = partition.replicaLogs.find((one) => one.node === node);
          const isMoving = [...partition.addingReplicas, ...partition.removingReplicas].includes(
            node,
          );
          return (
            <div
              key={node}
              className={partition.isr.includes(node) ? "board-slot in-isr" : "board-slot"}
            >
              {log === undefined ? null : <ReplicaMark role={log.role} isDown={!log.alive} />}
              {hasTag && log?.role === "leader" ? (
                <EffectTag partition={name} part="leader" />
              ) : null}
              {details === "records" ? <SlimRecords name={name} node={node} /> : null}
              {details === "members" ? (
                <MemberTags partition={name} node={node} />
              ) : isMoving ? (
                <b className="board-move">
                  {partition.removingReplicas.includes(node) ? "−" : "+"}
                </b>
              ) : null}
            </div>
          );
        })}
        <div className="board-foot" aria-hidden="true">
          <span className={`board-size is-${isrTone(partition)}`}>
            {partition.offline ? "off" : partition.mode === "raft" ? "–" : partition.isr.length}
          </span>
          <span>
            <Watermark name={name} />
          </span>
        </div>
      </div>
      {lit ? <WhyButton subject={`partition:${name}`} fact={label} /> : null}
    </div>
  );
});

function SlimRecords({ name, node }: Readonly<Record<"name" | "node", string>>): ReactNode {
  const partition = useView(({ world }) => world?.partitions[name]);
  const log = partition?.replicaLogs.find((one) => one.node === node);
  return (
    partition &&
    log && (
      <span className="board-slim-records">
        <Records partition={partition} log={log} />
      </span>
    )
  );
}

/** Separate from its column, because it changes with every record. A slim column fits three characters. */
function Watermark({ name }: { readonly name: string }): ReactNode {
  const text = useView(({ world }) => {
    const offset = world?.partitions[name]?.highWatermark ?? 0;
    return offset < 1000 ? String(offset) : `${Math.floor(offset / 1000)}k`;
  });
  return <span className="board-number">{text}</span>;
}

/** The counts of a topic's running producers, or else the newest records that the user sent to it. */
function Acknowledged({ topic }: { readonly topic: string }): ReactNode {
  const [producers = 0, acked = 0, waiting = 0] = useList(({ world }) => {
    const own =
      world?.clients.filter((one) => one.kind === "producer" && one.topic === topic) ?? [];
    const sum = (field: "acknowledgedCount" | "waitingCount"): number =>
      own.reduce((total, one) => total + (one[field] ?? 0), 0);
    return [own.length, sum("acknowledgedCount"), sum("waitingCount")];
  });
  const sent = useList(
    ({ world }) =>
      world?.sent.filter((one) => world.partitions[one.partition]?.topic === topic).slice(-3) ?? [],
  );
  return producers === 0 ? (
    <div className="board-acked" aria-hidden="true">
      {sent.map((record) => (
        <SentTile key={record.id} record={record} />
      ))}
    </div>
  ) : (
    <p className="board-acked is-counted">
      <span>
        <b>{countText(acked)}</b> acked
        <br />
        <b>{countText(waiting)}</b> waiting
      </span>
    </p>
  );
}

/** Leads to the form in the Cluster tab. */
function AddTopic(): ReactNode {
  const page = usePage();
  const open = (): void =>
    perform({ disabledReason: null, does: selects({ kind: "admin" }, TOPICS) }, page);
  return (
    <button type="button" className="button bare board-add" aria-label="New topic" onClick={open}>
      <Drawing shape={PLUS} /> Topic
    </button>
  );
}

function NoTopics({ canCreate }: { readonly canCreate: boolean }): ReactNode {
  const act = useAct();
  const voters = useView(
    ({ world }) =>
      Object.values(world?.nodes ?? {}).filter(({ membership }) => membership === "voter").length,
  );
  const replicationFactor = Math.max(1, Math.min(3, voters));
  const minInsyncReplicas = Math.max(1, replicationFactor - 1);
  const topic = { topic: "orders", partitionCount: 3, replicationFactor, minInsyncReplicas };
  return (
    <p className="board-empty">
      No topics yet.
      {canCreate ? (
        <button
          type="button"
          className="button"
          onClick={() => act({ kind: "createTopic", ...topic })}
        >
          Create the topic “orders”
        </button>
      ) : null}
    </p>
  );
}
