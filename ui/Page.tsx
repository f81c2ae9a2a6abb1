import { Suspense, useCallback, useState } from "react";
import { DIALOGS } from "./controls/bar/dialogs.ts";
import type { DialogName } from "./controls/bar/dialogs.ts";
import { useScreen } from "./screens/screens.ts";
import type { ScreenName } from "./screens/screens.ts";
import { useBrushing } from "./shared/brush.ts";
import type { LayoutEffect } from "./controls/command/command.ts";
import { Interaction } from "./controls/gesture/Interaction.tsx";
import { Definitions } from "./shared/glyph/Definitions.tsx";
import { lazyWithFallback } from "./shared/lazy.ts";
import { useLayout } from "./shared/layout.ts";
import type { Layout } from "./shared/layout.ts";
import { EditedCode } from "./panels/notice/EditedCode.tsx";
import { Problem } from "./panels/notice/Problem.tsx";
import { Toast } from "./panels/notice/Toast.tsx";
import { usePage, useView } from "./pageContext.ts";
import type { PlacedPanel, TabName } from "./panels/panels.ts";
import { useSidePanelChoice } from "./screens/lab/sidePanelChoice.ts";
import { useNodePanelChoice } from "./screens/lab/nodePanelChoice.ts";
import { Caption } from "./panels/share/Caption.tsx";
import { useFileDrop } from "./panels/share/fileDrop.ts";
import "./styles/index.css";

/** The screen shown when the page is embedded in an iframe. */
const EmbedBody = lazyWithFallback(
  async () => (await import("./screens/embed/EmbedBody.tsx")).EmbedBody,
);

const isBareUrl = location.search === "" && location.hash === "";

/** The root component. It handles layout only; each child subscribes to the state it shows. */
export function Page() {
  const { name: screen, Screen } = useScreen();
  const layout = useLayout();
  // An embedded lesson is a Story screen.
  const embed = useView((state) => (state.lesson === null ? state.embed : null));
  const hasProblem = useView((state) => state.problem !== null);
  const isEdited = useView(
    (state) => state.editedCode !== null && state.workshop === null && !state.showsLessons,
  );
  const hasToast = useView((state) => state.toast !== null);
  // A report includes the caption in its own text, and the Workshop shows no run.
  const hasCaption =
    useView(({ caption }) => caption !== "") && screen !== "report" && screen !== "workshop";
  const [dialog, setDialog] = useState<DialogName | null>(null);
  // A newcomer, who opens the bare URL, should find the Send form without searching.
  const [tab, setTab] = useState<TabName>(isBareUrl ? "Partitions" : "Ready");
  const [railOpen, setRailOpen] = useState(false);
  const choice = useNodePanelChoice();
  const side = useSidePanelChoice();
  const toggleDialog = (name: DialogName): void =>
    setDialog((open) => (open === name ? null : name));
  const closeDialog = useCallback(() => setDialog(null), []);
  const compared = useView((state) => state.comparison?.name ?? null);
  const [comparedBefore, setComparedBefore] = useState(compared);
  // A comparison opens in the side panel, so that panel's tab comes to the front.
  if (compared !== comparedBefore) {
    setComparedBefore(compared);
    if (compared !== null) setTab("Partitions");
  }
  const { dispatch, store } = usePage();
  const onLayout = (effect: LayoutEffect): void => {
    switch (effect) {
      case "toggleHelp":
        return toggleDialog("help");
      case "metrics":
      case "scorecard":
      case "share":
        return toggleDialog(effect);
      case "close":
        closeDialog();
        setRailOpen(false);
        dispatch({ kind: "brush", id: null });
        if (document.activeElement instanceof HTMLElement) document.activeElement.blur();
    }
  };
  const onShow = ({ title, tab: itsTab }: PlacedPanel): void => {
    const { density: before } = store.getState();
    // Story mode has no panels.
    dispatch({ kind: "setDensity", density: "lab" });
    setTab(itsTab);
    if (itsTab === "Partitions") side.show(title);
    else if (itsTab === "Events") setRailOpen(true);
    else {
      // Choosing the panel that is already shown toggles back to Ready.
      const isShown = before === "lab" && choice.shown === title;
      choice.show(isShown ? "Ready" : title);
    }
  };
  useBrushing();
  useFileDrop();
  const Dialog = dialog === null ? null : DIALOGS[dialog];
  return (
    <div className={`app ${embed === null ? gridClass(screen, layout) : "embed"}`}>
      <Definitions />
      <Interaction onLayout={onLayout} onShow={onShow} />
      {isEdited ? <EditedCode /> : hasProblem ? <Problem /> : null}
      {hasCaption ? <Caption /> : null}
      <Suspense>
        {embed !== null ? (
          <EmbedBody panels={embed} choice={choice} side={side} />
        ) : Screen === undefined ? null : (
          <Screen
            layout={layout}
            dialog={dialog}
            onDialog={toggleDialog}
            tab={tab}
            onTab={setTab}
            choice={choice}
            side={side}
            railOpen={railOpen}
            onRail={() => setRailOpen((open) => !open)}
          />
        )}
      </Suspense>
      {Dialog === null || screen === "workshop" ? null : <Dialog onClose={closeDialog} />}
      {hasToast ? <Toast /> : null}
    </div>
  );
}

/** Story mode and the Workshop use one grid at every width except on phones. */
function gridClass(screen: ScreenName, layout: Layout): string {
  if (screen === "lab") return layout;
  const name = screen === "workshop" ? screen : "story";
  return layout === "phone" ? `${name} phone` : name;
}
