/** `npm run bench -- elections`: the election experiment beside the Raft paper, under both timer rules. */
import { electionTrial, FIGURE_16 } from "../../../src/lessons/experiments/electionTimeouts.ts";
import { runTrial } from "../../../src/lessons/experiments/trial.ts";
import { statisticOf } from "../../../ui/screens/experiment/statistics.ts";
import { readOptions, refuse } from "../../../scripts/options.mjs";
import { showProgress } from "../../showProgress.ts";

const USAGE = `Usage: npm run bench -- elections [--trials N]
Crashes the leader of five nodes, and prints the simulated time without a leader. The results are the same on every machine.
  --trials N  runs per cell (default: 1000); as in the paper, 150–150 ms gets a tenth as many
`;

/** The value of `keepElectionTimer` in each column. */
const RULES = { "Paper's rule": true, "etcd's rule": false };

export function measureFigure16(args: readonly string[]): Promise<void> {
  const { values } = readOptions(USAGE, {
    args: [...args],
    options: { trials: { type: "string", default: "1000" } },
  });
  const trials = Number(values.trials);
  if (!Number.isInteger(trials) || trials < 1) {
    refuse(`--trials must be a positive integer; received "${values.trials}".`, USAGE);
  }
  const rows = FIGURE_16.map(([minMs, maxMs, { statistic, value, isLowerBound }]) => {
    const cells = Object.entries(RULES).map(([name, keepsTimer]) => {
      showProgress(`${minMs}–${maxMs} ms: ${name}`);
      const trial = (seed: number) => electionTrial(seed, minMs, maxMs, keepsTimer);
      const dots = Array.from(
        { length: Math.ceil(trials / (minMs === maxMs ? 10 : 1)) },
        (_, at) => ({
          seed: at + 1,
          value: runTrial(trial(at + 1)).values[0] ?? null,
        }),
      );
      return statisticOf(dots, statistic)?.toFixed(0) ?? `> ${trial(1).limitMs}`;
    });
    return [
      `${minMs}–${maxMs}`,
      statistic,
      `${isLowerBound === true ? "> " : ""}${value}`,
      ...cells,
    ];
  });
  showProgress("");
  for (const row of [["Timeout (ms)", "Statistic", "Paper", ...Object.keys(RULES)], ...rows]) {
    console.log(row.map((cell) => cell.padStart(15)).join(""));
  }
  return Promise.resolve();
}
