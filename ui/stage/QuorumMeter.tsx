import { useMemo } from "react";
import { useBrush } from "../shared/brush.ts";
import { freePlace } from "../shared/geometry/freePlace.ts";
import type { RingLayout } from "../shared/geometry/ringLayout.ts";
import { hatchClass, termClass } from "../shared/glyph/hues.ts";
import { useView } from "../pageContext.ts";

const SQUARE = 16;
const PITCH = 22;
/** Includes the text above and below the squares. */
const HEIGHT = 64;
const WIDTH_MIN = 132;
const ORDER = { disk: 0, memory: 1, none: 2 };

/** The newest uncommitted entry: how many disks have it, and how many a commit needs. */
export function QuorumMeter({ ring }: { ring: RingLayout }) {
  const quorum = useView((state) => state.world?.quorum ?? null);
  const term = useView((state) => state.world?.summary.term ?? 0);
  const hasLied = useView(({ world }) =>
    Object.values(world?.nodes ?? {}).some((node) => node.hasDiskLied),
  );
  const { lit, brush } = useBrush(`entry:${quorum?.index ?? 0}`);
  const leader = useView(({ world }) => world?.nodeNames.indexOf(world.summary.leader ?? "") ?? -1);
  const count = quorum?.holders.length ?? 0;
  const place = useMemo(() => {
    const from = ring.places[leader] ?? ring.center;
    const width = Math.max(WIDTH_MIN, count * PITCH + 12);
    return freePlace(
      { width, height: HEIGHT },
      ring,
      ring.places.map((to) => [from, to]),
    );
  }, [ring, leader, count]);
  if (quorum === null) return null;

  const holders = quorum.holders.toSorted((a, b) => ORDER[a.state] - ORDER[b.state]);
  const onDisk = holders.filter((holder) => holder.state === "disk").length;
  const left = (-(holders.length - 1) * PITCH - SQUARE) / 2;
  const barX = left + quorum.needed * PITCH - (PITCH - SQUARE) / 2;
  const disks = `${hasLied ? "reportedly " : ""}on ${onDisk} ${onDisk === 1 ? "disk" : "disks"}`;
  return (
    <g
      transform={`translate(${place.x} ${place.y})`}
      role="img"
      aria-label={`Entry ${quorum.index} is ${disks} and needs ${quorum.needed}`}
      {...brush}
    >
      <rect
        className="fill-stage"
        x={left - 6}
        y="-16"
        width={holders.length * PITCH + 6}
        height="32"
      />
      <text className="t-m halo middle" y="-24">
        entry {quorum.index}
      </text>
      {holders.map((holder, i) => (
        <rect
          key={holder.node}
          className={holderClass(holder.state, term)}
          x={left + i * PITCH}
          y={-SQUARE / 2}
          width={SQUARE}
          height={SQUARE}
          rx="2"
        />
      ))}
      <path className="stroke-ink w2 none" d={`M${barX}-14v28`} />
      <text className="t-s halo middle" y="24">
        {disks}, needs {quorum.needed}
      </text>
      {lit ? (
        <rect
          className="stroke-ink w2 none"
          x={left - 6}
          y="-16"
          width={holders.length * PITCH + 6}
          height="32"
          rx="5"
        />
      ) : null}
    </g>
  );
}

function holderClass(state: "disk" | "memory" | "none", term: number): string {
  if (state === "disk") return termClass(term);
  return state === "memory" ? hatchClass(term) : "stroke-line slot none";
}
