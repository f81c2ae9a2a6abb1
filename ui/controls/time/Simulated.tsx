import { useRef } from "react";
import type { ReactNode } from "react";
import type { RunScale } from "../../shared/geometry/runScale.ts";
import { useReadout } from "../../shared/hooks/useMotion.ts";
import { usePage, useView } from "../../pageContext.ts";

interface SimulatedProps {
  readonly scale: RunScale;
  readonly children: ReactNode;
}

/** Clips a track to the part of the run that has been simulated. */
export function Simulated({ scale, children }: SimulatedProps) {
  const { store } = usePage();
  const clip = useRef<SVGSVGElement>(null);
  // A live run grows in every frame, so its end is a readout instead of a reason to render.
  useView(({ playback }) => (playback.mode === "live" ? null : playback.endUs));
  useReadout(() => {
    const width = String(Math.ceil(scale.x(store.getState().playback.endUs)));
    if (clip.current?.getAttribute("width") !== width) clip.current?.setAttribute("width", width);
  });
  return (
    <svg ref={clip} className="run-simulated">
      {children}
    </svg>
  );
}
