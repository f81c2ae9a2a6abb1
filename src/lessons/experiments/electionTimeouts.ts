import type { Reference } from "../../../ui/screens/experiment/experiment.ts";
import { spread } from "./experiment.ts";
import type { Experiment, Row } from "./experiment.ts";
import type { Trial } from "./trial.ts";

/** The paper measured on gigabit Ethernet. It gives no fsync time, so ours is fitted to its results. */
const HARDWARE = "latencyMinUs=100us latencyMaxUs=200us syncMinUs=2ms syncMaxUs=4ms";

const [PAPER, ETCD] = [0, 1];

/** The ranges for which section 9.3 of the Raft paper states a result. */
export const FIGURE_16: readonly (readonly [minMs: number, maxMs: number, Reference])[] = [
  [150, 150, { statistic: "median", value: 10_000, isLowerBound: true }],
  [150, 155, { statistic: "median", value: 287 }],
  [150, 200, { statistic: "worst", value: 513 }],
  [12, 24, { statistic: "mean", value: 35 }],
];

export function electionTrial(
  seed: number,
  minMs: number,
  maxMs: number,
  keepElectionTimer: boolean,
): Trial {
  // Ticks are a third of the work, and a wide range does not need a resolution of 1 ms.
  const tickMs = minMs >= 50 && maxMs - minMs >= 50 ? 5 : 1;
  const heartbeatTicks = Math.floor(minMs / 2 / tickMs);
  const heartbeatUs = heartbeatTicks * tickMs * 1_000;
  // A slow clock keeps the shortest timeout from expiring during n1's first writes.
  // Without their responses, n1 sends n4 and n5 only heartbeats.
  const script = `
    cluster seed=${seed} nodeCount=5 preVote=false checkQuorum=false contractChecker=false tickUs=${tickMs}ms electionTicks=${minMs / tickMs} maxElectionTicks=${maxMs / tickMs + 1} heartbeatTicks=${heartbeatTicks} keepElectionTimer=${keepElectionTimer} ${HARDWARE} brokerSessionTimeoutUs=60s brokerHeartbeatIntervalUs=20s
    setLink n4 n1 isCut=true
    setLink n5 n1 isCut=true
    skewClock n1 percent=50
    timeOut n1
    run 10ms
    skewClock n1 percent=100
    run ${40_000 + heartbeatUs + spread(seed, heartbeatUs)}us
    kill n1`;
  // Short timeouts would fit a thousand failed elections into ten seconds.
  return { script, measure: "election", limitMs: Math.min(10_000, 100 * minMs) };
}

const row = (minMs: number, maxMs: number, rule: number): Pick<Row, "label" | "trial"> => ({
  label: `${minMs}–${maxMs} ms`,
  trial: (seed) => electionTrial(seed, minMs, maxMs, rule === PAPER),
});

export const electionTimeouts: Experiment = {
  sliders: [
    { label: "Minimum timeout", stops: [12, 25, 50, 100, 150, 300], initial: 150, unit: " ms" },
    { label: "Randomness", stops: [0, 5, 12, 25, 50, 150, 300], initial: 150, unit: " ms" },
    { label: "Timer rule", stops: [PAPER, ETCD], names: ["paper", "etcd"], initial: PAPER },
  ],
  axis: { title: "Time without a leader", kind: "time", min: 10, max: 10_000, never: "no leader" },
  rows: (minMs, randomMs, rule) => [
    { ...row(minMs, minMs + randomMs, rule), runs: 200, tone: "ok" },
    ...FIGURE_16.map(([fromMs, toMs, reference]): Row => {
      // Runs with many split votes take long to simulate.
      return { ...row(fromMs, toMs, rule), runs: toMs - fromMs > 5 ? 100 : 50, reference };
    }),
  ],
};
