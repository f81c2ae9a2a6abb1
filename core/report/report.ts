import type { Run } from "../run/run.ts";
import { mergeSteps } from "./facts/faults.ts";
import { playRecorded } from "./facts/recordedRun.ts";
import type { RecordedRun } from "./facts/recordedRun.ts";
import {
  redelivery,
  skipAfterStart,
  skipAtStart,
  unconfirmedCommit,
  unfetchedRecords,
} from "./findings/consumers.ts";
import { createFinding } from "./findings/finding.ts";
import type { Finding } from "./findings/finding.ts";
import { longestGap } from "./findings/gap.ts";
import type { Gap } from "./findings/gap.ts";
import { gapFinding } from "./findings/gapText.ts";
import { lostRecords } from "./findings/lostRecords.ts";
import { abandonedSend, missingOutput } from "./findings/missingRecords.ts";
import { mostWritten, quietFinding } from "./findings/quiet.ts";
import { lastingRejection, misspelledTopic, unknownTopic } from "./findings/rejections.ts";
import { duplicateWrite, reordering } from "./findings/retries.ts";
import { longTransaction, recentTransaction } from "./findings/transactions.ts";
import { groupRows, rejectionRows, topicRows, transactionRows } from "./rows.ts";
import type { RunReport } from "./runReport.ts";
import { createStrip } from "./strip.ts";
import { lastTestSpan } from "./testSpan.ts";

/**
 * Replays a run up to `untilUs`, and summarizes it from the clients' point of view. The report covers the time
 * since `sinceUs` or, by default, the last test that used the cluster.
 */
export function reportOf(run: Run, untilUs: number, sinceUs?: number): RunReport {
  const wanted =
    sinceUs === undefined ? lastTestSpan(run, untilUs) : { fromUs: sinceUs, toUs: untilUs };
  const recorded = playRecorded(run, wanted);
  if (recorded.skipped.size > 0) {
    // A request that was never sent must not select the span.
    const actions = run.actions.filter((action) => !recorded.skipped.has(action));
    return reportOf({ ...run, actions }, untilUs, sinceUs);
  }
  const gap = longestGap(recorded);
  const [main = quietFinding(recorded), ...others] = collectFindings(recorded, gap);
  const { about: chosen, fault, span, ...finding } = main;
  const about = chosen ?? mostWritten(recorded.writes);
  return {
    ...finding,
    start: fault === null ? null : { atUs: fault.atUs, text: fault.name },
    client: about?.client ?? null,
    strip: about === null ? null : createStrip(recorded, about, about === gap ? gap : null, span),
    span: { fromUs: recorded.startUs, toUs: recorded.endUs },
    otherFindings: others.map(({ kind, headline, reason }) => ({ kind, headline, reason })),
    topics: topicRows(recorded),
    groups: groupRows(recorded),
    ...(recorded.openTransactions.length > 0 && { openTransactions: transactionRows(recorded) }),
    rejections: rejectionRows(recorded),
    faults: mergeSteps(recorded.steps).map(({ atUs, text }) => ({ atUs, text })),
  };
}

/**
 * The findings, most probable cause first. Missing records fail almost any test, whereas a correct service
 * tolerates redelivery and a pause.
 */
function collectFindings(run: RecordedRun, gap: Gap | null): readonly Finding[] {
  const stall = gap === null ? null : gapFinding(run, gap);
  return [
    violationFinding(run),
    lostRecords(run),
    longTransaction(run),
    abandonedSend(run),
    skipAfterStart(run),
    missingOutput(run),
    reordering(run),
    duplicateWrite(run),
    unknownTopic(run),
    gap?.isOpen ? stall : null,
    redelivery(run),
    unconfirmedCommit(run),
    misspelledTopic(run),
    lastingRejection(run),
    recentTransaction(run),
    skipAtStart(run),
    unfetchedRecords(run),
    gap?.isOpen ? null : stall,
  ].filter((finding) => finding !== null);
}

function violationFinding(run: RecordedRun): Finding | null {
  if (run.violation === null) return null;
  const { rule, text, atUs } = run.violation;
  const headline = "The cluster violated an invariant.";
  return createFinding(run, { kind: "invariantViolated", headline, reason: `${rule}: ${text}` }, [
    { atUs, text: "The invariant is violated." },
  ]);
}
