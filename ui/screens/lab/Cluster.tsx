import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { Ring } from "../../scenes/cluster/Ring.tsx";
import { Headline } from "./Headline.tsx";
import { LessonTask } from "./LessonTask.tsx";
import { showsTimeline } from "./showsTimeline.ts";
import { Timeline } from "./Timeline.tsx";
import { WhyText } from "./why/WhyText.tsx";

interface ClusterProps {
  readonly hasRing: boolean;
}

/** The headline, or the answer to a question, above the ring. */
export function Cluster({ hasRing }: ClusterProps): ReactNode {
  const isWhy = useView(({ selection }) => selection?.kind === "why");
  const hasTimeline = useView(showsTimeline);
  return (
    <section className="lab-cluster" aria-label="Cluster">
      <div className="lab-words">
        {isWhy ? <WhyText /> : <Headline />}
        <LessonTask />
        {hasTimeline ? <Timeline /> : null}
      </div>
      {hasRing ? (
        <div className="lab-ring">
          <Ring isRegion={false} />
        </div>
      ) : null}
    </section>
  );
}
