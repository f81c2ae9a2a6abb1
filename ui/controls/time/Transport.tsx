import { Icon } from "../../shared/glyph/Icon.tsx";
import { usePage, useView } from "../../pageContext.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import { Clock } from "./Clock.tsx";
import { playDisabledReason, playIntent } from "./playButton.ts";
import { TimeStatus } from "./TimeStatus.tsx";
import { SPEEDS, speedAtStep, speedStep, speedText } from "../../shared/geometry/speedSteps.ts";
import type { StepUnit } from "../../page.ts";

/** Play, step and speed controls. */
export function Transport() {
  const { dispatch } = usePage();
  const mode = useView((state) => state.playback.mode);
  const seekingToUs = useView((state) => state.playback.seeking?.toUs ?? null);
  const inPast = useView((state) => state.playback.inPast);
  const unit = STEP_NAMES[useView((state) => state.playback.stepBy)];
  const disabledReason = useView(playDisabledReason);
  const runs = disabledReason === null && (mode === "live" || mode === "replaying");
  return (
    <div className="transport">
      <div className="clock">
        <Clock />
        <span className="small quiet">
          {seekingToUs !== null
            ? `to ${formatSeconds(seekingToUs)}`
            : disabledReason === null
              ? MODES[mode]
              : "ended: violation"}
        </span>
      </div>
      <div className="keys">
        <button
          type="button"
          className="button icon-only"
          aria-label={`Previous ${unit}`}
          title={`Previous ${unit}  ,`}
          onClick={() => dispatch({ kind: "previousEvent" })}
        >
          <Icon name="previous" />
        </button>
        <button
          type="button"
          className="button primary play"
          aria-label={runs ? "Pause" : "Play"}
          title={disabledReason ?? undefined}
          onClick={() => dispatch(playIntent(mode))}
        >
          <Icon name={runs ? "pause" : "play"} />
          <span className="word">{runs ? "Pause" : "Play"}</span>
        </button>
        <button
          type="button"
          className="button icon-only"
          aria-label={`Next ${unit}`}
          title={`Next ${unit}  .`}
          onClick={() => dispatch({ kind: "nextEvent" })}
        >
          <Icon name="next" />
        </button>
        <button
          type="button"
          className={`button bare live ${inPast ? "" : "on"}`}
          aria-pressed={mode === "live"}
          title="Go to the end of the run  L"
          onClick={() => dispatch({ kind: "goLive" })}
        >
          <Icon name="live" /> Live
        </button>
      </div>
      <SpeedSlider />
      <StepUnits />
      <TimeStatus />
    </div>
  );
}

const MODES = {
  live: "live",
  paused: "paused",
  scrubbing: "scrubbing",
  replaying: "replaying",
};

/** Ranges from 1/1000 of real time to 10×. Each step roughly doubles the speed. */
function SpeedSlider() {
  const { dispatch } = usePage();
  const speed = useView((state) => state.playback.speed);
  const step = speedStep(speed);
  const share = (step / (SPEEDS.length - 1)) * 100;
  return (
    <label className="speed">
      <span className="quiet">Speed</span>
      <input
        type="range"
        aria-label="Speed"
        aria-valuetext={`${speedText(speed)} of real time`}
        min="0"
        max={SPEEDS.length - 1}
        step="1"
        value={step}
        style={{ "--share": `${share}%` } as React.CSSProperties}
        onChange={(e) => dispatch({ kind: "setSpeed", speed: speedAtStep(Number(e.target.value)) })}
      />
      <span className="value">{speedText(speed)}</span>
    </label>
  );
}

/** The display names of the step units. */
const STEP_NAMES: Readonly<Record<StepUnit, string>> = {
  event: "event",
  ready: "Ready",
  tick: "tick",
};
const UNITS = ["event", "ready", "tick"] as const;

/** Selects the step unit: an event, or a Ready or clock tick on the selected node. */
function StepUnits() {
  const { dispatch } = usePage();
  const stepBy = useView((state) => state.playback.stepBy);
  return (
    <div className="step-units">
      <span className="quiet">Step by</span>
      <fieldset className="segmented slim" aria-label="Step by">
        {UNITS.map((unit) => (
          <label key={unit}>
            <input
              className="hidden-text"
              type="radio"
              name="step-by"
              checked={stepBy === unit}
              onChange={() => dispatch({ kind: "setStepBy", unit })}
            />
            {STEP_NAMES[unit]}
          </label>
        ))}
      </fieldset>
    </div>
  );
}
