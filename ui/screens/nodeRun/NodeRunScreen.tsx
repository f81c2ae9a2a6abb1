import type { ReactNode } from "react";
import { Brand } from "../../controls/bar/Brand.tsx";
import { WorkshopButton } from "../../controls/bar/ScreenButtons.tsx";
import { GuideLink } from "../../controls/bar/GuideLink.tsx";
import { ThemeToggle } from "../../controls/bar/ThemeToggle.tsx";
import { usePage, useView } from "../../pageContext.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { useIsPhone } from "../../shared/layout.ts";
import { NodeRunView } from "./NodeRunView.tsx";

/** The screen for a node run file. */
export function NodeRunScreen(): ReactNode {
  const { dispatch } = usePage();
  const isPhone = useIsPhone();
  const replay = useView(({ nodeRun }) => nodeRun);
  return (
    <>
      <main>{replay == null ? null : <NodeRunView replay={replay} isScreen />}</main>
      <header className="bar">
        <Brand compact={isPhone} />
        <div className="end">
          <WorkshopButton />
          <GuideLink />
          <button
            type="button"
            className="button bare"
            onClick={() => dispatch({ kind: "setDensity", density: "lab" })}
          >
            <Icon name="lab" /> Lab
          </button>
          <ThemeToggle />
        </div>
      </header>
    </>
  );
}
