import type { RunReport } from "@chronik/core/sim/report";
import type { PagePort } from "../../ui/pageContext.ts";
import type { Opening } from "../share/openRequest.ts";
import type { PageStore } from "../app/store.ts";
import { resultOfTask } from "../session/startWorker.ts";

/** Actions that come from cluster setup or from external clients, not from a test's fault injection. */
const CLIENT_ACTIONS = /^(?:createTopic|connect|send|close|syncWallClock|advertise|rejectClient)$/;

/** Whether a test saved this run: it has a caption, or at least one action that changes the cluster. */
const isRunOfTest = ({ run, caption, address, presentation }: Opening): boolean =>
  !address.startsWith("?live=") &&
  (presentation?.embed ?? null) === null &&
  (caption !== "" || run.actions.some(({ kind }) => !CLIENT_ACTIONS.test(kind)));

/** Parses the timestamp in a test's caption, such as "At 1.847 s: no order is lost". */
function timeIn(caption: string): number | null {
  const [, seconds] = /^At (\d+(?:\.\d+)?) s: /.exec(caption) ?? [];
  return seconds === undefined ? null : Math.round(Number(seconds) * 1_000_000);
}

interface ReportPage extends Pick<PagePort, "dispatch"> {
  readonly store: PageStore;
}

/**
 * Shows a test's run from its clients' point of view, and seeks to the relevant time. `isOpen` returns
 * whether the page still shows this run.
 */
export async function openReport(
  opening: Opening,
  { store, dispatch }: ReportPage,
  isOpen: () => boolean,
  retry: () => void,
): Promise<void> {
  if (!isOpen() || !isRunOfTest(opening)) return;
  store.change({ density: "story", report: "playing" });
  const { run, viewAtUs, caption } = opening;
  const lastActionUs = run.actions.at(-1)?.atUs ?? 0;
  const report = await resultOfTask<RunReport>({
    kind: "report",
    run,
    untilUs: Math.max(viewAtUs ?? 0, lastActionUs),
  });
  if (!isOpen()) return;
  if (typeof report === "string") {
    const problem = store.pending().problem ?? {
      title: "Could not load the test report.",
      detail: report,
      retry,
    };
    return store.change({ report: null, density: "lab", problem });
  }
  store.change(report === null ? { report, density: "lab" } : { report });
  // A test saves its run at the final time, whereas a link points to a time that the sender chose.
  const isChosen = viewAtUs !== null && viewAtUs < lastActionUs;
  if (report !== null && !isChosen) {
    dispatch({ kind: "seek", atUs: timeIn(caption) ?? report.atUs });
  }
}
