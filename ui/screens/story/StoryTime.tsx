import { useView } from "../../pageContext.ts";
import { Clock } from "../../controls/time/Clock.tsx";
import { playDisabledReason } from "../../controls/time/playButton.ts";
import { BranchMarks } from "../../controls/time/RunMarks.tsx";
import { RunTrack } from "../../controls/time/RunTrack.tsx";
import { PlayButton } from "../../controls/time/Transport.tsx";
import { LessonRun } from "./LessonRun.tsx";
import { speedText } from "../../controls/time/speedSteps.ts";
import type { PageState } from "../../page.ts";

const MIN_SPAN_US = 4_000_000;

/** The time controls of a lesson or a report: play, the clock and the time bar. */
export function StoryTime() {
  const disabledReason = useView(playDisabledReason);
  const speed = useView(speedWords);
  const hasLesson = useView(({ lesson }) => lesson !== null);
  return (
    <section className="time" aria-label="Time">
      <div className="story-clock">
        <PlayButton />
        <div className="clock">
          <Clock />
        </div>
        <span className="hint">
          {disabledReason === null ? speed : "ended: invariant violated"}
        </span>
      </div>
      {hasLesson ? (
        <LessonRun />
      ) : (
        <RunTrack minSpanUs={MIN_SPAN_US}>{(scale) => <BranchMarks scale={scale} />}</RunTrack>
      )}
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
