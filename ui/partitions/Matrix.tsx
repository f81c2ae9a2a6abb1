import type { KeyboardEvent } from "react";
import { memo, useMemo } from "react";
import { numberOf } from "../shared/geometry/matrixLayout.ts";
import { NodeTag } from "../shared/glyph/NodeTag.tsx";
import { SmallReplica } from "../shared/glyph/SmallReplica.tsx";
import type { PageState } from "../page.ts";
import { usePage, useView } from "../pageContext.ts";
import { useSize } from "../shared/hooks/useSize.ts";
import { MatrixCounts } from "./MatrixCounts.tsx";
import { MatrixReplica } from "./MatrixReplica.tsx";
import { matrixGrid } from "./matrixGrid.ts";
import type { MatrixGrid } from "./matrixGrid.ts";
import { healthRank, partitionSentence } from "../scenes/board/labels.ts";
import { selectPartition } from "../shared/selectPartition.ts";
import { usePartitionShape } from "../scenes/board/usePartitionShape.ts";

const NO_NODES: readonly string[] = [];
const COUNTS_WIDTH = 84;
const KEY_WIDTH = 128;

/** A grid of partitions by broker, with each replica's role. */
export function Matrix({ names, isLow }: { names: readonly string[]; isLow: boolean }) {
  const nodes = useView((state) => state.world?.nodeNames ?? NO_NODES);
  const down = useView(downNodes);
  const ranks = useView(healthRanks);
  const selected = useView((state) => selectPartition(state)?.name ?? null);
  const [box, size] = useSize<HTMLDivElement>({ width: 456, height: 80 });
  const { width } = size;
  const grid = useMemo(
    () => matrixGrid(names, ranks, nodes, down, width, isLow),
    [names, ranks, nodes, down, width, isLow],
  );
  return (
    <div className="matrix" ref={box}>
      <svg
        width={width}
        height={grid.height}
        role="group"
        aria-label="Partitions by broker"
        onKeyDown={moveFocus}
      >
        {grid.columns.map(({ name, x }) => (
          <Column key={name} name={name} x={x} grid={grid} selected={name === selected} />
        ))}
        {grid.heads.map(({ text, shown, x }) => (
          <text key={text} className={grid.numbers === "beside" ? "t-m end" : "t-m"} x={x} y="8">
            <title>{text}</title>
            {shown}
          </text>
        ))}
        {nodes.map((node, at) => (
          <g key={node} data-ref={`node:${node}`}>
            <NodeTag
              node={node}
              y={grid.head + at * grid.row + grid.row / 2}
              height={Math.min(16, grid.row)}
              showsCrown={false}
            />
          </g>
        ))}
        {grid.width + COUNTS_WIDTH <= width ? <MatrixCounts x={width} grid={grid} /> : null}
        {grid.width + KEY_WIDTH + COUNTS_WIDTH <= width ? (
          <Key x={width - COUNTS_WIDTH - KEY_WIDTH + 20} grid={grid} />
        ) : null}
        <Ring grid={grid} />
      </svg>
    </div>
  );
}

const KEYS = [
  ["leader", "partition leader"],
  ["inIsr", "follower in ISR"],
  ["outOfIsr", "out of ISR"],
] as const;

function Key({ x, grid: { height } }: { x: number; grid: MatrixGrid }) {
  const shown = KEYS.slice(0, Math.floor(height / 16));
  return shown.map(([look, text], at) => {
    const y = height - (shown.length - at) * 15 + 7;
    return (
      <g key={look} aria-hidden="true">
        <SmallReplica x={x} y={y + 1} size={7} look={look} />
        <text className="t-m" x={x + 10} y={y}>
          {text}
        </text>
      </g>
    );
  });
}

function downNodes({ world }: PageState): string {
  return (world?.nodeNames ?? NO_NODES)
    .map((name) => world?.nodes[name])
    .map((node) => (node?.process === "running" && !node.isOutOfService ? "0" : "1"))
    .join("");
}

