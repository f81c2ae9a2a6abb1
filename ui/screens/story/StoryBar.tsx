import { Brand } from "../../controls/bar/Brand.tsx";
import { ModeButton } from "../../controls/bar/ModeButton.tsx";
import { Popover } from "../../controls/bar/Popover.tsx";
import { GuideLink } from "../../controls/bar/GuideLink.tsx";
import { ThemeToggle } from "../../controls/bar/ThemeToggle.tsx";
import { LessonsButton, WorkshopButton } from "../../controls/bar/ScreenButtons.tsx";
import { About } from "./About.tsx";

/** The top bar in Story mode. */
export function StoryBar() {
  return (
    <header className="bar">
      <Brand compact={false} />
      <div className="end">
        <Popover label="What is this?" side="end-side" className="" button="What is this?">
          {() => <About />}
        </Popover>
        <LessonsButton />
        <WorkshopButton />
        <GuideLink />
        <ThemeToggle />
        <ModeButton />
      </div>
    </header>
  );
}
