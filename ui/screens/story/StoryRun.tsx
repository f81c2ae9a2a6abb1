import { useView } from "../../pageContext.ts";
import { RunBand } from "../../controls/time/RunBand.tsx";
import type { RunStyle } from "../../controls/time/RunMarks.tsx";
import { plainMarks } from "./runMarks.ts";

const PLAIN: RunStyle = {
  endsS: [5, 10, 15, 20, 30, 60, 120, 300, 600, 1200, 1800],
  // The average character width at 13 px.
  letterWidth: 6.4,
  marksOf: plainMarks,
};

/** A test's clients care about partition leaders, so marks for the metadata leader are hidden. */
const TEST_STYLE: RunStyle = {
  ...PLAIN,
  marksOf: (marks) => plainMarks(marks).filter(({ kind }) => kind !== "election"),
};

/** The time bar with simplified labels. */
export function StoryRun() {
  const isTestRun = useView((state) => state.report !== null);
  return <RunBand style={isTestRun ? TEST_STYLE : PLAIN} />;
}
