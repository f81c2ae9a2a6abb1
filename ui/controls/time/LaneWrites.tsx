import type { WorldView, WriteView } from "@chronik/core/view";
import { memo, useRef } from "react";
import { crowdOf, piecesOf } from "../../shared/geometry/crowd.ts";
import { settledSpan } from "../../shared/geometry/laneFlight.ts";
import type { LaneRows } from "../../shared/geometry/laneRows.ts";
import { pieceAt } from "../../shared/geometry/laneScale.ts";
import type { LaneScale } from "../../shared/geometry/laneScale.ts";
import { hatchClass, termClass } from "../../shared/glyph/hues.ts";
import { useReadout } from "../../shared/hooks/useMotion.ts";
import { isScrubbing } from "../../shared/isScrubbing.ts";
import type { PageState } from "../../page.ts";
import { setText } from "../../shared/setText.ts";
import { useList } from "../../shared/hooks/useList.ts";

const NO_WRITES: readonly WriteView[] = [];
export const WRITE_HEIGHT = 14;
const LETTER = 6;
/** Writes beyond this limit are merged. */
const SETTLED_MAX = 96;
const FRESH_MAX = 48;

interface LaneWritesProps {
  readonly rows: LaneRows;
  readonly scale: LaneScale;
}

/** Completed disk writes, drawn solid on their node's lane. */
export function SettledWrites({ rows, scale }: LaneWritesProps) {
  const writes = useList((state) => {
    const { world } = state;
    if (world === null || isScrubbing(state)) return NO_WRITES;
    const { fromUs, toUs } = settledSpan(world.nowUs, scale.windowUs);
    return world.writes.filter(
      (write) => write.endsAtUs >= fromUs && write.endsAtUs < toUs && !isInProgress(write, world),
    );
  });
  return (
    <Writes
      writes={writes}
      inProgress={NO_WRITES}
      singleMax={SETTLED_MAX}
      rows={rows}
      scale={scale}
    />
  );
}

/** Recent disk writes: hatched while in progress, solid once durable. */
export function FreshWrites({ rows, scale }: LaneWritesProps) {
  const writes = useList((state) => {
    const { world } = state;
    if (world === null || isScrubbing(state)) return NO_WRITES;
    const { toUs } = settledSpan(world.nowUs, scale.windowUs);
    return world.writes.filter((write) => write.endsAtUs >= toUs || isInProgress(write, world));
  });
  const inProgress = useList(writesInProgress);
  return (
    <Writes
      writes={writes}
      inProgress={inProgress}
      singleMax={FRESH_MAX}
      rows={rows}
      scale={scale}
    />
  );
}

interface WritesProps extends LaneWritesProps {
  readonly writes: readonly WriteView[];
  readonly inProgress: readonly WriteView[];
  readonly singleMax: number;
}

/** Writes that are in progress, interrupted or labeled are the last to be merged. */
const Writes = memo(function Writes({ writes, inProgress, singleMax, rows, scale }: WritesProps) {
  const { single, folded } = crowdOf(writes, singleMax, (write) => {
    if (write.lost || inProgress.includes(write)) return 0;
    return hasRoom(write, rows, scale) ? 1 : 2;
  });
  return (
    <>
      <Folded writes={folded} rows={rows} scale={scale} />
      {single.map((write) => (
        <Write
          key={write.id}
          write={write}
          inProgress={inProgress.includes(write)}
          rows={rows}
          scale={scale}
        />
      ))}
    </>
  );
});

/** Draws many small writes as merged paths, colored by term. */
function Folded({ writes, rows, scale }: LaneWritesProps & { writes: readonly WriteView[] }) {
  const pieces = piecesOf(writes, ({ term, lost, startedAtUs }) => {
    const fill = fillOf(term, lost);
    return `${fill} ${pieceAt(startedAtUs, scale)}`;
  });
  return [...pieces].map(([key, piece]) => (
    <path
      key={key}
      className={key.split(" ")[0]}
      d={piece.map((write) => boxPath(write, rows, scale)).join("")}
    />
  ));
}

/** The remaining parts of writes in progress, to the right of the playhead. */
export function ScheduledWrites({ rows, scale }: LaneWritesProps) {
  return useList(writesInProgress).map((write) => (
    <rect key={write.id} className="stroke-line slot fill-panel" {...boxOf(write, rows, scale)} />
  ));
}

function isInProgress({ node, id }: WriteView, { nodes }: WorldView): boolean {
  return nodes[node]?.write?.id === id;
}

