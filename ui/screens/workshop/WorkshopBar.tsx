import { Brand } from "../../controls/bar/Brand.tsx";
import { GuideLink } from "../../controls/bar/GuideLink.tsx";
import { Popover } from "../../controls/bar/Popover.tsx";
import { ThemeToggle } from "../../controls/bar/ThemeToggle.tsx";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { StoryIcon } from "../../shared/glyph/StoryIcon.tsx";
import { usePage } from "../../pageContext.ts";
import { useWorkshop } from "./workshopContext.ts";

/** The Workshop's top bar. As in Story mode, it comes last in the DOM. */
export function WorkshopBar({ isPhone }: { isPhone: boolean }) {
  const page = usePage();
  const { dispatch } = useWorkshop();
  const lessons = (
    <button
      type="button"
      className="button bare"
      onClick={() => page.dispatch({ kind: "openLessonLink", search: "?lessons" })}
    >
      <StoryIcon name="lessons" /> Lessons
    </button>
  );
  const lab = (
    <button
      type="button"
      className="button bare"
      onClick={() => page.dispatch({ kind: "setDensity", density: "lab" })}
    >
      <Icon name="lab" /> Lab
    </button>
  );
  const share = (
    <button
      type="button"
      className="button bare"
      aria-label="Share"
      title="Copy a link to this code"
      onClick={() => dispatch({ kind: "share" })}
    >
      <Icon name="share" /> {isPhone ? null : "Share"}
    </button>
  );
  return (
    <header className="bar">
      <Brand compact={false} />
      {isPhone ? (
        <div className="end">
          {share}
          <Popover label="Menu" side="end-side" className="icon-only" button={<Icon name="menu" />}>
            {() => (
              <div className="menu-sheet">
                {lessons}
                {lab}
                <GuideLink />
                <ThemeToggle words />
              </div>
            )}
          </Popover>
        </div>
      ) : (
        <div className="end">
          {lessons}
          <span className="workshop-here" aria-current="page">
            <Icon name="code" /> Workshop
          </span>
          {lab}
          <GuideLink />
          <hr />
          {share}
          <ThemeToggle />
        </div>
      )}
    </header>
  );
}
