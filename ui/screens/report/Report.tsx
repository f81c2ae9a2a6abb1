import type { RunReport } from "@chronik/core/view";
import { useIsPhone } from "../../shared/layout.ts";
import { useView } from "../../pageContext.ts";
import { Ring } from "../../scenes/cluster/Ring.tsx";
import { TopBar } from "../../controls/bar/TopBar.tsx";
import { StoryTime } from "../story/StoryTime.tsx";
import { ReportDetails } from "./ReportDetails.tsx";
import { reportOf } from "./reportOf.ts";
import { ReportStrip } from "./ReportStrip.tsx";
import { ReportActions, ReportExplanation } from "./ReportWords.tsx";

/** The report screen for a test's run: what its clients experienced, next to the cluster. */
export function Report() {
  const isPhone = useIsPhone();
  const report = useView(reportOf);
  const strip = report?.strip ?? null;
  const evidence = report === null ? null : <Evidence report={report} />;
  if (isPhone) {
    return (
      <>
        <ReportExplanation />
        <main className="scene-column">
          <Ring replicasOf={strip?.partition} />
        </main>
        <StoryTime />
        <div className="phone-report">
          <ReportActions />
          {evidence}
        </div>
        <TopBar />
      </>
    );
  }
  return (
    <>
      <div className="words">
        <ReportExplanation />
        <ReportActions />
      </div>
      <main className="scene-column with-evidence">
        <Ring replicasOf={strip?.partition} />
        <div className="report-evidence" role="group" aria-label="Evidence" tabIndex={0}>
          {evidence}
        </div>
      </main>
      <StoryTime />
      <TopBar />
    </>
  );
}

/** The findings that the timeline of acknowledgments illustrates. */
const ABOUT_WRITES: ReadonlySet<RunReport["kind"]> = new Set<RunReport["kind"]>([
  "acknowledgedRecordsLost",
  "recordsWrittenTwice",
  "writesStalled",
]);

/** The timeline and the tables, starting with the one that supports the headline. */
function Evidence({ report }: { report: RunReport }) {
  const strip = report.strip === null ? null : <ReportStrip strip={report.strip} />;
  const isStripFirst = ABOUT_WRITES.has(report.kind);
  return (
    <>
      {isStripFirst ? strip : null}
      <ReportDetails report={report} />
      {isStripFirst ? null : strip}
    </>
  );
}
