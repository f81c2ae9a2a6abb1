import type { ReactNode } from "react";
import { countText } from "../../shared/countText.ts";
import { WhyButton } from "../../controls/WhyButton.tsx";
import { Actionable } from "../marks/Actionable.tsx";
import { Arrow } from "../marks/Arrow.tsx";
import { Bracket } from "../marks/Bracket.tsx";
import { Drawing } from "../marks/Drawing.tsx";
import { Fitting, Label, Line, Span } from "../marks/Label.tsx";
import { PositionLine } from "../marks/PositionLine.tsx";
import { RaftNode } from "../marks/RaftNode.tsx";
import { useSceneBox } from "../sceneBox.ts";
import { ConsumerRow } from "./ConsumerRow.tsx";
import { Counterpart } from "./Counterpart.tsx";
import { centerOf, edgeX, MARGIN, middleX } from "./layout.ts";
import type { Point } from "./layout.ts";
import { partitionLayout } from "./partitionLayout.ts";
import type { PartitionLayout } from "./partitionLayout.ts";
import type { PartitionPicture } from "./partitionPicture.ts";
import { Fitted, FittedLine, Offsets } from "./parts.tsx";
import { phrase } from "./picture.ts";
import type { Phrase } from "./picture.ts";
import { Producer, ProducerArrow } from "./Producer.tsx";
import { ReplicaRow } from "./ReplicaRow.tsx";
import { Travelers } from "./Travelers.tsx";
import type { Stop } from "./trips.ts";

interface PartProps {
  readonly picture: PartitionPicture;
  readonly layout: PartitionLayout;
}

/** One partition, with a row per replica. */
export function PartitionFigure({ picture }: { readonly picture: PartitionPicture }): ReactNode {
  const layout = partitionLayout(useSceneBox(), picture);
  const { name, replicas, consumer, isr } = picture;
  const { columns, row, producer } = layout;
  const parts = { picture, layout };
  const longest = Math.max(0, ...replicas.map(({ endOffset }) => endOffset));
  // A stable order lets a row slide to its new place, and keeps its focus.
  const rows = layout.rows
    .map((place, at) => ({
      ...place,
      ...watermarkOf(at, parts),
      replica: replicas[at]!,
      isFirst: at === 0,
    }))
    .toSorted((a, b) => (a.replica.node < b.replica.node ? -1 : 1));
  return (
    <Drawing label={descriptionOf(picture)}>
      {producer.isColumn ? <Heading {...parts} /> : null}
      <IsrBand {...parts} />
      <Producer
        producer={picture.producer}
        layout={producer}
        aside={
          producer.isColumn
            ? null
            : configsOf([...(picture.isLab ? [] : [phrase("ink", name)]), ...picture.configs])
        }
      />
      {isr.isOffline ? null : <ToLeader {...parts} />}
      <Controller {...parts} />
      <Offsets
        columns={columns}
        y={layout.offsetsY}
        hasRoomLeft={row.labelX !== null && !layout.controller.isBesideWatermark}
      />
      {rows.map(({ replica, isFirst, ...place }) => (
        <ReplicaRow
          key={replica.node}
          replica={replica}
          {...place}
          row={row}
          columns={columns}
          outlinedTo={isFirst ? Infinity : longest}
        />
      ))}
      <HighWatermark {...parts} />
      <Others {...parts} />
      {picture.counterpart === null ? null : (
        <Counterpart counterpart={picture.counterpart} area={layout.counterpart} />
      )}
      {consumer === null ? null : (
        <ConsumerRow consumer={consumer} layout={layout.consumer} columns={columns} />
      )}
      <Travelers partitions={[name]} placeOf={(stop) => placeOf(stop, parts)} />
    </Drawing>
  );
}

/** The high watermark's line joins that of the next row, unless it would strike through text. */
function watermarkOf(at: number, { picture, layout: { rows, row } }: PartProps) {
  const [own = null, next] = picture.replicas
    .slice(at, at + 2)
    .map((one) => one.ownHighWatermark ?? (one.isInIsr ? picture.highWatermark?.offset : null));
  const [place, below] = [rows[at]!, rows[at + 1]];
  const hasText =
    place.hasCaptions ||
    picture.replicas[at]!.overwritten.length > 0 ||
    picture.replicas[at + 1]?.exchange != null;
  const joins = own === next && below !== undefined && !hasText && row.labelX !== null;
  return { watermark: own, watermarkToY: joins ? below.y - place.y : row.cellHeight + 2 };
}

