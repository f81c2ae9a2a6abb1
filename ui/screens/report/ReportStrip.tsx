import type { ReportSpan, ReportStrip as Strip } from "@chronik/core/view";
import { scaleLinear } from "d3-scale";
import { useRef } from "react";
import type { MouseEvent, ReactNode } from "react";
import { usePage } from "../../pageContext.ts";
import { Ladder } from "../../scenes/ladder/Ladder.tsx";
import { frameOf, timeTicks } from "../../scenes/ladder/model.ts";
import type { LadderModel, LaneSpan, Rule } from "../../scenes/ladder/model.ts";
import { Label } from "../../scenes/marks/Label.tsx";
import { useReadout } from "../../shared/hooks/useMotion.ts";
import { useSize } from "../../shared/hooks/useSize.ts";
import { formatSeconds } from "../../shared/timeText.ts";

const NAMES_WIDTH = 152;
/** In a narrower box, names go above their lanes. */
const NAMES_BESIDE_FROM = 640;
/** The room for the faults above the lanes, and for the times below them. */
const MARGIN = 20;

/**
 * A timeline of each client's writes and gaps, and of the partition's leaders. Clicking it jumps to that
 * time; keyboard users have the timeline list and the time bar.
 */
export function ReportStrip({ strip }: { readonly strip: Strip }): ReactNode {
  const { title, line, clients, furtherClients, fromUs, toUs } = strip;
  const { dispatch } = usePage();
  const [box, { width }] = useSize<HTMLDivElement>({ width: 1016, height: 180 });
  const isWide = width >= NAMES_BESIDE_FROM;
  const left = isWide ? NAMES_WIDTH : 0;
  const length = Math.max(1, width - left);
  const names = [...clients.map(({ name }) => name), `leader of ${strip.led}`];
  const start = MARGIN + 4;
  const end = start + names.length * (isWide ? 46 : 76);
  const frame = frameOf(names.length, end + MARGIN, { start, end, horizontalLength: length });
  const x = scaleLinear([fromUs, toUs], [0, length]);
  const playhead = useRef<SVGPathElement>(null);
  useReadout((nowUs) => {
    const isShown = nowUs >= fromUs && nowUs <= toUs;
    playhead.current?.setAttribute("d", isShown ? `M${x(nowUs).toFixed(1)} ${start}V${end}` : "");
  });
  const seek = ({ clientX, currentTarget }: MouseEvent): void => {
    const pixels = Math.max(0, clientX - currentTarget.getBoundingClientRect().left - left);
    dispatch({ kind: "seek", atUs: x.invert(pixels) });
  };
  return (
    <section className="report-strip" aria-label={title}>
      <div className="panel-head">
        <h2>{title}</h2>
        <span className="legend end">
          {furtherClients === 0 ? null : <span>not shown: {furtherClients} clients</span>}
          <Key className="stroke-client">each line is {line}</Key>
          {clients.some(({ lostAtUs }) => lostAtUs.length > 0) ? (
            <Key className="stroke-bad">lost</Key>
          ) : null}
        </span>
      </div>
      <div className="report-strip-box" ref={box}>
        <svg
          width={width}
          height={frame.size}
          role="img"
          aria-label={stripDescription(strip)}
          onClick={seek}
        >
          <g transform={`translate(${left} 0)`}>
            <Ladder model={stripLadder(strip, x, length)} frame={frame} />
            <path ref={playhead} className="stroke-ink w2" />
          </g>
          {names.map((name, lane) => (
            <Label
              key={lane}
              x={0}
              y={frame.pointOf({ lane, at: 0 })[1] - (isWide ? 0 : 33)}
              width={isWide ? NAMES_WIDTH - 12 : width}
              size={isWide ? 15 : 13}
              look="backed"
              isStrong
            >
              {name}
            </Label>
          ))}
        </svg>
      </div>
    </section>
  );
}

function Key({ className, children }: { className: string; children: ReactNode }): ReactNode {
  return (
    <span className="key">
      <svg width="10" height="16" aria-hidden="true">
        <path className={`${className} w15`} d="M1 0v16M5 0v16M9 0v16" />
      </svg>
      {children}
    </span>
  );
}

/** A lane per client, and a last one for the partition's leader. */
function stripLadder(strip: Strip, x: (atUs: number) => number, length: number): LadderModel {
  const { clients, leads, phases, faults } = strip;
  const span = (
    kind: LaneSpan["kind"],
    lane: number,
    { fromUs, toUs }: ReportSpan,
    ...notes: string[]
  ): LaneSpan => ({
    kind,
    lane,
    from: x(fromUs),
    to: x(toUs),
    notes: notes.length === 0 ? [] : [...notes, ""],
  });
  const duration = ({ fromUs, toUs }: ReportSpan): string => formatSeconds(toUs - fromUs);
  const instant = (atUs: number): ReportSpan => ({ fromUs: atUs, toUs: atUs });
  const leader = clients.length;
  const [gapFromUs, gapToUs] = [phases[0]?.fromUs ?? Infinity, phases.at(-1)?.toUs ?? Infinity];
  return {
    spans: [
      ...clients.flatMap(({ savedAtUs, lostAtUs, gap }, lane) => [
        span("line", lane, strip),
        ...(gap === null ? [] : [span("waiting", lane, gap, `${duration(gap)} gap`)]),
        ...savedAtUs.map((atUs) => span("record", lane, instant(atUs))),
        ...lostAtUs.map((atUs) => span("lost", lane, instant(atUs))),
      ]),
      span("down", leader, strip),
      // The phases of the gap have labels of their own, so a leader is named only outside of it.
      ...phases.map((phase) => ({
        ...span("silent", leader, phase, phase.text, duration(phase)),
        to: x(phase.toUs) - 2,
      })),
      ...leads.flatMap(({ node, fromUs, toUs }) =>
        [
          { fromUs, toUs: Math.min(toUs, gapFromUs), notes: [`${node} leads`, node] },
          { fromUs: Math.max(fromUs, gapFromUs), toUs: Math.min(toUs, gapToUs), notes: [] },
          { fromUs: Math.max(fromUs, gapToUs), toUs, notes: [`${node} leads`, node] },
        ]
          .filter((part) => part.fromUs < part.toUs)
          .map((part): LaneSpan => ({
            ...span("leader", leader, part, ...part.notes),
            hue: "ink",
          })),
      ),
    ],
    rules: [
      ...timeTicks(strip.fromUs, strip.toUs, Math.max(2, length / 110), x),
      ...faults.map(({ atUs, text }): Rule => ({
        kind: "event",
        at: x(atUs),
        label: text,
        tone: "bad",
      })),
    ],
  };
}

/** The strip's text alternative. */
function stripDescription({ clients, leads, led }: Strip): string {
  const saved = clients.map(({ name, gap }) =>
    gap === null
      ? `${name} could write throughout.`
      : `${name} could not write from ${formatSeconds(gap.fromUs)} to ${formatSeconds(gap.toUs)}.`,
  );
  const leaders = leads.map(({ node, fromUs }) => `${node} from ${formatSeconds(fromUs)}`);
  return `${saved.join(" ")} Partition leader of ${led}: ${leaders.join(", ") || "none"}.`;
}
