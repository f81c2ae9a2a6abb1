import type { ReactNode } from "react";
import { TopBar } from "../../controls/bar/TopBar.tsx";
import { TimePanel } from "../../controls/time/TimePanel.tsx";
import { useView } from "../../pageContext.ts";
import { Actions } from "./Actions.tsx";
import { Announcer } from "./Announcer.tsx";
import { Cluster } from "./Cluster.tsx";
import { Subject } from "./Subject.tsx";
import { WhyActions } from "./why/WhyActions.tsx";

/** The Lab: a headline, the ring and actions, beside the board or a selection. lab.css arranges them. */
export function Lab(): ReactNode {
  const isWhy = useView(({ selection }) => selection?.kind === "why");
  const isSelected = useView(({ selection }) => selection !== null);
  return (
    <>
      <TopBar />
      <main className={isSelected ? "lab-body has-selection" : "lab-body"}>
        <Cluster hasRing />
        <div className="lab-controls">{isWhy ? <WhyActions /> : <Actions />}</div>
        <Subject />
      </main>
      <TimePanel />
      <Announcer />
    </>
  );
}
