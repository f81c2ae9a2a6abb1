import type { RunMarkView, WorldView } from "@chronik/core/view";
import { memo, useMemo, useState } from "react";
import type { RunScale } from "../../shared/geometry/runScale.ts";
import { isScrubbing } from "../../shared/isScrubbing.ts";
import type { PageState } from "../../page.ts";
import { useView } from "../../pageContext.ts";
import type { SceneKind } from "../../scenes/scene.ts";
import { RunSlider } from "../../controls/time/RunBand.tsx";
import { Simulated } from "../../controls/time/Simulated.tsx";
import { TermBands } from "../../controls/time/TermBands.tsx";
import { axisEndUs, fsyncMarks, isAboutRaft, marksFor, placedMarks } from "./lessonMarks.ts";
import type { PlacedMark } from "./lessonMarks.ts";

const NO_DETAILS: WorldView["runDetails"] = [];
/** A Ready takes milliseconds, so its timeline starts only this long before the step. */
const READY_LEAD_US = 20_000;

/** A lesson's time bar, with the marks that suit its scene. */
export function LessonRun() {
  const scene = useView(subjectOf);
  const fromUs = useView(startOf);
  const endUs = useView((state) => axisEndUs(fromUs, state.playback.endUs));
  return (
    <RunSlider fromUs={fromUs} axisEndUs={endUs}>
      {(scale) => (
        <>
          {isAboutRaft(scene) && fromUs === 0 ? (
            <TermBands scale={scale} />
          ) : (
            <Track scale={scale} />
          )}
          <Marks scene={scene} scale={scale} />
        </>
      )}
    </RunSlider>
  );
}

/** The time bar's elections are those of the metadata group, so a partition's group gets the marks of records. */
function subjectOf(state: PageState): SceneKind {
  return showsPartitionGroup(state) ? "disk" : (state.lesson?.scene.spec.kind ?? "cluster");
}

const showsPartitionGroup = ({ lesson }: PageState): boolean =>
  lesson?.scene.spec.kind === "cluster" && lesson.scene.spec.group === "partition";

function startOf(state: PageState): number {
  const { lesson } = state;
  if (showsPartitionGroup(state)) {
    // Leave out the setup, which ends with a restart of all nodes.
    const nodes = Object.values(lesson?.scene.before?.nodes ?? {});
    return nodes.length === 0 ? 0 : Math.min(...nodes.map((node) => node.processSinceUs)) + 1;
  }
  if (lesson?.scene.spec.kind !== "ready") return 0;
  return Math.max(0, (lesson.scene.before?.nowUs ?? 0) - READY_LEAD_US);
}

/** The part of the axis that has been simulated. */
function Track({ scale }: { scale: RunScale }) {
  return (
    <>
      <rect className="fill-hair" y="4" width={scale.width} height="8" rx="2" />
      <Simulated scale={scale}>
        <rect className="fill-line" y="4" width={scale.width} height="8" rx="2" />
      </Simulated>
    </>
  );
}

const Marks = memo(function Marks({ scene, scale }: { scene: SceneKind; scale: RunScale }) {
  const marks = useView(({ branch }) => branch.marks);
  const details = useDetails();
  // As text, so that the marks are rendered again only when an fsync starts or returns.
  const fsyncs = useView((state) => JSON.stringify(fsyncsOf(state)));
  const placed = useMemo(() => {
    const groups = [JSON.parse(fsyncs), ...marksFor(scene, marks, details)];
    return placedMarks(groups, scale);
  }, [scene, marks, details, fsyncs, scale]);
  return placed.map((mark) => <Mark key={`${mark.atUs} ${mark.label}`} {...mark} />);
});

/** The fsyncs of the node whose Ready loop is drawn. */
function fsyncsOf({ lesson, world, selectedNode }: PageState): readonly RunMarkView[] {
  const spec = lesson?.scene.spec;
  return spec?.kind === "ready" && world !== null
    ? fsyncMarks(world, spec.node ?? selectedNode)
    : [];
}

/** The view ends at the playhead, so the details of the present are kept while it is in the past. */
function useDetails(): WorldView["runDetails"] {
  const shown = useView(({ world }) => world?.runDetails ?? NO_DETAILS);
  // Keyframes have no details.
  const inPast = useView((state) => state.playback.inPast || isScrubbing(state));
  const branch = useView(
    ({ lesson, branch: { name } }) => `${lesson?.name} ${lesson?.step} ${name}`,
  );
  const [kept, keep] = useState({ branch, details: shown });
  const isOutdated = kept.branch !== branch || !inPast || shown.length > kept.details.length;
  if (isOutdated && (kept.branch !== branch || kept.details !== shown))
    keep({ branch, details: shown });
  return kept.details;
}

function Mark({ x, left, right, label, tone }: PlacedMark) {
  const isBad = tone === "bad";
  return (
    <g>
      <path className={`${isBad ? "stroke-bad" : "stroke-ink"} w15 none`} d={`M${x} 0v16`} />
      <text className={isBad ? "t-bad middle" : "t-m middle"} x={(left + right) / 2} y="23">
        {label}
      </text>
    </g>
  );
}
