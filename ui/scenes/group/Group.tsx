import type { ReactNode } from "react";
import { Actionable } from "../marks/Actionable.tsx";
import { ClientPill } from "../marks/ClientPill.tsx";
import { Label } from "../marks/Label.tsx";
import { centerOf } from "../partition/layout.ts";
import type { Area } from "../partition/layout.ts";
import { Fitted } from "../partition/parts.tsx";
import { phrase } from "../partition/picture.ts";
import { useSceneBox } from "../sceneBox.ts";
import { isPause } from "./groupPicture.ts";
import type { GroupPicture, Span } from "./groupPicture.ts";
import { BAR_SHARE, Bars, Events, Future } from "./Lanes.tsx";
import type { Bar, PartProps } from "./Lanes.tsx";

/** The least height of the title, the members and the events together, and of a lane. */
export const HEAD_EM = 5.8;
export const LANE_EM = 1.4;

interface GroupProps extends PartProps {
  readonly group: GroupPicture;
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
  const pitch = (y + height - lanesY - 0.2 * em - air / 2) / Math.max(1, lanes.length);
  return { lanes, members, events, lanesY, pitch };
}

/** A group's members, above a lane for each partition that shows who read it when. */
export function Group({ group, area, xOf }: GroupProps): ReactNode {
  const { text: em } = useSceneBox();
  const { x, y, width, height } = area;
  const { lanes, members, events, lanesY, pitch } = layoutOf(group, area, em);
  const statusWidth = Math.min(0.45 * width, 14 * em);
  const hiddenCount = group.lanes.length - lanes.length;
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
      <Events events={group.events} area={events} xOf={xOf} />
      {hiddenCount === 0 ? null : (
        <Label x={x + 0.5 * em} y={centerOf(events)[1]} tone="quiet">
          {lanes.length} of {group.lanes.length}
        </Label>
      )}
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

export function GroupFuture({ group, area, xOf }: GroupProps): ReactNode {
  const { lanes, lanesY, pitch } = layoutOf(group, area, useSceneBox().text);
  return (
    <Future
      xOf={xOf}
      area={{ ...area, y: lanesY, height: (lanes.length - 1 + BAR_SHARE) * pitch }}
    />
  );
}

function Members({ group, area }: Omit<GroupProps, "xOf">): ReactNode {
  const { text: em } = useSceneBox();
  const members = group.members.slice(0, Math.floor(area.width / (3.4 * em)));
  const pitch = area.width / Math.max(3, members.length);
  const hasRole = pitch >= 18 * em;
  return members.map(({ client, note, isCrashed }, at) => {
    const pill = { ...area, x: area.x + at * pitch, width: (hasRole ? 8.6 : 3) * em };
    const [x, y] = centerOf(pill);
    const indent = pill.width + 0.4 * em;
    const name = `Consumer ${client}`.trim();
    const label = `${name}, ${note.texts[0]}`;
    const mark = (
      <ClientPill
        {...pill}
        x={x}
        y={y}
        text={hasRole ? name : client}
        tone={isCrashed ? "bad" : "client"}
        mark="consumer"
      />
    );
    return (
      <g key={`${client} ${at}`} className="mark-appears">
        {isCrashed ? (
          <g role="img" aria-label={label}>
            {mark}
          </g>
        ) : (
          <Actionable of={`client:${client}`} label={label} {...pill} isRound>
            {mark}
          </Actionable>
        )}
        <Fitted phrase={note} x={pill.x + indent} y={y} width={pitch - indent - 0.3 * em} isSmall />
      </g>
    );
  });
}

function Lane({ name, spans, area, xOf }: PartProps & GroupPicture["lanes"][number]): ReactNode {
  const { text: em } = useSceneBox();
  const bars = spans.map((span): Bar => ({
    ...span,
    look: isPause(span) ? "waiting" : "flowing",
    labels: labelsOf(span),
  }));
  return (
    <g role="img" aria-label={`${name}: ${bars.map(({ labels }) => labels[0]).join(", ")}`}>
      <Fitted
        phrase={phrase("ink", name, `…${name.slice(name.lastIndexOf("-"))}`)}
        x={area.x + 0.5 * em}
        y={centerOf(area)[1]}
        width={xOf(0) - 0.6 * em}
      />
      <Bars bars={bars} area={area} xOf={xOf} />
    </g>
  );
}

function labelsOf({ reader, isLeaderless, fromUs, toUs }: Span): readonly string[] {
  const seconds = `${((toUs - fromUs) / 1e6).toFixed(1)} s`;
  if (isLeaderless)
    return [`no live leader for ${seconds}`, "no live leader", "no leader", seconds];
  return reader === null
    ? [`paused for ${seconds}`, `paused ${seconds}`, seconds]
    : [`${reader} reads`, reader];
}
