import type { ReactNode } from "react";
import { Label } from "../marks/Label.tsx";
import { Replica } from "../marks/Replica.tsx";
import { useSceneBox } from "../sceneBox.ts";
import type { CounterpartPicture } from "./counterpartPicture.ts";
import { centerOf } from "./layout.ts";
import type { Area } from "./layout.ts";
import { FittedLine, RecordCell } from "./parts.tsx";

interface CounterpartProps {
  readonly counterpart: CounterpartPicture;
  readonly area: Area;
}

const TEXT_MAX_EM = 19;

/** A second partition in a band of its own: the replicas, the latest record and its fate. */
export function Counterpart({ counterpart, area }: CounterpartProps): ReactNode {
  const { title, replicas, record, status } = counterpart;
  const { text: em } = useSceneBox();
  const [, y] = centerOf(area);
  const size = 0.64 * area.height;
  const pitch = 1.2 * size;
  const left = area.x + 0.6 * em;
  const x = left + replicas.length * pitch + 0.3 * em;
  const width = Math.min(TEXT_MAX_EM * em, area.x + area.width - x - size - 0.6 * em);
  return (
    <g>
      <rect className="partition-band" {...area} rx={12} />
      {replicas.map(({ name, condition }, at) => (
        <Replica
          key={name}
          x={left + at * pitch + size / 2}
          y={y}
          size={size}
          name={name}
          isLeader={false}
          condition={condition}
        />
      ))}
      {record === null ? null : (
        <RecordCell record={record} x={x + width} y={y - size / 2} width={size} height={size} />
      )}
      <Label x={x} y={y} width={width}>
        <FittedLine phrase={title} isStrong />
        <FittedLine phrase={status} />
      </Label>
    </g>
  );
}
