import { useEffect, useEffectEvent, useState } from "react";
import type { ComponentType } from "react";
import { useStore } from "zustand";
import { useMedia } from "../../shared/hooks/useMotion.ts";
import { TopBar } from "../../controls/bar/TopBar.tsx";
import { attemptAnnouncement } from "./stage/messages.ts";
import { Stage } from "./stage/Stage.tsx";
import type { StageView } from "./stage/Stage.tsx";
import { TaskList } from "./TaskList.tsx";
import { WorkColumn } from "./WorkColumn.tsx";
import { deskSubject } from "./workshop.ts";
import type { Desk, WorkshopPort } from "./workshop.ts";
import { useWorkshop, WorkshopProvider } from "./workshopContext.ts";
import { keyOf, modifierOf } from "../../shared/keys.ts";
import "./workshop.css";

/** The screen for editing the core's functions: the work column, the stage and the list of tasks. */
export function workshopScreen(port: WorkshopPort): ComponentType {
  return function WorkshopScreen() {
    const desk = useStore(port.store, (state) => state.desk);
    return (
      <WorkshopProvider value={port}>
        {desk === null ? null : <DeskView key={desk.address} desk={desk} />}
        <TopBar onShare={() => port.dispatch({ kind: "share" })} />
      </WorkshopProvider>
    );
  };
}

function DeskView({ desk }: { desk: Desk }) {
  const { dispatch } = useWorkshop();
  const [view, setView] = useState<StageView>("result");
  // Both widths match workshop.css.
  const isStacked = useMedia("(max-width: 999px)");
  const hasRoomForList = useMedia("(min-width: 1280px)");
  const subject = deskSubject(desk);
  const run = (): void => {
    setView("result");
    dispatch({ kind: "run", subject });
  };
  useShortcuts(run, () => dispatch({ kind: "stop" }));
  const isStaged = "stages" in desk.task;
  const showsList = hasRoomForList && !isStaged && Object.keys(desk.attempts).length === 0;
  return (
    <main className={isStaged ? "workshop-desk is-staged" : "workshop-desk"}>
      <WorkColumn desk={desk} isStacked={isStacked} view={view} onRun={run} onView={setView} />
      <Stage desk={desk} view={view} isStacked={isStacked} onView={setView} />
      {showsList ? <TaskList open={desk.task} label="Exercises and bugs" /> : null}
      <div className="hidden-text" role="status" aria-label="Verdict">
        {attemptAnnouncement(desk.attempts[subject], subject)}
      </div>
    </main>
  );
}

function useShortcuts(run: () => void, stop: () => void): void {
  const onKey = useEffectEvent((event: KeyboardEvent): void => {
    if (keyOf(event) === "Enter" && modifierOf(event) === "Ctrl") {
      // Otherwise the key could also press a focused "Run this code" button.
      event.preventDefault();
      if (!event.repeat) run();
    }
    // Escape first closes whatever is open, such as a menu or the list of completions.
    const isUsed = event.defaultPrevented || document.querySelector(":popover-open") !== null;
    if (keyOf(event) === "Escape" && !isUsed) stop();
  });
  useEffect(() => {
    const listen = (event: KeyboardEvent): void => onKey(event);
    document.addEventListener("keydown", listen);
    return () => document.removeEventListener("keydown", listen);
  }, []);
}
