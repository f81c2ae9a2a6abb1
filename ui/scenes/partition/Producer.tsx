import type { ReactNode } from "react";
import { Actionable } from "../marks/Actionable.tsx";
import { ClientPill } from "../marks/ClientPill.tsx";
import { Label } from "../marks/Label.tsx";
import { placed } from "../marks/paint.ts";
import { firstFitting, textWidth } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import { centerOf } from "./layout.ts";
import type { Area, Point, ProducerLayout } from "./layout.ts";
import { Chips, chipWidth, Fitted, placeChips, RecordCell } from "./parts.tsx";
import { phrase } from "./picture.ts";
import type { Phrase } from "./picture.ts";
import type { ProducerPicture, SentPicture } from "./producerPicture.ts";

interface ProducerProps {
  readonly producer: ProducerPicture;
  readonly layout: ProducerLayout;
}

/** The producer, its settings, and the fate of each record that it sent. */
export function Producer({ producer, layout }: ProducerProps): ReactNode {
  const { small } = useSceneBox();
  const { pill, list, isColumn, settingsY } = layout;
  const [x, y] = centerOf(pill);
  const settings = isColumn ? producer.settings : producer.settings.slice(-1);
  const fates = producer.records.map(({ key, fate }) => `${key}: ${fate.texts[0]}`).slice(-5);
  return (
    <>
      {settings.map(({ texts: [text], tone }, at) => (
        <Label
          key={text}
          x={pill.x}
          y={settingsY - at * small * 1.35}
          size={small}
          tone={tone}
          isStrong={tone !== "quiet"}
          isCode
        >
          {text}
        </Label>
      ))}
      <Actionable of="client:c1" label={["Producer", ...fates].join(". ")} {...pill} isRound>
        <ClientPill {...pill} x={x} y={y} text="Producer" mark="producer" />
      </Actionable>
      {isColumn ? (
        <List producer={producer} area={list} />
      ) : (
        <Summary producer={producer} area={list} />
      )}
    </>
  );
}

interface RecordsProps {
  readonly producer: ProducerPicture;
  readonly area: Area;
}

/** One entry per record, newest last. Entries shrink before the oldest ones are left out. */
function List({ producer: { records, running }, area }: RecordsProps): ReactNode {
  const { text: em, small } = useSceneBox();
  const hasSent = records.some(({ id }) => id !== 0);
  const headings = [running ?? "", hasSent ? "Sent" : ""].filter((text) => text !== "");
  // The record that has not been sent yet has a heading of its own.
  const leadOf = ({ id }: SentPicture): number => (id === 0 ? 1.9 * em : 0);
  const top = area.y + headings.length * 1.6 * em;
  const room = area.y + area.height - top;
  const heightOf = (some: readonly SentPicture[], pitch: number): number =>
    some.reduce(
      (sum, one) => sum + leadOf(one) + pitch + (one.detail === null ? 0 : 1.5 * small),
      0,
    );
  const pitch = (heightOf(records, 2.45 * em) <= room ? 2.45 : 1.75) * em;
  const first = records.findIndex((_, at) => heightOf(records.slice(at), pitch) <= room);
  const shown = first === -1 ? [] : records.slice(first);
  const height = pitch * 0.82;
  const width = Math.max(height, ...shown.map((record) => chipWidth(record, height, small)));
  const indent = width + 0.5 * em;
  // A detail goes under its fate, unless it needs the whole width.
  const detailPlace = ({ texts, isCode }: Phrase) => {
    const style = { isCode };
    return textWidth(firstFitting(texts, area.width, small, style), small, style) <=
      area.width - indent
      ? { x: indent, y: height / 2 + 1.15 * em, width: area.width - indent }
      : { x: 0, y: height + 0.75 * small, width: area.width };
  };
  return (
    <>
      {headings.map((text, at) => (
        <Label key={at} x={area.x} y={area.y + (0.7 + 1.6 * at) * em} isStrong>
          {text}
        </Label>
      ))}
      {shown.map((record, at) => (
        <g
          key={record.id}
          className="mark-moves"
          style={placed(area.x, top + heightOf(shown.slice(0, at), pitch) + leadOf(record))}
        >
          {record.id === 0 ? (
            <Label x={0} y={-0.9 * em} isStrong>
              Next
            </Label>
          ) : null}
          <RecordCell record={record} x={0} y={0} width={width} height={height} />
          <Fitted phrase={record.fate} x={indent} y={height / 2} width={area.width - indent} />
          {record.detail === null ? null : (
            <Detail detail={record.detail} {...detailPlace(record.detail)} />
          )}
        </g>
      ))}
    </>
  );
}

