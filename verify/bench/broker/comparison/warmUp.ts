/** The number of rounds without a new best rate, after which a system counts as warm. */
const STEADY_ROUNDS = 5;
/** A smaller gain over the best rate is noise. */
const GAIN_MIN = 1.03;

export interface WarmUp {
  readonly seconds: number;
  /** False if the rate was still rising at the time limit. */
  readonly isSteady: boolean;
}

/** Repeats `round`, which resolves to a rate for each workload, until their geometric mean stops rising. */
export async function warmUp(
  round: () => Promise<readonly number[]>,
  secondsMax: number,
  nowMs: () => number = () => performance.now(),
): Promise<WarmUp> {
  const startedMs = nowMs();
  const seconds = (): number => (nowMs() - startedMs) / 1_000;
  let best = 0;
  let steadyRounds = 0;
  while (steadyRounds < STEADY_ROUNDS && seconds() < secondsMax) {
    const rates = await round();
    const mean = rates.reduce((product, rate) => product * rate, 1) ** (1 / rates.length);
    steadyRounds++;
    if (mean < best * GAIN_MIN) continue;
    best = mean;
    steadyRounds = 0;
  }
  return { seconds: seconds(), isSteady: steadyRounds === STEADY_ROUNDS };
}
