import type { ReactNode } from "react";
import type { PageState } from "../../page.ts";
import { useView } from "../../pageContext.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";

/** Opens the guide to the current screen in another tab, so that the run is kept. */
export function GuideLink(): ReactNode {
  return (
    <a className="button bare" href={`manual/${useView(guideOf)}.html`} target="_blank">
      <Icon name="help" /> Guide
    </a>
  );
}

function guideOf(state: PageState): string {
  if (state.nodeRun) return "own-raft";
  if (state.workshop) return "workshop";
  if (state.showsLessons) return "teaching";
  if (state.report) return "test-cluster";
  if (state.realBrokers) return "broker";
  return state.density === "lab" ? "lab" : "election";
}
