import { Pennant } from "../../scenes/marks/Pennant.tsx";

export type ReplicaLook = "leader" | "inIsr" | "outOfIsr";

interface SmallReplicaProps {
  /** The center of the square. */
  readonly x: number;
  readonly y: number;
  readonly size: number;
  readonly look: ReplicaLook;
  readonly isDown?: boolean;
}

/** The scenes' replica mark at the size of a text line, where its pennant has to be relatively larger. */
export function SmallReplica({ x, y, size, look, isDown = false }: SmallReplicaProps) {
  const half = size / 2;
  return (
    <>
      <rect
        className={isDown ? "fill-stage stroke-bad thin" : CLASSES[look]}
        x={x - half}
        y={y - half}
        width={size}
        height={size}
        rx="1.5"
      />
      {look === "leader" ? <Pennant x={x - size / 4} y={y - half} height={size * 0.85} /> : null}
      {isDown ? (
        <path
          className="stroke-bad thin none"
          d={`M${x - half} ${y - half}l${size} ${size}m0-${size}-${size} ${size}`}
        />
      ) : null}
    </>
  );
}

const CLASSES: Readonly<Record<ReplicaLook, string>> = {
  leader: "fill-ink stroke-ink thin",
  inIsr: "fill-stage stroke-ink w125",
  outOfIsr: "none stroke-line thin dash-tiny",
};