function healthRanks({ world }: PageState): string {
  return (world?.partitionNames ?? NO_NODES)
    .map((name) => healthRank(world?.partitions[name]))
    .join("");
}

/** Only one column is in the tab order; arrow keys reach the others. */
function moveFocus(event: KeyboardEvent<SVGSVGElement>): void {
  if (event.defaultPrevented) return;
  const columns = [...event.currentTarget.querySelectorAll<SVGGElement>("[role=button]")];
  const at = columns.findIndex((column) => column === document.activeElement);
  const targets: Readonly<Record<string, number>> = {
    ArrowRight: at + 1,
    ArrowLeft: at - 1,
    Home: 0,
    End: columns.length - 1,
  };
  const next = columns[targets[event.key] ?? -1];
  if (next === undefined) return;
  event.preventDefault();
  event.stopPropagation();
  next.focus();
  next.dispatchEvent(new MouseEvent("click", { bubbles: true }));
}

interface ColumnProps {
  readonly name: string;
  readonly x: number;
  readonly grid: MatrixGrid;
  readonly selected: boolean;
}

const Column = memo(function Column({ name, x, grid, selected }: ColumnProps) {
  const { dispatch } = usePage();
  const partition = usePartitionShape(name);
  if (partition === undefined) return null;

  const select = (): void => dispatch({ kind: "selectPartition", partition: name });
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    select();
  };
  const { pitch, head, row, nodes, down } = grid;
  const size = Math.min(
    Math.max(6, Math.floor(row * 0.45)),
    pitch - (pitch < 3 ? 0.5 : pitch < 10 ? 1 : 2),
  );
  const yOf = (at: number): number => head + at * row + row / 2;
  // The dots for brokers without a replica share one path, because there can be hundreds.
  const empty = nodes
    .map((node, at) => (partition.replicas.includes(node) ? "" : `M${x} ${yOf(at)}h0`))
    .join("");
  return (
    <g
      className="pick"
      role="button"
      tabIndex={selected ? 0 : -1}
      aria-pressed={selected}
      aria-label={partitionSentence(partition)}
      onClick={select}
      onKeyDown={onKeyDown}
      data-ref={`partition:${name}`}
    >
      <title>{partitionSentence(partition)}</title>
      <rect className={selected ? "fill-selected" : "hit"} {...columnBox(x, grid)} />
      {grid.numbers === "none" ? null : (
        <text
          className={selected ? "t-s middle" : "t-2 middle"}
          x={x}
          y={grid.numbers === "under" ? 22 : 8}
        >
          {numberOf(name)}
        </text>
      )}
      <path className="stroke-hair none round" strokeWidth={Math.min(3, size / 2)} d={empty} />
      {nodes.map((node, at) =>
        partition.replicas.includes(node) ? (
          <MatrixReplica
            key={node}
            partition={partition}
            node={node}
            isDown={down[at] === "1"}
            x={x}
            y={yOf(at)}
            size={size}
          />
        ) : null,
      )}
      {partition.belowMinIsr || partition.offline ? (
        <rect
          className="stroke-bad w15 none"
          x={x - Math.min(size / 2 + 4, pitch / 2)}
          y={head - 2}
          width={Math.min(size + 8, pitch)}
          height={nodes.length * row + 2}
          rx="3"
        />
      ) : null}
    </g>
  );
});

function columnBox(x: number, { pitch, height }: MatrixGrid) {
  return { x: x - pitch / 2, y: -2, width: pitch, height: height + 4, rx: 4 };
}

/** Highlights the column of the partition that is hovered in any panel. */
function Ring({ grid }: { grid: MatrixGrid }) {
  const brush = useView((state) => state.brush);
  const column = grid.columns.find(({ name }) => brush === `partition:${name}`);
  if (column === undefined) return null;
  return <rect className="stroke-ink w2 none" {...columnBox(column.x, grid)} />;
}
