import { HelpDialog } from "../../panels/notice/HelpDialog.tsx";
import { ShareDialog } from "../../panels/share/ShareDialog.tsx";
import { GlossaryDialog } from "./GlossaryDialog.tsx";

/** Dialogs open on the right and leave the headline visible. The simulation keeps running. */
export const DIALOGS = {
  help: HelpDialog,
  glossary: GlossaryDialog,
  // The menu of the invariants shows it.
  scorecard: null,
  share: ShareDialog,
};
