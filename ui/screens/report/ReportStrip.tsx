import type { ReportClient, ReportSpan, ReportStrip as Strip } from "@chronik/core/view";
import { linearScale } from "../../shared/geometry/linearScale.ts";
import { useRef } from "react";
import { fittingText } from "../../shared/geometry/fittingText.ts";
import { useReadout } from "../../shared/hooks/useMotion.ts";
import { usePage } from "../../pageContext.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import { useSize } from "../../shared/hooks/useSize.ts";
import { placeLabels, textWidth } from "./stripLabels.ts";

const ROW = 34;
const LINE_HEIGHT = 16;
const BAR_HEIGHT = 14;
const NAMES_WIDTH = 152;
/** Scaled down because names use a larger font than `fittingText` assumes. */
const NAMES_ROOM = 0.8 * (NAMES_WIDTH - 16);
/** In a narrower box, names go above their rows. */
const NAMES_BESIDE_FROM = 640;
const NAME_HEIGHT = 18;
/** The leader row has text above it and timestamps below it. */
const LED_TOP = 28;
const BOTTOM = 30;

/**
 * A timeline of each client's writes and gaps, and of the partition's leaders. Clicking it jumps to that
 * time.
 */
export function ReportStrip({ strip }: { strip: Strip }) {
  const { title, line, clients, furtherClients } = strip;
  const [box, size] = useSize<HTMLDivElement>({ width: 1016, height: 180 });
  const isWide = size.width >= NAMES_BESIDE_FROM;
  const left = isWide ? NAMES_WIDTH : 0;
  const row = isWide ? ROW : ROW + NAME_HEIGHT;
  const ledY = clients.length * row + LED_TOP + (isWide ? 0 : NAME_HEIGHT);
  const height = ledY + BAR_HEIGHT + BOTTOM;
  const width = Math.max(1, size.width - left);
  const x = linearScale([strip.fromUs, strip.toUs], [0, width]);
  return (
    <section className="report-strip" aria-label={title}>
      <div className="panel-head">
        <h2>{title}</h2>
        <span className="legend end">
          {furtherClients === 0 ? null : <span>not shown: {furtherClients} clients</span>}
          <span className="key">
            <svg width="10" height="16" aria-hidden="true">
              <path className="stroke-client w15 none" d="M1 0v16M5 0v16M9 0v16" />
            </svg>
            each line is {line}
          </span>
          {clients.some(({ lostAtUs }) => lostAtUs.length > 0) ? (
            <span className="key">
              <svg width="10" height="16" aria-hidden="true">
                <path className="stroke-bad w15 none" d="M1 0v16M5 0v16M9 0v16" />
              </svg>
              lost
            </span>
          ) : null}
        </span>
      </div>
      <div className="report-strip-box" ref={box}>
        <svg width={size.width} height={height} role="img" aria-label={stripDescription(strip)}>
          {clients.map((client, at) => (
            <g key={client.name} transform={`translate(0 ${at * row})`}>
              <g transform={`translate(${left} ${isWide ? 0 : NAME_HEIGHT})`}>
                <Saved client={client} x={x} />
              </g>
            </g>
          ))}
          <g transform={`translate(${left} 0)`}>
            <Led strip={strip} x={x} y={ledY} width={width} />
            <Playhead strip={strip} x={x} height={ledY + BAR_HEIGHT} />
          </g>
          {clients.map(({ name }, at) => (
            <Name key={name} text={name} isWide={isWide} y={at * row + LINE_HEIGHT / 2} />
          ))}
          <Name
            text={`leader of ${strip.led}`}
            isWide={isWide}
            y={isWide ? ledY + BAR_HEIGHT / 2 : ledY - LED_TOP - 6}
          />
        </svg>
        <Track strip={strip} left={left} width={width} />
      </div>
    </section>
  );
}

type Scale = (atUs: number) => number;

function Name({ text, isWide, y }: { text: string; isWide: boolean; y: number }) {
  return (
    <text className="report-name halo" y={y}>
      <title>{text}</title>
      {isWide ? fittingText(text, NAMES_ROOM) : text}
    </text>
  );
}

function Saved({ client: { savedAtUs, lostAtUs, gap }, x }: { client: ReportClient; x: Scale }) {
  const linesAt = (moments: readonly number[]): string =>
    moments.map((atUs) => `M${x(atUs).toFixed(1)} 0v${LINE_HEIGHT}`).join("");
  return (
    <>
      <path className="stroke-client w15 none" d={linesAt(savedAtUs)} />
      <path className="stroke-bad w15 none" d={linesAt(lostAtUs)} />
      {gap === null ? null : <Gap gap={gap} x={x} />}
    </>
  );
}

function Gap({ gap, x }: { gap: ReportSpan; x: Scale }) {
  const text = `${formatSeconds(gap.toUs - gap.fromUs)} gap`;
  const [from, to] = [x(gap.fromUs) + 6, x(gap.toUs) - 6];
  const middle = (from + to) / 2;
  const half = textWidth(text) / 2 + 12;
  const y = LINE_HEIGHT / 2;
  const hasRoom = to - from > 2 * half;
  return (
    <>
      <path
        className="stroke-client w15 none dash-fine"
        d={
          hasRoom
            ? `M${from} ${y}H${middle - half}M${middle + half} ${y}H${to}`
            : `M${from} ${y}H${to}`
        }
      />
      {hasRoom ? (
        <text className="report-name middle" x={middle} y={y}>
          {text}
        </text>
      ) : null}
    </>
  );
}

