import { useEffect, useRef } from "react";
import type { ReactNode } from "react";
import { WhyButton } from "../../controls/WhyButton.tsx";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { announcementOf, headingOf } from "./heading.ts";
import type { LessonState } from "./lesson.ts";
import { Markup } from "./Markup.tsx";
import { withoutMarkup } from "./spans.ts";
import { takeFocus } from "../../shared/frame.ts";

/** Elements that must keep the focus: an open menu or dialog, or a control that is being used. */
const KEEPS_FOCUS =
  "[role=menu], [role=dialog], dialog, [role=slider], .palette, input:not([type=radio]), select, textarea";

/** The headline, which takes the focus whenever the lesson moves on. */
export function Headline({ lesson }: { lesson: LessonState }) {
  const { name, step, phase, exercise, kept } = lesson;
  const { text, grade, outcome } = headingOf(lesson);
  const heading = useRef<HTMLHeadingElement>(null);
  // Asking for the hint removes the button that had the focus.
  const place = [name, step, phase, grade, exercise?.hint != null].join();
  const focusedAt = useRef("");
  useEffect(() => {
    if (focusedAt.current === place) return;
    focusedAt.current = place;
    if (document.activeElement?.closest(KEEPS_FOCUS) == null) takeFocus(heading.current);
  }, [place]);
  return (
    <div className="lesson-head" data-lesson-text>
      <h1 ref={heading} tabIndex={-1} className={grade ?? ""}>
        {grade === null ? null : <Icon name={grade === "right" ? "check" : "bad"} />}
        <Markup text={kept?.sentence ?? text} />
      </h1>{" "}
      {kept === undefined ? <Why lesson={lesson} /> : null}
      {outcome === "" ? null : (
        <p className="lesson-outcome">
          <Markup text={outcome} />
        </p>
      )}
      <div className="hidden-text" role="status">
        {withoutMarkup(announcementOf(lesson))}
      </div>
    </div>
  );
}

/** The button that explains a result. */
export function Why({ lesson: { why } }: { readonly lesson: LessonState }): ReactNode {
  if (why === null) return null;
  const { question, title } = why;
  return <WhyButton subject={question.ref} atUs={question.atUs} fact={title} label={title} />;
}
