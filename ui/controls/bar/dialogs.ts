import { HelpDialog } from "../../panels/notice/HelpDialog.tsx";
import { ScorecardDialog } from "../../panels/scorecard/ScorecardDialog.tsx";
import { ShareDialog } from "../../panels/share/ShareDialog.tsx";
import { lazyWithFallback } from "../../shared/lazy.ts";
import { GlossaryDialog } from "./GlossaryDialog.tsx";

/** Dialogs open on the right and leave the headline visible. The simulation keeps running. */
export const DIALOGS = {
  metrics: lazyWithFallback(
    async () => (await import("../../panels/metrics/MetricsDialog.tsx")).MetricsDialog,
  ),
  help: HelpDialog,
  glossary: GlossaryDialog,
  scorecard: ScorecardDialog,
  share: ShareDialog,
};
