import type { ReactNode } from "react";
import { Actionable } from "../marks/Actionable.tsx";
import { Arrow } from "../marks/Arrow.tsx";
import { ClientPill } from "../marks/ClientPill.tsx";
import { firstFitting, textWidth } from "../marks/textWidth.ts";
import { centerOf } from "../partition/layout.ts";
import type { Area } from "../partition/layout.ts";
import { Chips, Fitted, placeChips } from "../partition/parts.tsx";
import { useSceneBox } from "../sceneBox.ts";
import type { ClientPicture } from "./transactionPicture.ts";

interface ClientProps {
  readonly client: ClientPicture;
  readonly area: Area;
  /** The space between the client and the brokers. */
  readonly gap: number;
}

/** A producer or a consumer, with its setting above its status and records. */
export function Client({ client, area, gap }: ClientProps): ReactNode {
  const { text: em, small } = useSceneBox();
  const { role, name, setting, status, records, epoch, isZombie, isRejected } = client;
  const hasRole = area.width >= 24 * em;
  const pill = {
    x: area.x,
    y: Math.round(centerOf(area)[1] - 1.3 * em),
    width: Math.round((hasRole ? 8.6 : 3) * em),
    height: Math.round(2.6 * em),
  };
  const [x, y] = centerOf(pill);
  const left = pill.x + pill.width + 0.6 * em;
  const width = area.x + area.width - 0.3 * em - left;
  const line = { records, x: left, y: area.y + 1.35 * em, width, height: area.height - 1.35 * em };
  const room = left + width - placeChips(line, small).end - 0.4 * em;
  const strong = { isStrong: true };
  const words = firstFitting(status.texts, room, em, strong);
  const indent = words === "" ? 0 : textWidth(words, em, strong) + 0.4 * em;
  const arrowY = role === "Producer" ? pill.y + pill.height + 5 : pill.y - gap - 2;
  const tone = isZombie ? "bad" : "client";
  const facts = [setting.texts[0], status.texts[0], ...records.map(({ labels }) => labels[0])];
  return (
    <g className="mark-appears">
      {gap < 1.5 * em ? null : (
        <Arrow
          from={[x, arrowY]}
          to={[x, arrowY + gap - 3]}
          tone={tone}
          look={isRejected ? "broken" : "solid"}
        />
      )}
      <Actionable
        of={`client:${name}`}
        label={`${role} ${name}, ${facts.join(", ")}`}
        {...pill}
        isRound
      >
        <ClientPill
          {...pill}
          x={x}
          y={y}
          text={hasRole ? `${role} ${name}` : name}
          tone={tone}
          mark={role.toLowerCase()}
        />
      </Actionable>
      <Fitted
        phrase={setting}
        x={left}
        y={area.y + 0.6 * em}
        width={width}
        mark={epoch === null ? undefined : `epoch:${epoch}`}
      />
      <Fitted phrase={status} x={left} y={centerOf(line)[1]} width={room} isStrong />
      <Chips {...line} x={left + indent} width={width - indent} />
    </g>
  );
}
