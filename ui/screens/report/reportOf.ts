import type { RunReport } from "@chronik/core/view";
import type { PageState } from "../../page.ts";

/** Null while the run is still being replayed. */
export const reportOf = ({ report }: PageState): RunReport | null =>
  report === "playing" ? null : report;
