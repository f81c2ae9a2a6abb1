import { isEqual } from "@chronik/core/base";
import { memo } from "react";
import { countText } from "../../shared/countText.ts";
import { isDifferent } from "./differences.ts";
import type { ComparedCell, ComparedRow } from "./differences.ts";
import { TableHead } from "../../shared/TableHead.tsx";

interface DifferenceTableProps {
  readonly label: string;
  readonly heading: string;
  readonly columns: readonly string[];
  readonly rows: readonly ComparedRow[];
}

/** Equal values are shown once. Otherwise an arrow leads to the current value. */
export const DifferenceTable = memo(function DifferenceTable({
  label,
  heading,
  columns,
  rows,
}: DifferenceTableProps) {
  return (
    <table aria-label={label}>
      <TableHead columns={[heading, ...columns]} />
      <tbody>
        {rows.map(({ name, cells }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            {cells.map((cell, at) => (
              <Cell key={columns[at]} cell={cell} />
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}, isEqual);

function Cell({ cell }: { cell: ComparedCell }) {
  if (!isDifferent(cell)) return <td className="quiet">{short(cell.mine)}</td>;
  return (
    <td title={`From ${cell.theirs} to ${cell.mine}`}>
      <span className="quiet">{short(cell.theirs)} →</span> <mark>{short(cell.mine)}</mark>
    </td>
  );
}

/** Abbreviates long numbers; the cell's tooltip has the full values. */
function short(text: string): string {
  return /^\d+$/.test(text) ? countText(Number(text)) : text;
}
