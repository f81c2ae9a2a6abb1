import { useCallback, useState } from "react";
import { usePage, useView } from "../../pageContext.ts";
import type { PanelIn } from "../../panels/panels.ts";

type SidePanel = PanelIn<"Partitions">;

export interface SidePanelChoice {
  readonly shown: SidePanel;
  readonly show: (panel: SidePanel) => void;
}

/**
 * Tracks which cluster panel is shown. An inspected request takes precedence. A new comparison is shown until
 * it ends or the user picks another panel.
 */
export function useSidePanelChoice(): SidePanelChoice {
  const { dispatch, store } = usePage();
  const [chosen, setChosen] = useState<SidePanel>("Partitions");
  /** The compared branch that the user switched away from. */
  const [dismissed, setDismissed] = useState<string | null>(null);
  const isInspecting = useView((state) => state.inspected !== null);
  const compared = useView((state) => state.comparison?.name ?? null);
  const show = useCallback(
    (panel: SidePanel) => {
      const { inspected, comparison } = store.getState();
      if (panel === "Compare") {
        setDismissed(null);
      } else {
        setChosen(panel);
        setDismissed(comparison?.name ?? null);
      }
      if (inspected !== null) dispatch({ kind: "inspect", what: null });
    },
    [dispatch, store],
  );
  const underneath = compared !== null && compared !== dismissed ? "Compare" : chosen;
  return { shown: isInspecting ? "Request" : underneath, show };
}
