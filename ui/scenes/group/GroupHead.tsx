import { isEqual } from "@chronik/core/base";
import { memo } from "react";
import type { ReactNode } from "react";
import { Actionable } from "../marks/Actionable.tsx";
import { ClientPill } from "../marks/ClientPill.tsx";
import { Drawing } from "../marks/Drawing.tsx";
import { Label } from "../marks/Label.tsx";
import { centerOf, MARGIN } from "../partition/layout.ts";
import type { Area } from "../partition/layout.ts";
import { Fitted, FittedLine } from "../partition/parts.tsx";
import { SceneBoxContext, useSceneBox } from "../sceneBox.ts";
import type { HeadLayout } from "./groupLayout.ts";
import type { GroupPicture, Total } from "./groupPicture.ts";
import type { MemberPicture } from "./memberPicture.ts";
import { PollCells } from "./PollCells.tsx";

interface GroupHeadProps extends Pick<GroupPicture, "title" | "status" | "totals" | "members"> {
  readonly layout: HeadLayout;
}

const TOTAL_EM = 8;

/** A group's name, what its application has suffered, and its members. */
export const GroupHead = memo(function GroupHead(props: GroupHeadProps): ReactNode {
  const { title, status, totals, members, layout } = props;
  const { membersY, columnCount, rowCount, rowHeight, height } = layout;
  const box = useSceneBox();
  const { text: em } = box;
  const width = box.width - 2 * MARGIN;
  const isBeside = layout.totals === "beside";
  const totalsX = isBeside ? width - totals.length * TOTAL_EM * em : MARGIN;
  const statusWidth = Math.min(0.45 * width, 14 * em);
  const pitch = width / columnCount;
  const places = columnCount * rowCount;
  const shown = members.length > places ? members.slice(0, places - 1) : members;
  const cellOf = (at: number): Area => ({
    x: MARGIN + (at % columnCount) * pitch,
    y: membersY + Math.floor(at / columnCount) * rowHeight,
    width: pitch,
    height: rowHeight - 0.35 * em,
  });
  return (
    <SceneBoxContext value={{ ...box, height }}>
      <Drawing label="The group’s totals and members">
        <Fitted
          phrase={title}
          x={MARGIN}
          y={0.75 * em}
          width={isBeside ? totalsX - em : width - statusWidth}
          isStrong
        />
        {isBeside ? (
          <Fitted phrase={status} x={MARGIN} y={2 * em} width={totalsX - em} isSmall />
        ) : (
          <Fitted phrase={status} x={width} y={0.75 * em} width={statusWidth} anchor="end" />
        )}
        {layout.totals === "none"
          ? null
          : totals.map((total, at) => {
              const step = (width - totalsX) / totals.length;
              const y = isBeside ? 0.1 * em : 1.6 * em;
              return (
                <TotalText key={at} total={total} x={totalsX + at * step} y={y} width={step} />
              );
            })}
        {shown.map((member, at) => (
          <Member key={`${member.client} ${at}`} member={member} area={cellOf(at)} />
        ))}
        {shown === members ? null : (
          <Label x={cellOf(shown.length).x} y={centerOf(cellOf(shown.length))[1]} tone="quiet">
            {`+${members.length - shown.length}`}
          </Label>
        )}
      </Drawing>
    </SceneBoxContext>
  );
}, isEqual);

interface TotalProps extends Omit<Area, "height"> {
  readonly total: Total;
}

const TotalText = memo(function TotalText({ total, x, y, width }: TotalProps): ReactNode {
  const { small, large } = useSceneBox();
  const { name, value } = total;
  return (
    <g role="img" aria-label={`${name.texts[0]}: ${value.texts[0]}`}>
      <Label x={x} y={y} edge="top" width={width - 4}>
        <FittedLine phrase={name} size={small} />
        <FittedLine phrase={value} size={large} isStrong />
      </Label>
    </g>
  );
}, isEqual);

interface MemberProps {
  readonly member: MemberPicture;
  readonly area: Area;
}

const Member = memo(function Member({ member, area }: MemberProps): ReactNode {
  const { client, note, isCrashed, isWorker, poll } = member;
  const { text: em } = useSceneBox();
  const hasRole = area.width >= (isWorker ? 30 : 18) * em;
  const pill = { ...area, width: (hasRole ? 8.6 : 3) * em };
  const [x, y] = centerOf(pill);
  const indent = pill.width + 0.4 * em;
  const rest = { ...area, x: area.x + indent, width: area.width - indent - 0.6 * em };
  const name = `Consumer ${client}`.trim();
  const label = [name, note.texts[0], ...(poll?.deadline?.words.texts.slice(0, 1) ?? [])].join(
    ", ",
  );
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
    <g className="mark-appears">
      {isCrashed ? (
        <g role="img" aria-label={label}>
          {mark}
        </g>
      ) : (
        <Actionable of={`client:${client}`} label={label} {...pill} isRound>
          {mark}
        </Actionable>
      )}
      {isWorker ? (
        <PollCells note={note} poll={poll} area={rest} />
      ) : (
        <Fitted phrase={note} x={rest.x} y={y} width={rest.width} isSmall />
      )}
    </g>
  );
}, isEqual);
