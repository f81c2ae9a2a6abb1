import { TopBar } from "../../controls/bar/TopBar.tsx";
import type { ScreenProps } from "../screenProps.ts";
import { AllEvents } from "./why/AllEvents.tsx";
import { LogPanel } from "../../log/LogPanel.tsx";
import { SidePanel } from "./SidePanel.tsx";
import { Announcer } from "../../rail/Announcer.tsx";
import { Events } from "../../controls/time/Events.tsx";
import { NodeActions } from "../../rail/NodeActions.tsx";
import { Try } from "../../rail/Try.tsx";
import { NodePanel } from "./NodePanel.tsx";
import { LabStage } from "./LabStage.tsx";
import { Tabs } from "./Tabs.tsx";
import { TimePanel } from "../../controls/time/TimePanel.tsx";

/** The Lab on a phone: one panel at a time. */
export function PhoneLab({ dialog, onDialog, tab, onTab, choice, side }: ScreenProps) {
  return (
    <>
      <TopBar compact dialog={dialog} onDialog={onDialog} />
      <main className="middle-column">
        <LabStage />
        <Tabs names={["Log", "Ready", "Partitions", "Events"]} selected={tab} onSelect={onTab} />
        <div className="panel" role="tabpanel" tabIndex={0} aria-label={`${tab} panel`}>
          {tab === "Log" ? <LogPanel withLeader={false} /> : null}
          {tab === "Ready" ? (
            <>
              <NodePanel choice={choice} />
              <NodeActions />
            </>
          ) : null}
          {tab === "Partitions" ? <SidePanel choice={side} /> : null}
          {tab === "Events" ? (
            <>
              <AllEvents />
              <Events />
            </>
          ) : null}
        </div>
      </main>
      <Try />
      <TimePanel />
      <Announcer />
    </>
  );
}
