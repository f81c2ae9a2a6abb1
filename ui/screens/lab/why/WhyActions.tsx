import type { ExplanationStep } from "@chronik/core/view";
import { useEffect, useState } from "react";
import type { ReactNode } from "react";
import { usePage, useView } from "../../../pageContext.ts";
import type { PagePort } from "../../../pageContext.ts";
import { Icon } from "../../../shared/glyph/Icon.tsx";

/** A replay starts this long before its first step, and plays this much of each end of a long wait. In real time. */
const LEAD_US = 1_500_000;

export function WhyActions(): ReactNode {
  const page = usePage();
  const steps = useView((state) => state.explanation?.steps);
  const [replayed, setReplayed] = useState<typeof steps>();
  const isReplaying = steps !== undefined && replayed === steps;
  useEffect(
    () => (isReplaying ? replay(page, steps, () => setReplayed(undefined)) : undefined),
    [page, steps, isReplaying],
  );
  return (
    <div className="lab-actions">
      <div className="main-action">
        <button
          type="button"
          className="action"
          disabled={steps === undefined || steps.length === 0}
          onClick={() => (isReplaying ? page.dispatch({ kind: "pause" }) : setReplayed(steps))}
        >
          <Icon name={isReplaying ? "pause" : "play"} />
          {isReplaying ? "Stop the replay" : "Replay these steps"}
        </button>
      </div>
      <button
        type="button"
        className="action"
        onClick={() => page.dispatch({ kind: "share", what: "link" })}
      >
        <Icon name="share" /> Copy link
      </button>
    </div>
  );
}

/** Plays the run up to the last step, or until the user pauses. Returns a function that stops watching it. */
function replay(
  { store, dispatch }: PagePort,
  steps: readonly ExplanationStep[],
  onEnd: () => void,
): () => void {
  const times = steps.map(({ atUs }) => atUs);
  const leadUs = (): number => LEAD_US * store.getState().playback.speed;
  const shownUs = (): number => store.getState().world?.nowUs ?? 0;
  /** A seek takes a few frames, in which the page still shows the old time. */
  let hasArrived: (() => boolean) | null = null;
  const playUpTo = (stepUs: number): void => {
    const [fromUs, atUs] = [shownUs(), Math.max(0, Math.round(stepUs - leadUs()))];
    hasArrived = atUs < fromUs ? () => shownUs() < fromUs : () => shownUs() >= atUs;
    dispatch({ kind: "seek", atUs });
    dispatch({ kind: "play" });
  };
  playUpTo(times[0] ?? 0);
  const stop = store.subscribe(({ playback: { mode } }) => {
    if (hasArrived?.()) hasArrived = null;
    const isPaused = mode === "paused" || mode === "scrubbing";
    if (hasArrived !== null && !isPaused) return;
    const nowUs = shownUs();
    const lastUs = times.findLast((atUs) => atUs <= nowUs) ?? nowUs;
    const nextUs = times.find((atUs) => atUs > nowUs);
    if (isPaused || nextUs === undefined) {
      stop();
      onEnd();
      if (!isPaused) dispatch({ kind: "seek", atUs: lastUs });
    } else if (nowUs - lastUs > leadUs() && nextUs - nowUs > 4 * leadUs()) playUpTo(nextUs);
  });
  return stop;
}