interface LedProps {
  readonly strip: Strip;
  readonly x: Scale;
  readonly y: number;
  readonly width: number;
}

function Led({ strip, x, y, width }: LedProps) {
  const { leads, faults } = strip;
  const middle = y + BAR_HEIGHT / 2;
  const spans = stripSpans(strip);
  const moments = spans
    .slice(1)
    .map(({ fromUs }) => fromUs)
    .filter((atUs) => faults.every((fault) => fault.atUs !== atUs));
  const marks = [
    ...moments.map((atUs) => ({ x: x(atUs), text: formatSeconds(atUs), isFault: false })),
    ...faults.map(({ atUs, text }) => ({ x: x(atUs), text, isFault: true })),
  ];
  return (
    <>
      <path className="stroke-line w15 none dash" d={`M0 ${middle}H${width}`} />
      {leads.map((lead) => (
        <rect
          key={lead.fromUs}
          className="fill-ink-2"
          x={x(lead.fromUs)}
          y={y}
          width={Math.max(1, x(lead.toUs) - x(lead.fromUs))}
          height={BAR_HEIGHT}
        />
      ))}
      {spans.map((span, at) => (
        <SpanText key={span.fromUs} span={span} x={x} y={y - 12} isFirst={at === 0} />
      ))}
      <path
        className="stroke-ink w15 none"
        d={moments.map((atUs) => `M${x(atUs)} ${y - 5}v${BAR_HEIGHT + 10}`).join("")}
      />
      <path
        className="stroke-bad w15 none"
        d={faults.map(({ atUs }) => `M${x(atUs)} -4V${y + BAR_HEIGHT + 5}`).join("")}
      />
      {placeLabels(marks, width).map((mark) => (
        <text
          key={`${mark.x} ${mark.text}`}
          className={mark.isFault ? "report-note middle fill-bad" : "report-note middle"}
          x={mark.x}
          y={y + BAR_HEIGHT + 16}
        >
          {mark.text}
        </text>
      ))}
    </>
  );
}

/** `shortText` replaces a text that does not fit. */
type TextSpan = Strip["phases"][number] & { readonly shortText?: string };

/** The labeled spans of the leader row: the leaders, or the phases of a gap if there is one. */
function stripSpans({ leads, phases, toUs }: Strip): readonly TextSpan[] {
  const [first, last] = [phases[0], phases.at(-1)];
  const all = leads.map((lead) => ({ ...lead, text: `${lead.node} leads` }));
  if (first === undefined || last === undefined) return all;
  const before = all.filter(({ fromUs }) => fromUs < first.fromUs);
  const after = { fromUs: last.toUs, toUs, text: "" };
  return [
    ...before.map((lead) => ({ ...lead, toUs: Math.min(lead.toUs, first.fromUs) })),
    ...phases.map((one) => ({ ...one, shortText: formatSeconds(one.toUs - one.fromUs) })),
    ...(after.fromUs < toUs ? [after] : []),
  ];
}

interface SpanTextProps {
  readonly span: TextSpan;
  readonly x: Scale;
  readonly y: number;
  /** The first span starts off-screen, so its text is left-aligned. */
  readonly isFirst: boolean;
}

function SpanText({
  span: { fromUs, toUs, text, shortText = text },
  x,
  y,
  isFirst,
}: SpanTextProps) {
  const [from, to] = [x(fromUs), x(toUs)];
  const fitting = [text, shortText].find((one) => textWidth(one) < to - from - 4);
  if (fitting === undefined) return null;
  return (
    <text
      className={isFirst ? "report-note" : "report-note middle"}
      x={isFirst ? from : (from + to) / 2}
      y={y}
    >
      {fitting}
    </text>
  );
}

interface PlayheadProps {
  readonly strip: Strip;
  readonly x: Scale;
  readonly height: number;
}

function Playhead({ strip: { fromUs, toUs }, x, height }: PlayheadProps) {
  const line = useRef<SVGPathElement>(null);
  useReadout((nowUs) => {
    const isIn = nowUs >= fromUs && nowUs <= toUs;
    line.current?.setAttribute("transform", `translate(${isIn ? x(nowUs).toFixed(1) : -9999} 0)`);
  });
  return <path ref={line} className="stroke-ink w2 none" d={`M0 -4V${height + 5}`} />;
}

interface TrackProps {
  readonly strip: Strip;
  readonly left: number;
  readonly width: number;
}

/** For pointers only; keyboard users have the timeline list and the time bar. */
function Track({ strip: { fromUs, toUs }, left, width }: TrackProps) {
  const { dispatch } = usePage();
  return (
    <div
      className="report-track"
      style={{ left }}
      onClick={({ nativeEvent: { offsetX } }) => {
        const atUs = fromUs + (offsetX / width) * (toUs - fromUs);
        dispatch({ kind: "seek", atUs: Math.round(atUs) });
      }}
    />
  );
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
