import type { Comparison, ScheduleRow } from "@chronik/core/workshop";
import { useEffect, useLayoutEffect, useRef, useState } from "react";
import type { ReactNode, RefObject } from "react";
import { CAPTION_GAP_MIN, CAPTION_STAGGER } from "../../../scenes/ladder/Ladder.tsx";
import { useReducedMotion } from "../../../shared/hooks/useMotion.ts";
import { DiffersIcon } from "./DiffersIcon.tsx";
import { LadderDrawing, runFrame } from "./LadderDrawing.tsx";
import { reveal } from "../../../shared/frame.ts";

export const SIDE_PADDING = 24;

interface Sizes {
  readonly comparison: Comparison;
  readonly width: number;
  readonly ladderWidth: number;
  readonly stretch: number;
}

interface ScheduleProps extends Sizes {
  /** The last row that is revealed. */
  readonly current: number;
  /** The headings of the two branches of a forked ladder; null for two whole ladders. */
  readonly forkHeadings: readonly [ReactNode, ReactNode] | null;
}

/** The list of rows, with the ladders on top of it. */
export function Schedule({ current, forkHeadings, ...sizes }: ScheduleProps): ReactNode {
  const { comparison, ladderWidth, stretch } = sizes;
  const { rows, forkRow, lanes } = comparison;
  const [list, edges] = useRowEdges();
  const last = rows.length - 1;
  const height = edges.bottoms[last] ?? 0;
  useFollowing(list, current, height);
  const isStaggered = runFrame(lanes.length, ladderWidth).gap < CAPTION_GAP_MIN;
  const emphasized = rows.some(({ kind }) => kind === "difference") ? "difference" : "violation";
  const Drawings = forkHeadings === null ? WholeLadders : ForkedLadder;
  return (
    <div className="ladder-body">
      <ol ref={list} aria-label="Schedule">
        {rows.map((row, at) => (
          <li
            key={at}
            className={`ladder-row is-${row.kind}${row.kind === emphasized ? " is-emphasized" : ""}${at >= forkRow ? " is-apart" : ""}`}
            aria-current={at === current && at < last ? "step" : undefined}
          >
            <RowText row={row} />
            {at === forkRow && forkHeadings !== null ? (
              <div className="ladder-fork">
                {forkHeadings[0]}
                {forkHeadings[1]}
              </div>
            ) : null}
            <div
              className="ladder-room"
              style={{
                minHeight:
                  Math.round(row.height * stretch) +
                  (at === last && isStaggered ? CAPTION_STAGGER : 0),
              }}
            />
          </li>
        ))}
      </ol>
      {height === 0 ? null : (
        <>
          <Drawings {...sizes} {...edges} />
          <div className="ladder-veil" style={{ top: edges.bottoms[current] ?? height }} />
        </>
      )}
    </div>
  );
}

function WholeLadders({ width, ladderWidth, bottoms, ...common }: Sizes & RowEdges): ReactNode {
  const { edited, reference, forkRow } = common.comparison;
  const box = { left: SIDE_PADDING, top: 0, width: ladderWidth, height: bottoms.at(-1) ?? 0 };
  const left = width - SIDE_PADDING - ladderWidth;
  return (
    <>
      <LadderDrawing {...common} ladder={edited} {...box} />
      <LadderDrawing
        {...common}
        ladder={reference}
        {...box}
        left={left}
        fadedUntil={common.tops[forkRow] ?? 0}
      />
    </>
  );
}

/** Captions separate the rows after the fork. Each row shows a slice of the ladders, so they hide nothing. */
function ForkedLadder({
  comparison,
  width,
  ladderWidth,
  stretch,
  tops,
  bottoms,
}: Sizes & RowEdges): ReactNode {
  const { edited, reference, forkRow } = comparison;
  const heights = tops.map((top, row) => (bottoms[row] ?? top) - top);
  const starts = heights.map((_, row) => heights.slice(0, row).reduce((sum, one) => sum + one, 0));
  const common = { comparison, stretch, tops: starts };
  const right = { left: width - ladderWidth, width: ladderWidth };
  return (
    <>
      {forkRow === 0 ? null : (
        <LadderDrawing
          {...common}
          ladder={edited}
          {...right}
          top={0}
          height={starts[forkRow] ?? 0}
        />
      )}
      {heights.map((height, row) =>
        row < forkRow || height === 0
          ? null
          : [edited, reference].map((ladder, side) => (
              <LadderDrawing
                key={`${row} ${side}`}
                {...common}
                ladder={ladder}
                from={starts[row]!}
                left={side * right.left}
                top={tops[row]!}
                width={ladderWidth}
                height={height}
              />
            )),
      )}
    </>
  );
}

/** Keeps the current row in view. A schedule that is too long therefore opens at the violation. */
function useFollowing(list: RefObject<HTMLElement | null>, current: number, height: number): void {
  const isMotionReduced = useReducedMotion();
  const shown = useRef(current);
  const hasStepped = useRef(false);
  useEffect(() => {
    if (shown.current !== current) {
      hasStepped.current = true;
      const behavior = isMotionReduced ? "instant" : "smooth";
      reveal(list.current?.children[current], behavior);
    } else if (!hasStepped.current) {
      // The page itself must not move until the visitor steps.
      list.current?.closest(".ladder-scroll")?.scrollTo({ top: height });
    }
    shown.current = current;
  }, [list, current, height, isMotionReduced]);
}

/** Keeps "term 3" on one line. */
const unbroken = (text: string): string => text.replaceAll(/(?<!to|and|,) (?=\d)/g, "\u00A0");

function RowText({ row: { kind, step, title, detail } }: { row: ScheduleRow }): ReactNode {
  return (
    <div className="ladder-text">
      <span className="ladder-number">
        {kind === "action" ? step : kind === "difference" ? <DiffersIcon /> : null}
      </span>{" "}
      <b>{unbroken(title)}</b> {detail === "" ? null : <p>{unbroken(detail)}</p>}
    </div>
  );
}

/** The vertical positions of the schedule's rows, relative to the list. */
interface RowEdges {
  /** Where each row's drawing starts. */
  readonly tops: readonly number[];
  readonly bottoms: readonly number[];
}

/** Measures the rows, because their heights depend on how the browser wraps their text. */
function useRowEdges(): readonly [RefObject<HTMLOListElement | null>, RowEdges] {
  const ref = useRef<HTMLOListElement>(null);
  const [edges, setEdges] = useState<RowEdges>({ tops: [], bottoms: [] });
  useLayoutEffect(() => {
    const list = ref.current;
    if (list === null) return undefined;
    const measure = (): void => {
      const rooms = [...list.querySelectorAll<HTMLElement>(".ladder-room")];
      setEdges({
        tops: rooms.map(({ offsetTop }) => offsetTop),
        bottoms: rooms.map(({ offsetTop, offsetHeight }) => offsetTop + offsetHeight),
      });
    };
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(list);
    return () => observer.disconnect();
  }, []);
  return [ref, edges];
}
