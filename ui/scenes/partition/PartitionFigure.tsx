import type { ReactNode } from "react";
import { countText } from "../../shared/countText.ts";
import { WhyButton } from "../../controls/WhyButton.tsx";
import { Bracket } from "../marks/Bracket.tsx";
import { Drawing } from "../marks/Drawing.tsx";
import { Fitting, Label, Span } from "../marks/Label.tsx";
import { PositionLine } from "../marks/PositionLine.tsx";
import { useSceneBox } from "../sceneBox.ts";
import { ConsumerRow } from "./ConsumerRow.tsx";
import { Controller } from "./Controller.tsx";
import { Counterpart } from "./Counterpart.tsx";
import { centerOf, edgeX, MARGIN } from "./layout.ts";
import type { Point } from "./layout.ts";
import { partitionLayout } from "./partitionLayout.ts";
import type { PartitionLayout } from "./partitionLayout.ts";
import type { PartitionPicture } from "./partitionPicture.ts";
import { Fitted, Offsets } from "./parts.tsx";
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
      {picture.controller && <Controller picture={picture.controller} {...layout.controller} />}
      <Offsets columns={columns} y={layout.offsetsY} hasRoomLeft={row.labelX !== null} />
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
    .map((one) => one.ownHighWatermark ?? (one.isInIsr ? picture.highWatermark.offset : null));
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
  if (isLab) return `${name}, high watermark ${highWatermark.offset}`;
  return [
    `Partition ${name}`,
    [isr.members, ...isr.remark.texts.slice(0, 1)].join(", "),
    `High watermark ${highWatermark.offset}`,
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

function HighWatermark({ picture: { highWatermark }, layout }: PartProps): ReactNode {
  const { width } = useSceneBox();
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

/** The number of replicas that did not fit. */
function Others({ picture: { replicas }, layout: { rows, row, othersY } }: PartProps): ReactNode {
  const { width, text: em } = useSceneBox();
  const hidden = replicas.length - rows.length;
  const words = phrase("quiet", `${hidden} more ${hidden === 1 ? "replica" : "replicas"}`);
  const x = row.nodeX - em;
  return hidden === 0 ? null : <Fitted phrase={words} x={x} y={othersY} width={width - x} />;
}

function placeOf(stop: Stop, { picture, layout }: PartProps): Point | null {
  const { row, rows, consumer } = layout;
  switch (stop.kind) {
    case "producer": {
      // A record starts where the arrow does, so that it does not cover the producer's name.
      const { pill, isColumn } = layout.producer;
      const [x, y] = centerOf(pill);
      return isColumn ? [pill.x + pill.width, y] : [x, pill.y + pill.height];
    }
    case "consumer":
      if (picture.consumer?.client !== stop.client) return null;
      return [row.nodeX, consumer.y + consumer.cellHeight / 2];
    case "replica": {
      const place = rows[picture.replicas.findIndex(({ node }) => node === stop.node)];
      return place === undefined ? null : [row.nodeX, place.y + row.cellHeight / 2];
    }
  }
}
