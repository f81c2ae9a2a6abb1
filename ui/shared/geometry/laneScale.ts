import { ticks, tickStep } from "d3-array";

/** The space-time diagram's time axis, relative to a fixed origin. */
export interface LaneScale {
  readonly originUs: number;
  readonly windowUs: number;
  readonly pixelsPerUs: number;
  x(atUs: number): number;
}

/** The playhead's position during playback, as a fraction of the width. */
export const PLAYHEAD_FRACTION = 0.7;

const WINDOW_WALL_S = 10;
const WINDOW_MIN_US = 10_000;
const WINDOW_MAX_US = 10_000_000;
/** The default window must not reach further back than the view's history. */
const PAST_MAX_US = 2_000_000;

/** Lower speeds get shorter windows, so that a message crosses the window in about ten real seconds. */
export function laneWindowUs(speed: number): number {
  const wanted = speed * WINDOW_WALL_S * 1_000_000;
  return Math.min(PAST_MAX_US / PLAYHEAD_FRACTION, Math.max(WINDOW_MIN_US, wanted));
}

/** About five wheel notches double or halve the window. */
export function zoomedWindowUs(windowUs: number, wheelPixels: number): number {
  const wanted = windowUs * 2 ** (wheelPixels / 500);
  return Math.round(Math.min(WINDOW_MAX_US, Math.max(WINDOW_MIN_US, wanted)));
}

/**
 * The time at the left edge. During playback, the axis scrolls once the playhead reaches its resting
 * position; otherwise it scrolls only to keep the playhead visible.
 */
export function laneLeftUs(
  leftUs: number | null,
  nowUs: number,
  windowUs: number,
  isRunning: boolean,
): number {
  const followingUs = nowUs - PLAYHEAD_FRACTION * windowUs;
  if (leftUs === null) return followingUs;
  const fraction = (nowUs - leftUs) / windowUs;
  const [first, last] = isRunning ? [0, PLAYHEAD_FRACTION] : EDGES;
  return fraction < first || fraction > last ? followingUs : leftUs;
}

const EDGES = [0.02, 0.98] as const;

/** The origin moves in steps of several windows, so that dependent layers are rarely redrawn. */
export function laneOriginUs(nowUs: number, windowUs: number): number {
  const step = windowUs * 4;
  return Math.floor(nowUs / step) * step;
}

export function laneScale(originUs: number, windowUs: number, width: number): LaneScale {
  const pixelsPerUs = width / windowUs;
  return { originUs, windowUs, pixelsPerUs, x: (atUs) => (atUs - originUs) * pixelsPerUs };
}

/** The time span that can become visible before the origin moves again. */
export function laneReachUs(scale: LaneScale): { readonly fromUs: number; readonly toUs: number } {
  const { originUs, windowUs } = scale;
  return { fromUs: Math.max(0, originUs - windowUs), toUs: originUs + windowUs * 5 };
}

export interface LaneTick {
  readonly atUs: number;
  readonly label: string;
}

/** Ticks for the time span that can become visible before the origin moves again. */
export function laneTicks(scale: LaneScale, width: number): readonly LaneTick[] {
  const { fromUs, toUs } = laneReachUs(scale);
  const count = 6 * Math.max(3, Math.min(8, Math.floor(width / 130)));
  const [from, to] = [fromUs / 1e6, toUs / 1e6];
  const decimals = Math.max(0, -Math.floor(Math.log10(tickStep(from, to, count))));
  return ticks(from, to, count).map((seconds) => ({
    atUs: Math.round(seconds * 1e6),
    label: seconds.toFixed(decimals),
  }));
}

/** The index of the time slice that contains `atUs`. Each slice is an eighth of a window. */
export function pieceAt(atUs: number, { windowUs }: LaneScale): number {
  return Math.floor(atUs / (windowUs / 8));
}
