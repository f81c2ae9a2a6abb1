/** The directives that chapters are written in. */
import { DELIVER, emptyLogs } from "@chronik/core/sim/paperScripts";

export {
  DELIVER,
  deliverTo,
  DROP,
  dropFor,
  elect,
  FIGURE_7_STEPS,
  restart,
  send,
  timeOut,
} from "@chronik/core/sim/paperScripts";

type Steps = readonly (string | readonly string[])[];

/** Back replays the run, at a cost that grows with its simulated time, so links and disks are ten times faster than by default. */
const HARDWARE =
  "latencyMinUs=2500us latencyMaxUs=6ms syncMinUs=800us syncMaxUs=2400us clientLatencyMinUs=500us clientLatencyMaxUs=1500us";

/** Leaves enough time after each step for its writes and messages. */
export const inTurn = (...steps: Steps): string =>
  steps
    .flat()
    .map((step) => `${step}\nrun 20ms`)
    .join("\n");

/** Starts a run in Manual mode, in which the first `voterCount` nodes form the group. */
export const withVoters = (voterCount: number, nodeCount: number, ...steps: Steps): string =>
  `${emptyLogs(nodeCount, voterCount, `${HARDWARE} initialVoters=${voterCount}`)}\n${inTurn("setManual orders-0 on", ...steps)}`;

export const byHand = (nodeCount: number, ...steps: Steps): string =>
  withVoters(nodeCount, nodeCount, ...steps);

export const UNTIL_QUIET = `${DELIVER} untilQuiet=true\nrun 100ms`;

export const heartbeat = (node: number): string => `heartbeat n${node} raftGroup=orders-0`;
