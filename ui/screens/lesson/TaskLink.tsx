import { usePage, useView } from "../../pageContext.ts";
import { workshopAddress } from "../learn/lessonAddress.ts";
import type { LessonTask } from "./lesson.ts";
import { Link } from "./Link.tsx";

/** Opens an exercise or a bug in the Workshop. An embedded lesson opens it in a new tab. */
export function TaskLink({ task, label }: { task: LessonTask; label: string }) {
  const { dispatch } = usePage();
  const isEmbedded = useView(({ embed }) => embed !== null);
  return isEmbedded ? (
    <a className="link" href={workshopAddress(task.id)} target="_blank" rel="noopener">
      {label}
    </a>
  ) : (
    <Link onPress={() => dispatch({ kind: "navigate", to: workshopAddress(task.id) })}>
      {label}
    </Link>
  );
}
