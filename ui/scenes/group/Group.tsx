import { useRef } from "react";
import type { ReactNode } from "react";
import { useMotion } from "../../shared/hooks/useMotion.ts";
import { Actionable } from "../marks/Actionable.tsx";
import { Cell } from "../marks/Cell.tsx";
import { ClientPill } from "../marks/ClientPill.tsx";
import { toneClass } from "../marks/paint.ts";
import { firstFitting, textWidth } from "../marks/textWidth.ts";
import { centerOf } from "../partition/layout.ts";
import type { Area } from "../partition/layout.ts";
import { Fitted } from "../partition/parts.tsx";
import { phrase } from "../partition/picture.ts";
import { useSceneBox } from "../sceneBox.ts";
import type { GroupPicture, Span } from "./groupPicture.ts";

/** The least height of the title, the members and the events together, and of a lane. */
export const HEAD_EM = 5.8;
export const LANE_EM = 1.4;
const BAR_SHARE = 0.86;

interface PartProps {
  readonly group: GroupPicture;
  readonly area: Area;
  /** Times outside the axis are at its start or its end. */
  readonly xOf: (atUs: number) => number;
}

interface Layout {
  readonly lanes: GroupPicture["lanes"];
  readonly members: Area;
  readonly events: Area;
  readonly lanesY: number;
  readonly pitch: number;
}

function layoutOf(group: GroupPicture, { x, y, width, height }: Area, em: number): Layout {
  const lanes = group.lanes.slice(0, Math.max(1, Math.floor((height / em - HEAD_EM) / LANE_EM)));
  const air = Math.max(
    0,
    Math.min(0.6 * em, (height - (HEAD_EM + lanes.length * LANE_EM) * em) / 14),
  );
  const members = { x, y: y + 1.6 * em + air, width, height: 2 * em + air };
  const bandY = members.y + members.height + 0.3 * em + air;
  const events = { x, y: bandY, width, height: 1.7 * em + air };
  const lanesY = bandY + events.height;
  const pitch = (y + height - lanesY - 0.2 * em - air / 2) / lanes.length;
  return { lanes, members, events, lanesY, pitch };
}

/** A group's members, above a lane for each partition that shows who read it when. */
export function Group({ group, area, xOf }: PartProps): ReactNode {
  const { text: em } = useSceneBox();
  const { x, y, width, height } = area;
  const { lanes, members, events, lanesY, pitch } = layoutOf(group, area, em);
  const statusWidth = Math.min(0.45 * width, 14 * em);
  return (
    <g role="group" aria-label={`Group ${group.name}`}>
      <Fitted phrase={group.title} x={x} y={y + 0.7 * em} width={width - statusWidth} isStrong />
      <Fitted
        phrase={group.status}
        x={x + width}
        y={y + 0.7 * em}
        width={statusWidth}
        anchor="end"
      />
      <Members group={group} area={members} />
      <rect
        className="partition-band"
        x={x}
        y={events.y}
        width={width}
        height={y + height - events.y}
        rx={10}
      />
      <Events group={group} area={events} xOf={xOf} />
      {lanes.map((lane, at) => (
        <Lane
          key={lane.name}
          {...lane}
          area={{ x, y: lanesY + at * pitch, width, height: BAR_SHARE * pitch }}
          xOf={xOf}
        />
      ))}
    </g>
  );
}

/**
 * Covers a group's bars after the current time. The browser scales an HTML element without repainting the
 * drawing, which it would do for a growing bar.
 */
export function Future({ group, area, xOf }: PartProps): ReactNode {
  const { lanes, lanesY, pitch } = layoutOf(group, area, useSceneBox().text);
  const cover = useRef<HTMLDivElement>(null);
  const left = xOf(0);
  const width = xOf(Infinity) - left;
  useMotion((nowUs) => {
    const share = 1 - (xOf(nowUs) - left) / width;
    cover.current?.style.setProperty("transform", `scaleX(${share.toFixed(4)})`);
  });
  const rows = { top: lanesY - 2, height: (lanes.length - 1 + BAR_SHARE) * pitch + 4 };
  return <div ref={cover} className="group-future" style={{ left, width, ...rows }} />;
}

