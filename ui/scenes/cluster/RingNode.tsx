import type { TimerView } from "@chronik/core/view";
import { useRef } from "react";
import type { ReactNode } from "react";
import { timerFraction } from "../../shared/geometry/timerArc.ts";
import { useReadout } from "../../shared/hooks/useMotion.ts";
import { useView } from "../../pageContext.ts";
import { setText } from "../../shared/setText.ts";
import { nodeSentence } from "../../stage/nodeSentence.ts";
import { Actionable } from "../marks/Actionable.tsx";
import { Cell } from "../marks/Cell.tsx";
import { conditionOf } from "../marks/condition.ts";
import { Cylinder } from "../marks/Cylinder.tsx";
import { Label } from "../marks/Label.tsx";
import { placed } from "../marks/paint.ts";
import { RaftNode } from "../marks/RaftNode.tsx";
import { firstFitting, textWidth } from "../marks/textWidth.ts";
import { useSceneBox } from "../sceneBox.ts";
import type { ClusterLayout, Seat } from "./clusterLayout.ts";
import { isVoter, tenths } from "./group.ts";
import type { Member } from "./group.ts";
import { detailLine, roleLine, termLine } from "./memberWords.ts";
import type { Line, Situation } from "./memberWords.ts";

interface RingNodeProps {
  readonly member: Member;
  readonly seat: Seat;
  readonly layout: ClusterLayout;
  readonly situation: Situation;
  readonly showsTimer: boolean;
}

/** A node with its election timer, its label and its disk. */
export function RingNode({
  member,
  seat,
  layout,
  situation,
  showsTimer,
}: RingNodeProps): ReactNode {
  const { text } = useSceneBox();
  const { name, role, term, membership } = member;
  const { radius, outline, lineHeight, lineCount, diskHeight } = layout;
  const isDrafted = useView(({ cutDraft }) => cutDraft?.includes(name) ?? false);
  const timer = showsTimer ? member.timer : null;
  const detail = detailLine(member, situation);
  const lines = [
    roleLine(member, situation),
    ...(membership === "outside" ? [] : [termLine(member, situation)]),
  ];
  const sign = { left: -1, right: 1, below: 0 }[seat.side];
  const x = sign * (outline + 0.6 * text);
  const top = sign === 0 ? outline + 0.4 * text : -(lineCount * lineHeight + diskHeight) / 2;
  const place = (at: number): LinePlace => ({
    x,
    y: top + (at + 0.5) * lineHeight,
    anchor: sign === 0 ? "middle" : sign < 0 ? "end" : "start",
    width: seat.labelWidth,
  });
  const reach = outline + 4;
  // All timers use the same wording, and all disks the same width.
  const narrowest = Math.min(...layout.seats.map(({ labelWidth }) => labelWidth));
  const diskWidth = Math.min(narrowest - 2, 2 * diskHeight + 2 * text);
  return (
    <g className="cluster-node mark-moves" style={placed(seat.x, seat.y)}>
      <Actionable
        of={`node:${name}`}
        label={nodeSentence(member)}
        x={-reach}
        y={-reach}
        width={2 * reach}
        height={2 * reach}
        isRound
      >
        {timer === null ? null : <TimerRing timer={timer} radius={outline} />}
        {isDrafted ? <circle className="cluster-wall" r={reach} /> : null}
        <RaftNode
          x={0}
          y={0}
          radius={radius}
          name={name}
          role={role}
          condition={conditionOf(member)}
          term={isVoter(member) && term > 0 ? term : undefined}
        />
      </Actionable>
      <g aria-hidden="true">
        {[...lines, ...(detail === null ? [] : [detail])].slice(0, lineCount).map((line, at) => (
          <LabelLine key={at} line={line} place={place(at)} isStrong={at === 0} />
        ))}
        {detail === null && timer !== null && lineCount > lines.length ? (
          <TimeLeft timer={timer} place={{ ...place(lines.length), width: narrowest }} />
        ) : null}
      </g>
      {diskHeight === 0 ? null : (
        <Disk
          member={member}
          x={x + ((sign - 1) * diskWidth) / 2}
          y={top + lineCount * lineHeight + 5}
          width={diskWidth}
          height={diskHeight - 6}
        />
      )}
    </g>
  );
}