function writesInProgress({ world }: PageState): readonly WriteView[] {
  return world === null ? NO_WRITES : world.writes.filter((write) => isInProgress(write, world));
}

/**
 * The brush id of a single-entry write, such as "entry:20", so that the write and the entry highlight
 * together.
 */
export function writesEntry({ entry }: WriteView): string | null {
  return entry === undefined ? null : `entry:${entry.index}`;
}

/** Relabels "entry 20" as "write 20", since the box represents the disk write. */
function shortLabel({ label, entry }: WriteView): string {
  return entry === undefined ? label : `write ${entry.label}`;
}

function boxOf(write: WriteView, rows: LaneRows, scale: LaneScale) {
  const x = scale.x(write.startedAtUs);
  const width = Math.max(2, scale.x(write.endsAtUs) - x);
  const height = Math.min(WRITE_HEIGHT, rows.pitch - 1);
  return { x, y: rows.y(write.node) - height / 2, width, height, rx: 2 };
}

/** The box as a path with square corners, half a pixel narrower to separate it from its neighbors. */
function boxPath(write: WriteView, rows: LaneRows, scale: LaneScale): string {
  const { x, y, width, height } = boxOf(write, rows, scale);
  const w = (width - 0.5).toFixed(1);
  return `M${x.toFixed(1)} ${y}h${w}v${height}h-${w}z`;
}

/** Whether the write's label fits in its box. */
function hasRoom(write: WriteView, rows: LaneRows, scale: LaneScale): boolean {
  return boxOf(write, rows, scale).width > write.label.length * LETTER + 12 && rows.pitch >= 12;
}

interface WriteProps extends LaneWritesProps {
  readonly write: WriteView;
  readonly inProgress: boolean;
}

const Write = memo(function Write({ write, inProgress, rows, scale }: WriteProps) {
  const box = boxOf(write, rows, scale);
  const y = rows.y(write.node);
  const endX = box.x + box.width;
  const hatched = inProgress || write.lost;
  const fits = hasRoom(write, rows, scale);
  const named = { "data-ref": writesEntry(write) ?? `write:${write.id}` };
  const title = `${write.node}: ${write.activity}${write.lost ? ", interrupted" : ""}`;
  const hue = fillOf(write.term, hatched);
  // The common case: no label and no cross.
  if (!fits && !write.lost) {
    return (
      <rect {...named} className={hue} {...box}>
        <title>{title}</title>
      </rect>
    );
  }
  return (
    <g {...named}>
      <title>{title}</title>
      <rect className={hue} {...box} />
      {write.lost ? (
        <path className="stroke-bad w2 none round" d={`M${endX - 3} ${y - 3}l6 6m0-6-6 6`} />
      ) : null}
      {fits && inProgress ? <Progress write={write} x={box.x} y={y} room={box.width} /> : null}
      {fits && !inProgress ? (
        <text
          className={`t-mi middle ${hatched ? "halo" : write.term === 0 ? "fill-inverse" : `on-${termClass(write.term)}`}`}
          x={box.x + box.width / 2}
          y={y + 0.5}
        >
          {shortLabel(write)}
        </text>
      ) : null}
    </g>
  );
});

interface ProgressProps {
  readonly write: WriteView;
  readonly x: number;
  readonly y: number;
  readonly room: number;
}

/** Shows "write 20, 14.9 ms so far" on a solid background, because text is unreadable on hatching. */
function Progress({ write, x, y, room }: ProgressProps) {
  const text = useRef<SVGTextElement>(null);
  const withTime = room > (write.label.length + 16) * LETTER;
  useReadout((nowUs) => {
    const done = Math.max(0, Math.min(nowUs, write.endsAtUs) - write.startedAtUs);
    const time = withTime ? `, ${(done / 1000).toFixed(1)} ms so far` : "";
    setText(text.current, `${shortLabel(write)}${time}`);
  });
  const width = (write.label.length + (withTime ? 16 : 0)) * LETTER;
  return (
    <>
      <rect className="fill-panel" x={x + 6} y={y - 5} width={width} height="10" rx="2" />
      <text ref={text} className="t-mi" x={x + 10} y={y + 0.5} />
    </>
  );
}

/** A write that belongs to no term is gray. */
function fillOf(term: number, isHatched: boolean): string {
  if (term === 0) return isHatched ? "hatched-ink" : "fill-ink-2";
  return isHatched ? hatchClass(term) : termClass(term);
}