function descriptionOf({ name, isr, highWatermark, controller, isLab }: PartitionPicture): string {
  // The Lab's rows have accessible names of their own.
  if (isLab) return `${name}, high watermark ${highWatermark?.offset}`;
  return [
    `Partition ${name}`,
    [isr.members, ...isr.remark.texts.slice(0, 1)].join(", "),
    ...(highWatermark === null ? [] : [`High watermark ${highWatermark.offset}`]),
    ...(controller === null ? [] : [`Controller: ${controller.decision.texts[0]}`]),
  ].join(". ");
}

/** The partition's name and its configs. The Lab names the partition in its tabs. */
function Heading({ picture, layout: { titleY } }: PartProps): ReactNode {
  const { width, small, large } = useSceneBox();
  if (titleY === null) return null;
  return (
    <Label x={MARGIN} y={titleY} width={width - 2 * MARGIN} size={small} className="is-spread">
      <Span size={large}>
        {picture.isLab ? null : (
          <>
            <Span tone="quiet">Partition </Span>
            <Span isStrong>{picture.name}</Span>
          </>
        )}
      </Span>
      {configsOf(picture.configs)}
    </Label>
  );
}

/** Without room for all of the configs, the last ones are kept. */
const configsOf = (configs: readonly Phrase[]): ReactNode => (
  <Span isCode>
    {configs.map(({ texts: [text], tone }, at) => (
      <Span key={text} tone={tone} isStrong={tone === "warn" || tone === "bad"}>
        <Fitting texts={[`${text}${at < configs.length - 1 ? " · " : ""}`, ""]} after={at} />
      </Span>
    ))}
  </Span>
);

function IsrBand({ picture: { isr }, layout: { band, isrY } }: PartProps): ReactNode {
  const { text: em } = useSceneBox();
  const x = band.x + 1.1 * em;
  const room = band.x + band.width - x - 0.4 * em;
  const { members, remark, why } = isr;
  return (
    <g
      data-mark={isr.isOffline ? "isr partition-leader" : "isr"}
      className={remark.texts.length === 0 ? "offers-why" : undefined}
    >
      <rect className="partition-band" {...band} rx={12} />
      {isr.hasBracket ? (
        <Bracket side="left" at={band.x} from={band.y} to={band.y + band.height} tip={em} />
      ) : null}
      <Label x={x} y={isrY} width={room} className="partition-isr">
        <Span isStrong>
          <Fitting texts={[members, "ISR"]} after={remark.texts.length} />
        </Span>
        <Span tone={remark.tone}>
          <Fitting texts={[...remark.texts.map((text) => `  ${text}`), ""]} />
        </Span>
        {why === null ? null : <WhyButton {...why} />}
      </Label>
    </g>
  );
}

/** Points at the node that the producer is waiting for, which may not be the partition leader. */
function ToLeader({ picture, layout: { producer, rows, row, band } }: PartProps): ReactNode {
  const { text: em } = useSceneBox();
  const at = picture.replicas.findIndex(({ node }) => node === picture.producer.target?.node);
  const target = rows[Math.max(0, at)];
  if (target === undefined || (at > 0 && !producer.isColumn)) return null;
  const y = target.y + row.cellHeight / 2;
  const to: Point = producer.isColumn
    ? [row.nodeX - row.nodeSize / 2 - 6, y]
    : [row.nodeX - row.nodeSize * 0.38, y - row.nodeSize / 2 - 6];
  return <ProducerArrow layout={producer} to={to} bendX={band.x - 0.45 * em} />;
}

