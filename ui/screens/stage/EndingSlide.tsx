import type { ReactNode } from "react";
import type { PageState } from "../../page.ts";
import { absoluteUrl, workshopAddress } from "../learn/lessonAddress.ts";
import { LessonLink } from "../learn/LessonLink.tsx";
import { planOf } from "../learn/classPlan.ts";
import type { Ending } from "../learn/classPlan.ts";

/** A lecture's ending takes the place of its last takeaway. */
export const endingOf = ({ lesson, selection }: PageState): Ending | null =>
  selection === null && lesson?.isEnd && lesson.next === null
    ? (planOf(lesson.classList)?.ending ?? null)
    : null;

/** A lecture's rules, and its homework with a URL that the class can copy from the wall. */
export function EndingSlide({ rules, homework }: Ending): ReactNode {
  const address = workshopAddress(homework.id);
  return (
    <div className="stage-ending">
      <ul aria-label="Rules">
        {rules.map(([section, rule]) => (
          <li key={rule}>
            <b>{section}</b> {rule}
          </li>
        ))}
      </ul>
      <p>
        <b>Homework:</b> <LessonLink to={address}>{homework.title}</LessonLink>
        <code>{absoluteUrl(address, location.href)}</code>
      </p>
    </div>
  );
}
