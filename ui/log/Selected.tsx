import { useView } from "../pageContext.ts";
import { bytesText } from "../shared/timeText.ts";
import { CELL_WORDS, snapshotText } from "./logText.ts";

/** A selection in a node's log: an entry, or the snapshot if `index` is null. */
export interface LogPlace {
  readonly node: string;
  readonly index: number | null;
}

interface SelectedProps {
  readonly place: LogPlace;
  readonly onClose: () => void;
}

/** Details of the selection, shown instead of the legend. */
export function Selected({ place: { node, index }, onClose }: SelectedProps) {
  const ref = index === null ? `snapshot:${node}` : `entry:${index}`;
  return (
    <p className="small end cut-short" role="status" data-ref={ref}>
      {index === null ? <Snapshot node={node} /> : <Entry node={node} index={index} />}{" "}
      <button
        type="button"
        className="link quiet"
        aria-label={index === null ? "Close snapshot details" : "Close entry details"}
        onClick={onClose}
      >
        ✕
      </button>
    </p>
  );
}

function Snapshot({ node }: { node: string }) {
  const log = useView((state) => state.world?.writtenLogs[node]);
  return (
    <>
      <b>snapshot</b> on {node}: {log === undefined ? "none" : snapshotText(log)}
    </>
  );
}

function Entry({ node, index }: { node: string; index: number }) {
  const cell = useView((state) =>
    state.world?.logs[node]?.cells.find((one) => one.index === index),
  );
  return (
    <>
      <b>entry {index}</b> on {node}{" "}
      {cell === undefined ? (
        <span className="quiet">is not in the log now</span>
      ) : (
        <>
          of term {cell.term}, {CELL_WORDS[cell.state]}: {cell.command},{" "}
          <span className="code">{bytesText(cell.bytes)}</span>
        </>
      )}
    </>
  );
}
