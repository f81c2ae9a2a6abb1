import type { ReactNode } from "react";
import type { Takeaway } from "../../lesson/lesson.ts";
import { Markup } from "../../lesson/Markup.tsx";

export function PaperTakeaway({ takeaway }: { takeaway: Takeaway }): ReactNode {
  const { text, note = "", source, href } = takeaway;
  return (
    <section>
      <h3>Takeaway</h3>
      <p>
        <Markup text={`${text} ${note}`} /> (<a href={href}>{source}</a>)
      </p>
    </section>
  );
}
