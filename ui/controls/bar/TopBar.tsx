import type { ReactNode } from "react";
import { usePage } from "../../pageContext.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";
import type { IconName } from "../../shared/glyph/Icon.tsx";
import { useIsPhone } from "../../shared/layout.ts";
import type { DialogName } from "../command/command.ts";
import { toggleDialog } from "../command/perform.ts";
import { openOverlay } from "../gesture/overlay.ts";
import { Brand } from "./Brand.tsx";
import { GuideLink } from "./GuideLink.tsx";
import { Popover } from "./Popover.tsx";
import { SafetyChip } from "./SafetyChip.tsx";
import { ScenarioMenu } from "./ScenarioMenu.tsx";
import { ThemeToggle } from "./ThemeToggle.tsx";
import { LessonsButton, WorkshopButton } from "./ScreenButtons.tsx";

/** The Lab's top bar. On a phone, the links move into its menu. */
export function TopBar(): ReactNode {
  const { dispatch } = usePage();
  const isPhone = useIsPhone();
  const links = (close?: () => void): ReactNode => (
    <>
      <LessonsButton />
      <WorkshopButton />
      <DialogButton name="share" text="Share" icon="share" close={close} />
    </>
  );
  return (
    <header className="bar">
      <Brand compact={isPhone} />
      <ScenarioMenu />
      <SafetyChip compact={isPhone} />
      <div className="end">
        <button
          type="button"
          className="button find"
          aria-label="Commands"
          aria-keyshortcuts="Control+K"
          onClick={() => openOverlay({ kind: "palette", text: "" })}
        >
          <Icon name="find" /> <span>Commands</span> <kbd>Ctrl K</kbd>
        </button>
        {isPhone ? null : links()}
        <Popover label="Menu" side="end-side" className="icon-only" button={<Icon name="more" />}>
          {(close) => (
            <div className="menu-sheet">
              {isPhone ? links(close) : null}
              <button
                type="button"
                className="button bare"
                onClick={() => dispatch({ kind: "setDensity", density: "story" })}
              >
                <Icon name="story" /> Back to the Story
              </button>
              <DialogButton name="metrics" text="Metrics" icon="metrics" close={close} />
              <DialogButton name="glossary" text="Glossary" icon="legend" close={close} />
              <DialogButton name="help" text="Help" icon="help" close={close} />
              <GuideLink />
              <ThemeToggle words />
            </div>
          )}
        </Popover>
      </div>
    </header>
  );
}

interface DialogButtonProps {
  readonly name: DialogName;
  readonly text: string;
  readonly icon: IconName;
  /** Closes the popover that contains the button. */
  readonly close: (() => void) | undefined;
}

function DialogButton({ name, text, icon, close }: DialogButtonProps): ReactNode {
  const open = (): void => {
    close?.();
    toggleDialog(name);
  };
  return (
    <button type="button" className="button bare" aria-haspopup="dialog" onClick={open}>
      <Icon name={icon} /> {text}
    </button>
  );
}
