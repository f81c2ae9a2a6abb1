import type { LogCellView } from "@chronik/core/view";
import { memo } from "react";
import { useBrush } from "../shared/brush.ts";
import { CELL_WIDTH } from "../shared/geometry/logColumns.ts";
import { EntryCell } from "../shared/glyph/EntryCell.tsx";
import { bytesText } from "../shared/timeText.ts";
import { CELL_WORDS } from "./logText.ts";
import type { LogPlace } from "./Selected.tsx";

interface LogCellProps {
  readonly node: string;
  readonly cell: LogCellView;
  readonly x: number;
  readonly y: number;
  readonly height: number;
  /** Only one cell is in the tab order; arrow keys reach the others. */
  readonly inTabOrder: boolean;
  readonly onSelect: (place: LogPlace) => void;
}

export const LogCell = memo(function LogCell(props: LogCellProps) {
  const { node, cell, x, y, height, inTabOrder, onSelect } = props;
  const { lit, brush } = useBrush(`entry:${cell.index}`);
  const sentence =
    `entry ${cell.index} of term ${cell.term} on ${node}, ${CELL_WORDS[cell.state]}: ` +
    `${cell.command}, ${bytesText(cell.bytes)}`;
  return (
    <g
      className="pick"
      role="img"
      aria-label={sentence}
      tabIndex={inTabOrder ? 0 : -1}
      onClick={() => onSelect({ node, index: cell.index })}
      {...brush}
    >
      <title>{sentence}</title>
      <EntryCell
        x={x}
        y={y}
        width={CELL_WIDTH}
        height={height}
        term={cell.term}
        state={cell.state}
        text={String(cell.term)}
        lit={lit}
      />
    </g>
  );
});
