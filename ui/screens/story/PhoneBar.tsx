import { ModeButton } from "../../controls/bar/ModeButton.tsx";
import { Popover } from "../../controls/bar/Popover.tsx";
import { GuideLink } from "../../controls/bar/GuideLink.tsx";
import { ThemeToggle } from "../../controls/bar/ThemeToggle.tsx";
import { LessonsButton, WorkshopButton } from "../../controls/bar/ScreenButtons.tsx";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { StoryIcon } from "../../shared/glyph/StoryIcon.tsx";
import { CopyStepLink } from "../lesson/Place.tsx";
import { usePage, useView } from "../../pageContext.ts";
import { About } from "./About.tsx";

/** The phone's top bar in Story mode. A lesson has its own. */
export function PhoneBar() {
  const { dispatch } = usePage();
  const showsLessons = useView((state) => state.showsLessons);
  return (
    <header className="bar">
      {showsLessons ? (
        <button
          type="button"
          className="button bare icon-only"
          aria-label="Back"
          onClick={() => dispatch({ kind: "showLessons", isShown: false })}
        >
          <StoryIcon name="back" />
        </button>
      ) : null}
      <b className="phone-title">{showsLessons ? "Lessons" : "Chronik Playground"}</b>
      <PhoneMenu />
    </header>
  );
}

/** Holds what the top bar shows on a wider screen. */
export function PhoneMenu() {
  const hasStep = useView(({ lesson, showsLessons }) => lesson !== null && !showsLessons);
  return (
    <Popover label="Menu" side="end-side" className="icon-only" button={<Icon name="menu" />}>
      {(close) => (
        <div className="menu-sheet">
          <About />
          <LessonsButton onPress={close} />
          <WorkshopButton />
          <GuideLink />
          {hasStep ? <CopyStepLink hasWords /> : null}
          <ThemeToggle words />
          <ModeButton />
        </div>
      )}
    </Popover>
  );
}