function Controller({ picture, layout }: PartProps): ReactNode {
  const { width, text: em } = useSceneBox();
  const { controller, highWatermark } = picture;
  if (controller === null) return null;
  const { node, decision, hasElected } = controller;
  const { x, y, radius, textX, isBesideWatermark } = layout.controller;
  const { columns, rows, row, producer } = layout;
  // The high watermark's label and its old value reach this far left of its line.
  const taken =
    edgeX(columns, Math.min(highWatermark?.offset ?? Infinity, highWatermark?.was ?? Infinity)) -
    10 * em;
  const right = isBesideWatermark ? Math.max(columns.left, taken) - 0.3 * em : width;
  const pennantY = (rows[0]?.y ?? 0) + row.cellHeight / 2 - row.nodeSize * 0.92 - 4;
  const area = {
    x: x - radius - 3,
    y: y - radius - 3,
    width: 2 * radius + 6,
    height: 2 * radius + 6,
  };
  return (
    <g data-mark="controller">
      {node === null ? (
        <RaftNode x={x} y={y} radius={radius} name="" text="" condition="down" />
      ) : (
        <Actionable of={`node:${node}`} label={`${node}, the controller`} {...area} isRound>
          <RaftNode x={x} y={y} radius={radius} name={node} role="controller" />
        </Actionable>
      )}
      <Label x={textX} y={y} width={Math.max(right - textX, 5.2 * em)}>
        <Line>
          <Span isStrong>Controller</Span>
          {picture.isLab ? (
            <Span tone="quiet">
              <Fitting texts={[" (Raft leader)", ""]} />
            </Span>
          ) : null}
        </Line>
        <FittedLine phrase={decision} />
      </Label>
      {hasElected && producer.isColumn && pennantY - y - radius > em ? (
        <Arrow from={[x, y + radius + 6]} to={[x, pennantY]} look="dotted" weight={1.5} />
      ) : null}
    </g>
  );
}

function HighWatermark({ picture: { highWatermark }, layout }: PartProps): ReactNode {
  const { width } = useSceneBox();
  if (highWatermark === null) return null;
  const { offset, was } = highWatermark;
  const { columns, row, rows, band } = layout;
  return (
    <PositionLine
      x={edgeX(columns, offset)}
      y={layout.highWatermarkY}
      toY={row.labelX === null ? band.y : (rows[0]?.y ?? band.y)}
      label={`High watermark ${countText(offset)}`}
      was={was === null ? null : { x: edgeX(columns, was), value: countText(was) }}
      within={[columns.left - MARGIN, width]}
      mark={`high-watermark offset:${offset}`}
    />
  );
}

/** The nodes that host no replica, or the number of replicas that did not fit. */
function Others({ picture: { otherNodes, replicas }, layout }: PartProps): ReactNode {
  const { width, text: em } = useSceneBox();
  const { rows, row, othersY: y } = layout;
  const hidden = replicas.length - rows.length;
  const radius = 1.05 * em;
  const pitch = 2 * radius + 0.5 * em;
  const nodes = otherNodes.slice(0, Math.floor((width - row.nodeX - 9 * em) / pitch));
  const x = row.nodeX - radius + nodes.length * pitch;
  const words =
    hidden > 0
      ? phrase("quiet", `${hidden} more ${hidden === 1 ? "replica" : "replicas"}`)
      : phrase("quiet", "no replica of this partition", "no replica");
  if (hidden === 0 && nodes.length === 0) return null;
  return (
    <>
      {nodes.map(({ name, condition }, at) => (
        <Actionable
          key={name}
          of={`node:${name}`}
          label={`${name}, no replica`}
          x={row.nodeX + at * pitch - radius}
          y={y - radius}
          width={2 * radius}
          height={2 * radius}
          isRound
        >
          <RaftNode
            x={row.nodeX + at * pitch}
            y={y}
            radius={radius}
            name={name}
            condition={condition}
          />
        </Actionable>
      ))}
      <Fitted phrase={words} x={x} y={y} width={width - x} />
    </>
  );
}

function placeOf(stop: Stop, { picture, layout }: PartProps): Point | null {
  const { columns, row, rows, consumer } = layout;
  switch (stop.kind) {
    case "producer": {
      // A record starts where the arrow does, so that it does not cover the producer's name.
      const { pill, isColumn } = layout.producer;
      const [x, y] = centerOf(pill);
      return isColumn ? [pill.x + pill.width, y] : [x, pill.y + pill.height];
    }
    case "consumer":
      if (picture.consumer?.client !== stop.client) return null;
      return [middleX(columns, stop.offset), consumer.y + consumer.cellHeight / 2];
    case "replica": {
      const place = rows[picture.replicas.findIndex(({ node }) => node === stop.node)];
      if (place === undefined) return null;
      const x = stop.offset === null ? row.nodeX : middleX(columns, stop.offset);
      return [x, place.y + row.cellHeight / 2];
    }
  }
}
