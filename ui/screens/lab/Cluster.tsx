import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { Ring } from "../../scenes/cluster/Ring.tsx";
import { Headline } from "./Headline.tsx";
import { LessonTask } from "./LessonTask.tsx";
import { WhyText } from "./why/WhyText.tsx";

/** The headline, or the answer to a question, above the ring. */
export function Cluster({ hasRing }: { readonly hasRing: boolean }): ReactNode {
  const isWhy = useView(({ selection }) => selection?.kind === "why");
  return (
    <section className="lab-cluster" aria-label="Cluster">
      <div className="lab-words">
        {isWhy ? <WhyText /> : <Headline />}
        <LessonTask />
      </div>
      {hasRing ? (
        <div className="lab-ring">
          <Ring isRegion={false} />
        </div>
      ) : null}
    </section>
  );
}
