import type { PageState } from "../page.ts";

/** Whether playback is running, in the present or in the past. */
export const isPlaying = ({ playback: { mode } }: PageState): boolean =>
  mode === "live" || mode === "replaying";
