import { MetricsDialog } from "../../panels/metrics/MetricsDialog.tsx";
import { HelpDialog } from "../../panels/notice/HelpDialog.tsx";
import { ScorecardDialog } from "../../panels/scorecard/ScorecardDialog.tsx";
import { ShareDialog } from "../../panels/share/ShareDialog.tsx";
import { LegendDialog } from "./LegendDialog.tsx";

/** Dialogs open on the right and leave the status line visible. The simulation keeps running. */
export const DIALOGS = {
  metrics: MetricsDialog,
  help: HelpDialog,
  legend: LegendDialog,
  scorecard: ScorecardDialog,
  share: ShareDialog,
};

export type DialogName = keyof typeof DIALOGS;