interface LinePlace {
  readonly x: number;
  readonly y: number;
  readonly anchor: "start" | "middle" | "end";
  readonly width: number;
}

interface LabelLineProps {
  readonly line: Line;
  readonly place: LinePlace;
  readonly isStrong: boolean;
}

function LabelLine({ line, place: { width, ...place }, isStrong }: LabelLineProps): ReactNode {
  const { text, large } = useSceneBox();
  const size = isStrong && textWidth(line.texts[0]!, large, { isStrong }) <= width ? large : text;
  return (
    <g className={`mark-${line.tone}`}>
      <Label {...place} size={size} isStrong={isStrong} mark={line.mark}>
        {firstFitting(line.texts, width, size, { isStrong })}
      </Label>
    </g>
  );
}

function TimeLeft({ timer, place }: { timer: TimerView; place: LinePlace }): ReactNode {
  const { text } = useSceneBox();
  const { width, ...at } = place;
  const span = useRef<HTMLSpanElement>(null);
  const isRoomy = textWidth("times out in 0.0 s", text) <= width;
  useReadout((nowUs) => {
    const left = tenths(Math.max(0, timer.expiresAtUs - nowUs));
    setText(span.current, isRoomy ? `times out in ${left}` : `${left} left`);
  });
  return (
    <Label {...at} tone="quiet">
      <span ref={span} />
    </Label>
  );
}

/** Smaller steps would repaint the node on every frame. */
const RING_STEPS = 400;

/** The arc is the time left, and a full ring is the longest possible timeout. */
function TimerRing({ timer, radius }: { timer: TimerView; radius: number }): ReactNode {
  const arc = useRef<SVGCircleElement>(null);
  useReadout((nowUs) => {
    const offset = `${1 - Math.round(timerFraction(timer, nowUs) * RING_STEPS) / RING_STEPS}`;
    const style = arc.current?.style;
    if (style !== undefined && style.strokeDashoffset !== offset) style.strokeDashoffset = offset;
  });
  return (
    <g className="cluster-timer" strokeWidth={Math.max(3, radius / 10)}>
      <circle r={radius} />
      <circle ref={arc} r={radius} pathLength={1} strokeDasharray="1 1" transform="rotate(-90)" />
    </g>
  );
}

interface DiskProps {
  readonly member: Member;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

function Disk({ member: { name, records }, ...area }: DiskProps): ReactNode {
  const { small } = useSceneBox();
  const { x, y, width, height } = area;
  const lid = Math.round(height / 5);
  const side = height - lid - Math.max(8, lid);
  const middle = y + lid + (height - lid) / 2 - lid / 8;
  const left = x + textWidth("disk", small) + small;
  const shown = records.slice(-Math.max(1, Math.floor((x + width - left) / (side + 3))));
  const keys = records.filter(({ isDurable }) => isDurable).map(({ key }) => key);
  return (
    <g role="img" aria-label={`${name}’s disk: ${keys.join(", ") || "no records"}`}>
      <Cylinder {...area} lid={lid} />
      <Label x={x + small / 2} y={middle} size={small} tone="quiet">
        {records.length > 0 ? "disk" : firstFitting(["disk: empty", "disk"], width - small, small)}
      </Label>
      {shown.map(({ key, index, isDurable }, at) => (
        <Cell
          key={`${index} ${key}`}
          x={left + at * (side + 3)}
          y={middle - side / 2}
          width={side}
          height={side}
          look={isDurable ? "solid" : "unsynced"}
          hue="record"
          text={key.slice(0, 1)}
          mark={`record:${key}`}
        />
      ))}
    </g>
  );
}
