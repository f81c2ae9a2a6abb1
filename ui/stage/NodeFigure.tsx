import type { NodeView, TimerView } from "@chronik/core/view";
import { useRef } from "react";
import type { RingLayout } from "../shared/geometry/ringLayout.ts";
import { timerFraction } from "../shared/geometry/timerArc.ts";
import { Crown } from "../shared/glyph/Crown.tsx";
import { hatchClass, termClass } from "../shared/glyph/hues.ts";
import { useReadout } from "../shared/hooks/useMotion.ts";
import { VoteDots } from "./VoteDots.tsx";

interface NodeFigureProps {
  readonly node: NodeView;
  readonly size: NodeSize;
}
type NodeSize = Pick<RingLayout, "nodeRadius" | "outlineRadius">;

/** A node, centered on the origin. Its color and number show the term, and its fill and outline show the role. */
export function NodeFigure({ node, size }: NodeFigureProps) {
  const process = node.isOutOfService ? "stopped" : node.process;
  return process === "running" ? (
    <Running node={node} size={size} />
  ) : (
    <Down process={process} radius={size.nodeRadius} />
  );
}

function Running({ node, size }: NodeFigureProps) {
  const isCandidate = node.role === "candidate";
  const isAlone = node.membership === "standalone";
  const votes = isAlone || node.membership === "voter";
  const { nodeRadius, outlineRadius } = size;
  return (
    <>
      {votes ? <Outline node={node} radius={outlineRadius} /> : null}
      {node.role === "leader" ? <Crown x={0} y={-outlineRadius - 4} /> : null}
      {/* Links must not show through a pale node. */}
      {isTinted(node) ? <circle className="fill-stage" r={nodeRadius} /> : null}
      {votes ? (
        <circle className={fillClass(node)} r={nodeRadius} />
      ) : (
        <Learner node={node} size={size} />
      )}
      {node.isPaused ? <circle className="fill-stage" r={nodeRadius * 0.56} /> : null}
      <text
        className={`node-term ${sizeClass(nodeRadius)} ${node.isPaused || isTinted(node) ? "" : `on-${termClass(node.term)}`}`}
        y={isCandidate ? -nodeRadius * 0.12 : 0.5}
      >
        {isAlone ? null : node.term}
      </text>
      {isCandidate && !node.isPaused ? <VoteDots node={node} radius={nodeRadius} /> : null}
      {node.isPaused ? <PauseBadge at={outlineRadius * 0.71} /> : null}
    </>
  );
}

/** A paused node is hatched, because a crash would lose its in-memory state. */
function fillClass(node: NodeView): string {
  if (node.isPaused) return hatchClass(node.term);
  const hue = termClass(node.term);
  return isTinted(node) ? `${hue} tinted stroke-${hue} w2` : hue;
}

/** Followers are pale, so that the leader and the candidates stand out. */
const isTinted = ({ role, membership }: NodeView): boolean =>
  (role === "follower" || role === "preCandidate") && membership !== "standalone";

function PauseBadge({ at }: { at: number }) {
  return (
    <g transform={`translate(${at} ${-at})`}>
      <circle className="fill-ink" r="9" />
      <path className="stroke-inverse w2 none" d="M-2.5-4v8M2.5-4v8" />
    </g>
  );
}

/** A learner is drawn as a square. It replicates the log but does not vote. */
function Learner({ node, size }: NodeFigureProps) {
  const outline = size.outlineRadius * 0.9;
  const half = size.nodeRadius * 0.9;
  return (
    <>
      <rect className="stroke-hair w3 none" rx="9" {...square(outline)} />
      <rect className={fillClass(node)} rx="6" {...square(half)} />
    </>
  );
}

const square = (half: number) => ({ x: -half, y: -half, width: 2 * half, height: 2 * half });

function Outline({ node, radius }: { node: NodeView; radius: number }) {
  switch (node.role) {
    case "leader":
      return <circle className="stroke-ink w3 none" r={radius} />;
    case "candidate":
      return <circle className="stroke-ink w3 none dash-candidate" r={radius} />;
    case "preCandidate":
      return <circle className="stroke-ink w3 none dash-pre" r={radius} />;
    case "follower":
      return (
        <>
          <circle className="stroke-hair w3 none" r={radius} />
          {node.timer === null ? null : <TimerArc timer={node.timer} radius={radius} />}
          {node.pausedTimer === null ? null : (
            <PausedArc timer={node.pausedTimer} radius={radius} />
          )}
        </>
      );
  }
}

/** The timer arc's resolution. The ring is at most 250 pixels long. */
const RING_STEPS = 500;

const ARC = { pathLength: 1, strokeDasharray: "1 1", transform: "rotate(-90)" };

function TimerArc({ timer, radius }: { timer: TimerView; radius: number }) {
  const arc = useRef<SVGCircleElement>(null);
  useReadout((nowUs) => {
    // Round to half a pixel, because smaller steps would repaint the node on every frame.
    const offset = `${1 - Math.round(timerFraction(timer, nowUs) * RING_STEPS) / RING_STEPS}`;
    if (arc.current === null || arc.current.style.strokeDashoffset === offset) return;
    arc.current.style.strokeDashoffset = offset;
  });
  return <circle {...ARC} ref={arc} className="stroke-ink-2 w3 none" r={radius} />;
}

type PausedTimer = NonNullable<NodeView["pausedTimer"]>;

/** A paused node's remaining timeout is frozen. */
function PausedArc({ timer, radius }: { timer: PausedTimer; radius: number }) {
  const offset = 1 - Math.min(1, timer.leftUs / timer.longestUs);
  return <circle {...ARC} className="stroke-line w3 none" r={radius} strokeDashoffset={offset} />;
}

function Down({ process, radius }: { process: "crashed" | "stopped"; radius: number }) {
  if (process === "stopped") {
    return (
      <>
        <circle className="stroke-bad w2 fill-stage" r={radius} />
        <path className="stroke-bad w2 none round" d="M0-11.5V2" />
        <circle className="fill-bad" cy="10" r="1.8" />
      </>
    );
  }
  return (
    <>
      <circle className="stroke-line w15 dash-down fill-stage" r={radius} />
      <path className="stroke-bad w2 none round" d="M-9-9 9 9M9-9-9 9" />
    </>
  );
}

function sizeClass(radius: number): string {
  if (radius >= 34) return "";
  return radius >= 24 ? "medium" : "small";
}