/** A line of records, and the fate of the most notable one. */
function Summary({ producer: { records, running }, area }: RecordsProps): ReactNode {
  const { text: em, small } = useSceneBox();
  const line = { ...area, height: 1.5 * em, records };
  const textY = area.y + 2.25 * em;
  const sent = records.filter(({ id }) => id !== 0);
  const last = sent.at(-1);
  const lost = sent.filter(({ look }) => look === "lost");
  if (last === undefined) {
    const words =
      running === null ? (records[0]?.fate ?? phrase("quiet")) : phrase("quiet", running);
    return (
      <>
        <Chips {...line} />
        <Fitted phrase={words} x={area.x} y={textY} width={area.width} isSmall />
      </>
    );
  }
  const { end } = placeChips(line, small);
  const hasRoom =
    records.at(-1) === last && last.look !== "lost" && area.x + area.width - end >= 5 * em;
  const details = last.detail?.texts ?? [];
  const fates = hasRoom ? [] : last.fate.texts.map((text) => `${last.key}: ${text}`);
  const isAlarming = last.detail !== null && ["bad", "ok"].includes(last.detail.tone);
  const both = fates.flatMap((fate) => details.map((detail) => `${fate}, ${detail}`));
  const summary =
    lost.length > 0 && !isAlarming
      ? lossSummary(lost, sent.length)
      : isAlarming || hasRoom
        ? (last.detail ?? phrase("quiet"))
        : phrase(last.fate.tone, ...both, ...fates);
  return (
    <>
      <Chips {...line} />
      {hasRoom ? (
        <Fitted
          phrase={last.fate}
          x={end + 2}
          y={area.y + line.height / 2}
          width={area.x + area.width - end - 2}
          isSmall
        />
      ) : null}
      <Detail detail={summary} x={area.x} y={textY} width={area.width} />
    </>
  );
}

/** Names the setting of each lost record, if the records differ in it. */
function lossSummary(lost: readonly SentPicture[], sentCount: number): Phrase {
  const count = [`${lost.length} of ${sentCount} records lost`, `${lost.length} lost`];
  if (lost.some(({ acks }) => acks === null)) return phrase("bad", ...count);
  const each = lost.map(({ key, acks }) => `${key} (${acks})`).join(", ");
  const settings = [...new Set(lost.map(({ acks }) => acks))].join(", ");
  return phrase("bad", `lost: ${each}`, `lost: ${settings}`, ...count);
}

function Detail({ detail, ...place }: { detail: Phrase; x: number; y: number; width: number }) {
  return <Fitted phrase={detail} {...place} isSmall isCode={detail.isCode} />;
}

/** The arrow from the producer to a node. From a column, it bends at `bendX` to pass the list of records. */
export function ProducerArrow(props: {
  layout: ProducerLayout;
  to: Point;
  bendX: number;
}): ReactNode {
  const {
    layout,
    to: [x, y],
    bendX,
  } = props;
  const { pill, isColumn } = layout;
  const d = isColumn
    ? `M${pill.x + pill.width + 6} ${centerOf(pill)[1]}H${bendX}V${y}H${x}m-6-6l6 6l-6 6`
    : `M${x} ${pill.y + pill.height + 4}V${y}m-6-6l6 6l6-6`;
  return <path className="mark-stroke mark-reshapes mark-client" strokeWidth={2} d={d} />;
}
