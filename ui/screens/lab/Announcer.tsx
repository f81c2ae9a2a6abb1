import { useState } from "react";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { Announcements } from "./announcements.ts";

/** Reads the headline and the timeline's results to screen readers. */
export function Announcer(): ReactNode {
  const [announcements] = useState(() => new Announcements());
  const text = useView((state) => announcements.next(state));
  return (
    <div className="hidden-text" role="status" aria-label="Announcements">
      {text}
    </div>
  );
}
