import type { NodeView } from "@chronik/core/view";
import { termClass } from "../shared/glyph/hues.ts";
import { useView } from "../pageContext.ts";

const GAP_MAX = 9;

/** A candidate's votes: a filled dot is granted, a dash is rejected, and a hollow dot is pending. */
export function VoteDots({ node, radius }: { node: NodeView; radius: number }) {
  const voters = useView((state) => state.world?.nodeNames.length ?? 0);
  const votes = Object.values(node.votes).toSorted();
  const label = termClass(node.term);
  const y = radius * 0.5;
  const gap = Math.min(GAP_MAX, (1.6 * radius) / voters);
  const dot = gap / 3;
  return Array.from({ length: voters }, (_, i) => {
    const x = (i - (voters - 1) / 2) * gap;
    if (votes[i] === "granted")
      return <circle key={i} className={`on-${label}`} cx={x} cy={y} r={dot} />;
    if (votes[i] === "refused") {
      return (
        <path key={i} className={`stroke-on-${label} w15 none`} d={`M${x - dot} ${y}h${2 * dot}`} />
      );
    }
    return (
      <circle key={i} className={`stroke-on-${label} thin none`} cx={x} cy={y} r={dot - 0.5} />
    );
  });
}
