import type { Destination } from "../../ui/route.ts";
import type { LessonIntent } from "../../ui/screens/lesson/lesson.ts";
import type { ScriptState } from "../../ui/script.ts";

/** A lesson or a run's notes, as `ScriptPlayer` sees them: places, and two ways to reach one. */
export interface Slides<Place = unknown> {
  /** Null if there is nothing to lead through. */
  readonly current: Slide<Place> | null;
  /** Whether the worker tells the script's actions from the user's, even from those taken before the talk. */
  readonly marksActions: boolean;
  /** Shows a place of the script immediately, whichever run is on screen. */
  show(place: Place): void;
  /** Plays the run from the current slide to the next place. */
  play(place: Place): void;
  /** Takes an intent other than Forward, Back and the return to the script. */
  handle(intent: LessonIntent): void;
}

/** The slide that is shown, or that playback or the user has left. */
export interface Slide<Place = unknown> extends Pick<ScriptState, "tags" | "position"> {
  /** Identifies its detour. */
  readonly id: string;
  /** Null before the first slide. */
  readonly place: Place | null;
  readonly next: (Exit<Place> & { readonly label: string }) | null;
  readonly previous: Exit<Place> | null;
}

/** A place of this script, or another script. */
export type Exit<Place> = { readonly place: Place } | { readonly to: Destination };
