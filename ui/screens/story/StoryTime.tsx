import { Icon } from "../../shared/glyph/Icon.tsx";
import { usePage, useView } from "../../pageContext.ts";
import { Clock } from "../../controls/time/Clock.tsx";
import { playDisabledReason, playIntent } from "../../controls/time/playButton.ts";
import { LessonRun } from "./LessonRun.tsx";
import { StoryRun } from "./StoryRun.tsx";
import { speedText } from "../../shared/geometry/speedSteps.ts";
import type { PageState } from "../../page.ts";

/** Story mode's time controls: play, the clock and the time bar. */
export function StoryTime() {
  const { dispatch } = usePage();
  const mode = useView((state) => state.playback.mode);
  const disabledReason = useView(playDisabledReason);
  const speed = useView(speedWords);
  const hasLesson = useView(({ lesson }) => lesson !== null);
  const runs = disabledReason === null && (mode === "live" || mode === "replaying");
  return (
    <section className="time" aria-label="Time">
      <div className="story-clock">
        <button
          type="button"
          className="button icon-only"
          aria-label={runs ? "Pause" : "Play"}
          aria-keyshortcuts="Space"
          disabled={disabledReason !== null}
          title={disabledReason ?? `${runs ? "Pause" : "Play"}  Space`}
          onClick={() => dispatch(playIntent(mode))}
        >
          <Icon name={runs ? "pause" : "play"} />
        </button>
        <div className="clock">
          <Clock />
        </div>
        <span className="hint">
          {disabledReason === null ? speed : "ended: invariant violated"}
        </span>
      </div>
      {hasLesson ? <LessonRun /> : <StoryRun />}
    </section>
  );
}

/** Describes the playback state: "slow motion, 1/5 speed". */
function speedWords({ playback, lesson }: Pick<PageState, "playback" | "lesson">): string {
  const { mode, speed } = playback;
  if (mode === "scrubbing") return "scrubbing";
  if (mode === "paused") return lesson?.phase === "predict" ? "make a prediction" : "paused";
  if (speed === 1) return "real time";
  return speed < 1 ? `slow motion, ${speedText(speed)}\u{a0}speed` : `${speedText(speed)} speed`;
}
