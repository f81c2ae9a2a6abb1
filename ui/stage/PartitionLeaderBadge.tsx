import type { RingLayout } from "../shared/geometry/ringLayout.ts";
import { SmallReplica } from "../shared/glyph/SmallReplica.tsx";
import { useView } from "../pageContext.ts";
import { selectPartition } from "../shared/selectPartition.ts";

/** Marks the node that leads the selected partition. */
export function PartitionLeaderBadge({
  ring,
  names,
}: {
  ring: RingLayout;
  names: readonly string[];
}) {
  const leader = useView((state) => selectPartition(state)?.leader ?? "");
  const isDown = useView((state) => selectPartition(state)?.leaderAlive === false);
  const place = ring.places[names.indexOf(leader)];
  if (place === undefined) return null;
  const away = ring.outlineRadius * 0.72;
  const size = ring.crowded ? 7 : 10;
  return (
    <g className="partition-badge" transform={`translate(${place.x + away} ${place.y + away})`}>
      <circle className="fill-stage stroke-hair thin" r={size * 1.35} />
      <SmallReplica x={0} y={size * 0.35} size={size} look="leader" isDown={isDown} />
    </g>
  );
}
