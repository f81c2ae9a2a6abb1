interface Timer {
  readonly startedAtUs: number;
  readonly expiresAtUs: number;
  readonly longestUs: number;
}

/**
 * The remaining time as a fraction of a full ring. A full ring is the longest possible timeout, so arcs are
 * comparable across nodes: the shortest one times out first.
 */
export function timerFraction(timer: Timer, nowUs: number): number {
  if (timer.longestUs <= 0) return 0;
  return Math.min(1, Math.max(0, (timer.expiresAtUs - nowUs) / timer.longestUs));
}
