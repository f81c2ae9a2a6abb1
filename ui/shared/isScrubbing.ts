import type { PageState } from "../page.ts";

/**
 * Whether the user is scrubbing. Each frame is visible only briefly, so long lists are drawn in less detail
 * until the pointer stops.
 */
export const isScrubbing = ({ playback }: PageState): boolean => playback.mode === "scrubbing";
