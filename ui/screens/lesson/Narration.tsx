import type { ReactNode } from "react";
import { Why } from "./Headline.tsx";
import type { LessonState } from "./lesson.ts";
import { Markup } from "./Markup.tsx";

/** The events of a step that plays automatically, below the text that the user may still be reading. */
export function Narration({ lesson }: { readonly lesson: LessonState }): ReactNode {
  return (
    <div className="lesson-narration" data-lesson-text>
      <h2>
        <Markup text={lesson.sentence} />
      </h2>{" "}
      <Why lesson={lesson} />
      <p>
        <Markup text={lesson.reason} hasGlossary />
      </p>
    </div>
  );
}
