import { useRef } from "react";
import { spanProgress } from "../geometry/flightProgress.ts";
import { useReadout } from "../hooks/useMotion.ts";

interface FsyncBarProps {
  readonly startedAtUs: number;
  readonly endsAtUs: number;
  readonly state: "writing" | "durable" | "none";
  readonly height: number;
}

/** A progress bar for a write: hatched until the write is durable, then solid. */
export function FsyncBar({ startedAtUs, endsAtUs, state, height }: FsyncBarProps) {
  const fill = useRef<HTMLElement>(null);
  useReadout((nowUs) => {
    if (fill.current === null || state !== "writing") return;
    fill.current.style.width = `${spanProgress(startedAtUs, endsAtUs, nowUs) * 100}%`;
  });
  const stateClass = state === "durable" ? "durable" : state === "none" ? "empty" : "";
  return (
    <span className={`fsync-bar ${stateClass}`} style={{ height }} aria-hidden="true">
      <i key={state} ref={fill} />
    </span>
  );
}
