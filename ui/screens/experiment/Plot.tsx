import { Fragment, useState } from "react";
import type { MouseEvent, ReactNode } from "react";
import { usePage, useView } from "../../pageContext.ts";
import { useSize } from "../../shared/hooks/useSize.ts";
import { Link } from "../lesson/Link.tsx";
import type { Axis, Dot, ExperimentPort, PlotState, RowState } from "./experiment.ts";
import { NEVER_START, placeDots, positionOf, ticksOf } from "./plotLayout.ts";
import { describeValue, formatValue, sortDots, statisticOf } from "./statistics.ts";
import { openTab } from "../../shared/frame.ts";
import { keyOf } from "../../shared/keys.ts";

const percent = (fraction: number): string => `${100 * fraction}%`;

/** One histogram per row, in which every dot is a run. */
export function Plot({ port, state }: { port: ExperimentPort; state: PlotState }): ReactNode {
  const { dispatch } = usePage();
  const isEmbedded = useView(({ embed }) => embed !== null);
  const [picked, pick] = useState({ row: 0, seed: 0 });
  const { axis } = port;
  const { rows, hasFailed } = state;
  const pickedRow = rows[picked.row];
  const pickedDot = pickedRow?.dots.find(({ seed }) => seed === picked.seed);
  const isBusy = !hasFailed && rows.some(({ dots, runs }) => dots.length < runs);
  const open = async (row: number, seed: number): Promise<void> => {
    const url = new URL(await port.link(row, seed), location.href);
    if (isEmbedded) openTab(url.href);
    else dispatch({ kind: "navigate", to: url.search + url.hash });
  };
  return (
    <section className={`lesson-scene plot plot-${axis.kind}`} aria-label="Plot" aria-busy={isBusy}>
      <header>
        <h2>{axis.title}</h2>
        {pickedRow === undefined || pickedDot === undefined ? (
          <p>
            {rows[0]?.dots[0]?.terms === undefined ? null : (
              <span className="plot-retried">● several terms </span>
            )}
            <span className="plot-hint">Each dot opens its run.</span>
          </p>
        ) : (
          <Link onPress={() => void open(picked.row, picked.seed)}>
            Open {describeDot(pickedDot, pickedRow, axis)}
          </Link>
        )}
      </header>
      {hasFailed ? (
        <p className="lesson-failure" role="alert">
          The runs cannot be simulated, because their worker failed. Reload the page, or open it in
          a tab of its own.
        </p>
      ) : null}
      {rows.map((row, at) => (
        <Fragment key={at}>
          <Row
            row={row}
            axis={axis}
            pickedSeed={at === picked.row ? picked.seed : 0}
            onPick={(seed) => pick({ row: at, seed })}
            onOpen={(seed) => void open(at, seed)}
          />
          {axis.kind === "count" ? <Ticks axis={axis} /> : null}
        </Fragment>
      ))}
      {axis.kind === "time" ? <Ticks axis={axis} /> : null}
    </section>
  );
}

function Ticks({ axis }: { readonly axis: Axis }): ReactNode {
  return (
    <div className="plot-axis" aria-hidden="true">
      {[...ticksOf(axis), ...(axis.never === undefined ? [] : [null])].map((tick) => (
        <span key={tick} style={{ left: percent(positionOf(tick, axis)) }}>
          {tick === null ? axis.never : formatValue(tick, axis)}
        </span>
      ))}
    </div>
  );
}

const LOOKS = ["", "plot-zero", "plot-retried", "plot-never"] as const;

function lookOf({ value, terms = 1 }: Dot): (typeof LOOKS)[number] {
  if (value === null) return "plot-never";
  return value === 0 ? "plot-zero" : terms > 1 ? "plot-retried" : "";
}

const describeDot = ({ seed, value }: Dot, { limitMs }: RowState, axis: Axis): string =>
  `run ${seed}: ${value === null ? `${axis.never} after ${formatValue(limitMs, axis)}` : formatValue(value, axis)}`;

interface RowProps {
  readonly row: RowState;
  readonly axis: Axis;
  /** 0 if the selected dot is in another row. */
  readonly pickedSeed: number;
  readonly onPick: (seed: number) => void;
  readonly onOpen: (seed: number) => void;
}

