import { Lanes } from "./Lanes.tsx";
import { RunBand } from "./RunBand.tsx";
import { useView } from "../../pageContext.ts";
import { Transport } from "./Transport.tsx";

/** The playback controls, the space-time diagram and the time bar. */
export function TimePanel({ withLanes }: { withLanes: boolean }) {
  // The trace hash is the last thing to arrive after an action.
  const isBusy = useView(
    ({ playback, scenario }) => playback.mode === "paused" && scenario.traceHash === undefined,
  );
  return (
    <section className="time" aria-label="Time" aria-busy={isBusy}>
      <Transport />
      <div className="axes">
        {withLanes ? <Lanes /> : null}
        <RunBand />
      </div>
    </section>
  );
}
