import type { PageState } from "../page.ts";

/** Whether time advances by itself, in the present or in the past. */
export const isPlaying = ({ playback: { mode } }: PageState): boolean =>
  mode === "live" || mode === "replaying";
