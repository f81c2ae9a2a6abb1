import { countText } from "../../shared/countText.ts";
import { isDifferent } from "./differences.ts";
import type { ComparedCell, ComparedRow } from "./differences.ts";

interface DifferenceTableProps {
  readonly label: string;
  readonly columns: readonly string[];
  readonly rows: readonly ComparedRow[];
}

/** Equal values are shown once. Different values are bold and separated by ≠. */
export function DifferenceTable({ label, columns, rows }: DifferenceTableProps) {
  return (
    <table className="differences small" aria-label={label}>
      <thead>
        <tr>
          <th scope="col">{label}</th>
          {columns.map((column) => (
            <th key={column} scope="col">
              {column}
            </th>
          ))}
        </tr>
      </thead>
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
}

function Cell({ cell }: { cell: ComparedCell }) {
  if (!isDifferent(cell)) return <td className="quiet">{short(cell.mine)}</td>;
  return (
    <td title={`${cell.mine} on this branch, ${cell.theirs} on the other`}>
      <b>
        {short(cell.mine)} <span aria-label="versus">≠</span> {short(cell.theirs)}
      </b>
    </td>
  );
}

/** Abbreviates long numbers; the cell's tooltip has the full values. */
function short(text: string): string {
  return /^\d+$/.test(text) ? countText(Number(text)) : text;
}
