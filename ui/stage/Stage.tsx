import { useMemo } from "react";
import type { ReactNode } from "react";
import { ringLayout } from "../shared/geometry/ringLayout.ts";
import { Flights } from "./Flights.tsx";
import { useReducedMotion } from "../shared/hooks/useMotion.ts";
import { useView } from "../pageContext.ts";
import { useSize } from "../shared/hooks/useSize.ts";
import { ClientChips } from "./ClientChips.tsx";
import { HeldBack } from "./HeldBack.tsx";
import { QuorumMeter } from "./QuorumMeter.tsx";
import { LinkHits } from "./LinkHits.tsx";
import { Links } from "./Links.tsx";
import { hasNetworkFault, NetworkFaults } from "./NetworkFaults.tsx";
import { NodeGlyph } from "./NodeGlyph.tsx";
import { NodeLabel } from "./NodeLabel.tsx";
import { PartitionLeaderBadge } from "./PartitionLeaderBadge.tsx";
import { Sentence } from "./Sentence.tsx";
import { StageLegend } from "./StageLegend.tsx";

const NO_NODES: readonly string[] = [];

/** The status line and the cluster diagram. */
export function Stage({ children }: { children?: ReactNode }) {
  const names = useView((state) => state.world?.nodeNames ?? NO_NODES);
  const isFaulty = useView(hasNetworkFault);
  const [canvas, size] = useSize<HTMLDivElement>({ width: 704, height: 312 });
  const reduced = useReducedMotion();
  const ring = useMemo(
    () => ringLayout(size.width, size.height, names.length),
    [size.width, size.height, names.length],
  );
  return (
    <section className="stage" aria-label="Cluster">
      <Sentence />
      {children}
      <div className="canvas" ref={canvas} role="group" aria-label="Nodes and messages">
        {names.length === 0 ? null : (
          <>
            <svg width={size.width} height={size.height}>
              <Links ring={ring} names={names} />
              {isFaulty ? <NetworkFaults ring={ring} names={names} /> : null}
              <ClientChips ring={ring} names={names} />
              {names.map((name, i) => (
                <NodeGlyph key={name} name={name} place={ring.places[i]} ring={ring} />
              ))}
              <PartitionLeaderBadge ring={ring} names={names} />
              <LinkHits ring={ring} names={names} />
              <HeldBack ring={ring} names={names} />
              <QuorumMeter ring={ring} />
            </svg>
            <Flights ring={ring} names={names} isAnimated={!reduced} />
            <div className="labels">
              <div>
                {names.map((name, i) => (
                  <NodeLabel key={name} name={name} place={ring.places[i]} ring={ring} />
                ))}
              </div>
            </div>
          </>
        )}
      </div>
      <StageLegend />
    </section>
  );
}
