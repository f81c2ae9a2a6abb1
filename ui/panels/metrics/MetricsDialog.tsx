import { useState } from "react";
import { Dialog } from "../notice/Dialog.tsx";
import { useView } from "../../pageContext.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import { metricRows } from "./metrics.ts";
import { LogSizes } from "./LogSizes.tsx";

/** Metrics and their change since a baseline, which can be in this run or in another branch. */
export function MetricsDialog({ onClose }: { onClose: () => void }) {
  const world = useView((state) => state.world);
  const [chosen, setChosen] = useState(world);
  const was = chosen ?? world;
  if (world === null || was === null) return null;
  return (
    <Dialog name="Metrics" title="Metrics" className="figures-sheet" onClose={onClose}>
      <table className="facts-table figures small">
        <thead>
          <tr>
            <td />
            <th scope="col">{formatSeconds(was.nowUs)}</th>
            <th scope="col">now</th>
            <th scope="col">change</th>
          </tr>
        </thead>
        <tbody>
          {metricRows(was, world).map(({ name, was: before, now, change }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>{before}</td>
              <td>{now}</td>
              <td>{change}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <LogSizes />
      <button type="button" className="button" onClick={() => setChosen(world)}>
        Reset baseline
      </button>
    </Dialog>
  );
}
