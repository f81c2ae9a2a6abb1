import type { ReactNode } from "react";
import { TopBar } from "../../controls/bar/TopBar.tsx";
import { useView } from "../../pageContext.ts";
import { NodeRunView } from "./NodeRunView.tsx";

/** The screen for a node run file. */
export function NodeRunScreen(): ReactNode {
  const replay = useView(({ route }) => (route.screen === "nodeRun" ? route.replay : null));
  return (
    <>
      <main>{replay === null ? null : <NodeRunView replay={replay} isScreen />}</main>
      <TopBar />
    </>
  );
}
