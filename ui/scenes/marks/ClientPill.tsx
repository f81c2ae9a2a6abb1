import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { useSceneBox } from "../sceneBox.ts";
import { ShapeText } from "./Label.tsx";
import { placed, toneClass } from "./paint.ts";
import type { Tone } from "./paint.ts";

interface ClientPillProps {
  /** The center. */
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  /** For example "Producer". */
  readonly text: string;
  readonly mark: string;
  readonly tone?: Tone;
}

export function ClientPill(props: ClientPillProps): ReactNode {
  const { x, y, width, height, text, mark, tone = "client" } = props;
  const { large } = useSceneBox();
  return (
    <g className={`mark-pill mark-moves ${toneClass(tone)}`} style={placed(x, y)} data-mark={mark}>
      <rect x={-width / 2} y={-height / 2} width={width} height={height} rx={height / 2} />
      <ShapeText size={Math.min(large, Math.round(height * 0.4))} isStrong>
        {text}
      </ShapeText>
    </g>
  );
}

/** A client has one name throughout the Lab. A lesson calls it by its role, as its text does. */
export function useClientName(role: string, clients: readonly string[] = ["c1"]): string {
  const isNamed = useView(({ selection }) => selection != null);
  if (clients.length > 1) return `${role}s`;
  return isNamed ? `Client ${clients[0]}` : role;
}
