import type { Explanation, ExplanationSpan, ExplanationStep } from "@chronik/core/view";
import { range } from "d3-array";
import { scalePoint } from "d3-scale";
import type { Lane } from "../../../scenes/ladder/Ladder.tsx";
import type { LadderModel, LaneSpan, StepGlyph } from "../../../scenes/ladder/model.ts";
import { formatSeconds } from "../../../shared/timeText.ts";

/** The room above the first row and below the last, for messages that start or end there. */
export const MARGIN = 12;

const isClient = (lane: string): boolean => !/^n\d+$/.test(lane);

/** With room for it, a sole client has its full name. */
export function lanesOf({ lanes }: Explanation, isRoomy: boolean): readonly Lane[] {
  const isFull = isRoomy && lanes.filter(isClient).length === 1;
  return lanes.map((name) => ({
    name: isFull && isClient(name) ? `Client ${name}` : name,
    isClient: isClient(name),
  }));
}

/** Draws an explanation with one row per step. Everything between two steps is evenly spaced, in its order. */
export function stepsLadder(
  explanation: Explanation,
  rowHeight: number,
  current: number,
): LadderModel {
  const { question, lanes, steps, messages, spans } = explanation;
  const bottom = steps.length * rowHeight + 2 * MARGIN;
  const rowAt = (index: number): number => Math.round(MARGIN + (index + 0.5) * rowHeight);
  const firstUs = Math.min(
    ...steps.map(({ atUs }) => atUs),
    ...messages.map((one) => one.sentAtUs),
  );
  const lastUs = Math.max(
    ...steps.map(({ atUs }) => atUs),
    ...messages.map((one) => one.endedAtUs),
  );
  const isOpenEnded = ({ kind, toUs }: ExplanationSpan): boolean =>
    (kind === "leader" || kind === "down") && (toUs > lastUs || toUs >= question.atUs);
  const times = [
    ...messages.flatMap(({ sentAtUs, endedAtUs }) => [sentAtUs, endedAtUs]),
    ...spans.flatMap((span) => (isOpenEnded(span) ? [span.fromUs] : [span.fromUs, span.toUs])),
  ]
    .filter((atUs) => atUs >= firstUs)
    .toSorted((a, b) => a - b);

  /** Of several simultaneous steps on a lane, a message arrives at the first and leaves from the last. */
  const placeOf = (lane: string, atUs: number, isDeparture = false): number => {
    if (atUs < firstUs) return 0;
    const simultaneous = range(steps.length).filter((index) => steps[index]?.atUs === atUs);
    const own = simultaneous.filter((index) => steps[index]?.lane === lane);
    const index = own.at(isDeparture ? -1 : 0) ?? simultaneous[0];
    if (index !== undefined) return rowAt(index);
    const next = steps.filter((step) => step.atUs < atUs).length;
    const [afterUs, beforeUs] = [steps[next - 1]?.atUs ?? -1, steps[next]?.atUs ?? Infinity];
    const between = times.filter((time) => time > afterUs && time < beforeUs);
    const pixels = [next === 0 ? -MARGIN : rowAt(next - 1), Math.min(bottom, rowAt(next))];
    return Math.max(2, scalePoint(between, pixels).padding(1)(atUs) ?? 0);
  };

  /** The last earlier row with the same lane and time, or else the row's upper border. */
  const placeBefore = (index: number): number => {
    const { lane, atUs } = steps[index]!;
    const earlier = steps
      .slice(0, index)
      .findLastIndex((step) => step.lane === lane && step.atUs === atUs);
    return rowAt(earlier < 0 ? index - 0.5 : earlier);
  };

  /** A write starts at a step of its node, not at a simultaneous fault. */
  const startOf = ({ kind, lane, fromUs }: ExplanationSpan): number => {
    const index = steps.findIndex(
      (step) => step.lane === lane && step.atUs === fromUs && step.kind !== "fault",
    );
    return kind === "fsync" && index >= 0 ? rowAt(index) : placeOf(lane, fromUs);
  };

  return {
    spans: [
      ...lanes.map((_, lane): LaneSpan => ({ kind: "line", lane, from: 0, to: bottom })),
      ...spans
        .toSorted((a, b) => PAINTING_ORDER.indexOf(a.kind) - PAINTING_ORDER.indexOf(b.kind))
        .map((span): LaneSpan => ({
          kind: span.kind === "fsync" ? "write" : span.kind,
          lane: lanes.indexOf(span.lane),
          from: startOf(span),
          to: isOpenEnded(span) ? bottom : placeOf(span.lane, span.toUs),
          hue: span.term ?? "ink",
          notes: span.label === "" ? [] : [span.label, ""],
        })),
    ],
    messages: messages.map(({ from, to, sentAtUs, endedAtUs, sentBeforeStep, ...message }, id) => {
      const sent =
        sentBeforeStep === undefined ? placeOf(from, sentAtUs, true) : placeBefore(sentBeforeStep);
      return {
        ...message,
        id,
        ref: `message:${message.id}`,
        from: { lane: lanes.indexOf(from), at: sent },
        to: { lane: lanes.indexOf(to), at: Math.max(sent, placeOf(to, endedAtUs)) },
        title: `${message.label} from ${from} to ${to}`,
      };
    }),
    marks: steps.map((step, index) => ({
      lane: lanes.indexOf(step.lane),
      at: rowAt(index),
      glyph: stepGlyph(step, index, current),
      notes: step.kind === "timeout" ? ["timeout", ""] : [],
    })),
    rules: steps.map(({ atUs }, index) => ({
      kind: "time",
      at: rowAt(index),
      label: formatSeconds(atUs),
      isStrong: index === current,
    })),
  };
}

const PAINTING_ORDER: readonly ExplanationSpan["kind"][] = [
  "down",
  "silent",
  "waiting",
  "leader",
  "fsync",
];

function stepGlyph(
  { kind, tone, lane }: ExplanationStep,
  index: number,
  current: number,
): StepGlyph {
  const isBad = kind === "fault" || tone === "bad";
  return {
    kind: "step",
    number: index + 1,
    tone: isBad ? "bad" : isClient(lane) ? "client" : "ink",
    sign: kind === "elected" ? "crown" : kind === "timeout" ? "timer" : null,
    isCurrent: index === current,
  };
}
