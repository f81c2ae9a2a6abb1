import type { MouseEvent, ReactNode } from "react";
import { usePage } from "../../pageContext.ts";

interface LessonLinkProps {
  /** The relative URL of a lesson or of the index. */
  readonly to: string;
  readonly className?: string;
  readonly children: ReactNode;
}

/** Opens without reloading the page. Ctrl-click or middle-click opens a new tab. */
export function LessonLink({ to, className, children }: LessonLinkProps): ReactNode {
  const { dispatch } = usePage();
  const open = (event: MouseEvent): void => {
    if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    dispatch({ kind: "navigate", to });
  };
  return (
    <a href={to} className={className} onClick={open}>
      {children}
    </a>
  );
}
