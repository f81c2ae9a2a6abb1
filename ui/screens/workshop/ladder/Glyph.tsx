import type { LadderGlyph, LogCell } from "@chronik/core/workshop";
import type { ReactNode } from "react";
import { Crown } from "../../../shared/glyph/Crown.tsx";
import { EntryCell } from "../../../shared/glyph/EntryCell.tsx";
import { termClass } from "../../../shared/glyph/hues.ts";
import { NodeFace } from "../../../scenes/marks/NodeFace.tsx";
import { Pennant } from "../../../scenes/marks/Pennant.tsx";
import { CELL_WIDTH, pillText, widthOf } from "./geometry.ts";

interface GlyphProps {
  readonly glyph: LadderGlyph;
  /** A partition's leader has a pennant instead of a crown. */
  readonly isReplica: boolean;
}

/** A mark on a lane, centered on the origin. */
export function Glyph({ glyph, isReplica }: GlyphProps): ReactNode {
  const width = widthOf(glyph);
  switch (glyph.kind) {
    case "node":
      return <Node node={glyph} isReplica={isReplica} />;
    case "cells":
      return glyph.cells.map((cell, at) => (
        <Cell
          key={at}
          cell={cell}
          x={at * (CELL_WIDTH + 1) - width / 2}
          y={-10}
          width={CELL_WIDTH}
          height={20}
        />
      ));
    case "result":
    case "tag":
      return (
        <g className={`ladder-${glyph.kind}`}>
          <rect x={-width / 2} y={-9} width={width} height={18} rx={glyph.kind === "tag" ? 3 : 9} />
          <text className="middle">{pillText(glyph.text)}</text>
        </g>
      );
    case "synced":
      return <rect className={termClass(glyph.term)} x={-6} y={-4} width={12} height={9} rx={2} />;
  }
}

interface NodeProps {
  readonly node: Extract<LadderGlyph, { kind: "node" }>;
  readonly isReplica: boolean;
}

function Node({ node: { term, role, condition }, isReplica }: NodeProps): ReactNode {
  const shape = (half: number, className: string): ReactNode => (
    <circle className={className} r={half} />
  );
  if (condition !== "up") {
    return (
      <g className={condition === "paused" ? "mark-quiet" : "mark-bad"}>
        {shape(11, condition === "down" ? "fill-stage" : "fill-stage ladder-outline")}
        <NodeFace text="" condition={condition} half={condition === "down" ? 18 : 12} />
      </g>
    );
  }
  const ring = RINGS[role];
  return (
    <>
      {shape(ring === null ? 12 : 15, "fill-stage")}
      {ring === null ? null : shape(13, `none w15 ${ring}`)}
      {shape(10, termClass(term))}
      <text className={`cell-term on-${termClass(term)}`}>{term}</text>
      {role !== "leader" ? null : isReplica ? (
        <Pennant x={0} y={-13} height={10} />
      ) : (
        <>
          <rect className="fill-stage" x={-3} y={-24} width={6} height={9} />
          <Crown x={0} y={-15} small />
        </>
      )}
    </>
  );
}

const RINGS = {
  follower: null,
  preCandidate: "stroke-ink dash-fine",
  candidate: "stroke-ink dash",
  leader: "stroke-ink",
  outOfIsr: "stroke-line dash-tiny",
} as const;

interface CellProps {
  readonly cell: Pick<LogCell, "term" | "state">;
  /** The top left corner. */
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** An entry or record, labelled with its term. Until it is committed, it sits in a dashed slot. */
export function Cell({ cell: { term, state }, ...box }: CellProps): ReactNode {
  const { x, y, width, height } = box;
  const entry = { term, text: String(term), lit: false };
  const label = (className: string, text: string): ReactNode => (
    <text className={`cell-term ${className}`} x={x + width / 2} y={y + height / 2}>
      {text}
    </text>
  );
  const slot = <rect className="fill-stage stroke-line slot" {...box} rx={3} />;
  switch (state) {
    case "committed":
      return <EntryCell {...box} {...entry} state="committed" />;
    case "unsynced":
      return <EntryCell {...box} {...entry} state="memory" />;
    case "uncommitted":
      return (
        <>
          {slot}
          <EntryCell
            x={x + 2.5}
            y={y + 2.5}
            width={width - 5}
            height={height - 5}
            {...entry}
            state="disk"
          />
        </>
      );
    case "removed":
      return (
        <>
          <rect className="ladder-removed" {...box} rx={3} />
          {label("fill-bad", entry.text)}
        </>
      );
    case "missing":
      return slot;
    case "compacted":
      return (
        <>
          <rect className="fill-hair" {...box} rx={3} />
          {label("fill-ink-2", "…")}
        </>
      );
  }
}