function Row({ row, axis, pickedSeed, onPick, onOpen }: RowProps): ReactNode {
  const { label, runs, dots, tone = "plain", reference, limitMs } = row;
  const [area, size] = useSize<HTMLDivElement>({ width: 0, height: 0 });
  const pitch = Math.max(5, size.width / (axis.kind === "count" ? 90 : 110));
  const placed = placeDots(dots, axis, size, pitch);
  const ring = placed.find(({ seed }) => seed === pickedSeed);
  const sorted = sortDots(dots);
  const rank = sorted.findIndex(({ seed }) => seed === pickedSeed);
  const current = sorted[rank] ?? sorted[sorted.length >> 1];
  const statistic = reference?.statistic ?? (axis.kind === "count" ? "mean" : "median");
  const summary = statisticOf(dots, statistic);
  const affected = dots.filter(({ value }) => value !== 0).length;
  const share = axis.kind === "count" ? `in ${affected || "none"} of ` : "";
  const neverCount = dots.filter(({ value }) => value === null).length;
  const xOf = (value: number | null): number => positionOf(value, axis) * size.width;
  const upright = (value: number | null): string => `M${xOf(value)} 0V${size.height}`;
  const dotsPath = (look: string): string =>
    placed.map((dot) => (lookOf(dot) === look ? `M${dot.x} ${dot.y}h0` : "")).join("");
  const nearest = (
    { clientX, clientY, currentTarget }: MouseEvent,
    use: RowProps["onPick"],
  ): void => {
    const { left, top } = currentTarget.getBoundingClientRect();
    const distances = placed.map(({ x, y }) => Math.hypot(left + x - clientX, top + y - clientY));
    const least = Math.min(...distances);
    if (least < 4 * pitch) use(placed[distances.indexOf(least)]!.seed);
  };
  return (
    <div
      className={`plot-row plot-${affected === 0 && axis.kind === "count" ? "plain" : tone}`}
      style={{ flexGrow: Math.max(runs, 120) }}
      role="group"
      aria-label={label}
    >
      <p>
        <b>{label}</b>{" "}
        <span className="plot-runs">
          {dots.length < runs ? "simulating…" : `${share}${runs} runs`}
        </span>{" "}
        {neverCount === 0 ? null : (
          <span className="plot-never">
            {axis.never}: {neverCount}{" "}
          </span>
        )}
        {dots.length === 0 ? null : (
          <span className="plot-summary">
            {statistic} <b>{describeValue(summary, axis, limitMs)}</b>{" "}
          </span>
        )}
        {reference === undefined ? null : (
          <span className="plot-paper">
            paper {reference.isLowerBound === true ? "> " : ""}
            {formatValue(reference.value, axis)}
          </span>
        )}
      </p>
      <div ref={area}>
        <svg
          aria-hidden="true"
          onPointerMove={(event) => nearest(event, onPick)}
          // A finger is too coarse to open a run without showing which.
          onPointerUp={(event) =>
            nearest(event, event.pointerType === "mouse" && event.button === 0 ? onOpen : onPick)
          }
        >
          {axis.never === undefined ? null : (
            <rect x={percent(NEVER_START)} width={percent(1 - NEVER_START)} height="100%" />
          )}
          {axis.kind === "time" ? <path d={ticksOf(axis).map(upright).join("")} /> : null}
          {LOOKS.map((look) => (
            <path
              key={look}
              className={`plot-dots ${look}`}
              strokeWidth={0.85 * pitch}
              d={dotsPath(look)}
            />
          ))}
          {summary === null ? null : <path className="plot-summary" d={upright(summary)} />}
          {reference === undefined ? null : (
            <path className="plot-paper" d={upright(reference.value)} />
          )}
          {ring === undefined ? null : <circle cx={ring.x} cy={ring.y} r={0.8 * pitch} />}
        </svg>
        {current === undefined ? null : (
          <input
            type="range"
            className="hidden-text"
            aria-label={`Runs of ${label}. Enter opens one.`}
            aria-valuetext={describeDot(current, row, axis)}
            max={sorted.length - 1}
            value={sorted.indexOf(current)}
            onFocus={() => onPick(current.seed)}
            onChange={({ target }) => onPick(sorted[target.valueAsNumber]!.seed)}
            onKeyDown={(event) => {
              if (keyOf(event) !== "Enter") return;
              // Elsewhere, Enter opens the next lesson.
              event.stopPropagation();
              onOpen(current.seed);
            }}
          />
        )}
      </div>
    </div>
  );
}