function Members({ group, area }: Omit<PartProps, "xOf">): ReactNode {
  const { text: em } = useSceneBox();
  const members = group.members.slice(0, Math.floor(area.width / (3.4 * em)));
  const pitch = area.width / Math.max(3, members.length);
  const hasRole = pitch >= 18 * em;
  return members.map(({ name, note }, at) => {
    const pill = { ...area, x: area.x + at * pitch, width: (hasRole ? 8.6 : 3) * em };
    const [x, y] = centerOf(pill);
    const indent = pill.width + 0.4 * em;
    return (
      <g key={name} className="mark-appears">
        <Actionable
          of={`client:${name}`}
          label={`Consumer ${name}, ${note.texts[0]}`}
          {...pill}
          isRound
        >
          <ClientPill
            {...pill}
            x={x}
            y={y}
            text={hasRole ? `Consumer ${name}` : name}
            mark="consumer"
          />
        </Actionable>
        <Fitted phrase={note} x={pill.x + indent} y={y} width={pitch - indent} isSmall />
      </g>
    );
  });
}

/** A label goes right of its tick, or left of it if the next tick is too close. */
function Events({ group: { events }, area, xOf }: PartProps): ReactNode {
  const { small } = useSceneBox();
  const drawn: ReactNode[] = [];
  let freeX = area.x;
  for (const [at, { atUs, words }] of events.entries()) {
    const x = xOf(atUs);
    const next = events[at + 1];
    const needed = textWidth(words.texts[0]!, small) + 10;
    const isRight = x + needed <= (next === undefined ? area.width : xOf(next.atUs));
    drawn.push(
      <g key={at} className={toneClass(words.tone)}>
        <path
          className="mark-stroke"
          strokeWidth={2}
          d={`M${x} ${area.y + 5}v${area.height - 7}`}
        />
        <Fitted
          phrase={words}
          x={isRight ? x + 5 : x - 5}
          y={centerOf(area)[1]}
          width={isRight ? needed : x - freeX - 10}
          anchor={isRight ? "start" : "end"}
          isSmall
        />
      </g>,
    );
    freeX = isRight ? x + needed : x;
  }
  return drawn;
}

function Lane({
  name,
  spans,
  area,
  xOf,
}: Omit<PartProps, "group"> & GroupPicture["lanes"][number]): ReactNode {
  const { text: em, small } = useSceneBox();
  return (
    <g
      className="group-lane"
      role="img"
      aria-label={`${name}: ${spans.map((span) => labelsOf(span)[0]).join(", ")}`}
    >
      <Fitted
        phrase={phrase("ink", name, `…${name.slice(name.lastIndexOf("-"))}`)}
        x={area.x + 0.5 * em}
        y={centerOf(area)[1]}
        width={xOf(0) - 0.6 * em}
      />
      {spans.map((span, at) => {
        const x = xOf(span.fromUs);
        const width = Math.max(2, xOf(span.toUs) - x - 2);
        const size = width < 4 * em ? small : em;
        const text = firstFitting(labelsOf(span), width - 4, size, { isStrong: true });
        const margin = Math.min(0.5 * em, (width - textWidth(text, size, { isStrong: true })) / 2);
        return (
          <Cell
            key={at}
            {...area}
            x={x}
            width={at < spans.length - 1 ? width : Math.max(2, xOf(Infinity) - x - 2)}
            look={span.reader === null ? "lost" : "solid"}
            hue="record"
            text={text}
            textStart={margin}
            textSize={size}
          />
        );
      })}
    </g>
  );
}

function labelsOf({ reader, fromUs, toUs }: Span): readonly string[] {
  const seconds = `${((toUs - fromUs) / 1e6).toFixed(1)} s`;
  return reader === null
    ? [`paused for ${seconds}`, `paused ${seconds}`, seconds]
    : [`${reader} reads`, reader];
}
