import type { LogRowView, MessageView } from "@chronik/core/view";
import type { ReactNode } from "react";
import { useView } from "../../../pageContext.ts";
import { NodeMark } from "../../../scenes/board/Logs.tsx";
import { lastColumns, termAt } from "../../../scenes/board/logColumns.ts";
import { EntryName, Tile } from "../../../scenes/board/marks.tsx";
import { roleLine } from "../../../scenes/cluster/memberWords.ts";

const COLUMNS = 5;

/** The current logs of a message's sender and receiver, around the entry that the message refers to. */
export function ComparedLogs({ message }: { readonly message: MessageView }): ReactNode {
  const { flight, fields, decision, isPreview } = message;
  const logs = useView(({ world }) =>
    world?.raft.followed?.group === flight.group ? world?.logs : null,
  );
  const [sender, receiver] = [logs?.[flight.from], logs?.[flight.to]];
  if (sender === undefined || receiver === undefined || flight.term === 0) return null;
  const named =
    fields["prevLogIndex"] ?? fields["lastLogIndex"] ?? fields["index"] ?? fields["leaderCommit"];
  const focus = decision?.kind === "conflictFound" ? decision.index : Number(named ?? Infinity);
  const last = Math.min(focus + 2, Math.max(sender.lastIndex, receiver.lastIndex));
  const indexes = lastColumns(Math.max(last, COLUMNS), COLUMNS).map(({ to }) => to);
  const isCarried = (index: number): boolean =>
    !flight.answer && index > (flight.logIndex ?? 0) && index <= (flight.lastIndex ?? 0);
  // After the delivery, the logs no longer show what was compared.
  const mismatch = isPreview ? mismatchOf(decision) : null;
  const column = (index: number): string | undefined =>
    index === focus ? "is-compared" : undefined;
  const row = (log: LogRowView): ReactNode => (
    <tr>
      <th scope="row">
        <Member name={log.node} />
      </th>
      {indexes.map((index) => (
        <td key={index} className={column(index)} data-commit={index === log.commit || undefined}>
          {index > log.lastIndex ? null : (
            <Entry log={log} index={index} isFocus={index === focus} />
          )}
        </td>
      ))}
    </tr>
  );
  return (
    <section aria-label="Compared logs">
      <h2>
        <b>Logs</b> {isPreview ? "" : "now"}
      </h2>
      <table className="message-logs">
        <tbody>
          <tr>
            <th scope="col">index</th>
            {indexes.map((index) => (
              <th key={index} scope="col" className={column(index)}>
                {index}
              </th>
            ))}
          </tr>
          {row(sender)}
          <tr>
            <td />
            {indexes.map((index) => (
              <td key={index} className={column(index)}>
                {index === focus && mismatch !== null ? (
                  <b className="tone-bad">{mismatch}</b>
                ) : isPreview && isCarried(index) ? (
                  "in flight"
                ) : null}
              </td>
            ))}
          </tr>
          {row(receiver)}
        </tbody>
      </table>
    </section>
  );
}

function mismatchOf(decision: MessageView["decision"]): string | null {
  if (decision?.kind === "conflictFound")
    return `${decision.conflictingTerm} ≠ ${decision.existingTerm}`;
  if (decision?.kind !== "appendRejected") return null;
  return decision.ownTerm === 0 ? "missing" : `${decision.logTerm} ≠ ${decision.ownTerm}`;
}

function Member({ name }: { readonly name: string }): ReactNode {
  const node = useView(({ world }) => world?.nodes[name]);
  if (node === undefined) return null;
  return (
    <div>
      <span className="board-node" role="img" aria-label={name}>
        <NodeMark node={name} />
      </span>
      <span>
        <b>{roleLine(node, ["Raft leader"]).texts[0]}</b> term {node.term}
      </span>
    </div>
  );
}

function Entry({
  log,
  index,
  isFocus,
}: {
  log: LogRowView;
  index: number;
  isFocus: boolean;
}): ReactNode {
  const term = termAt(log, index);
  const cell = log.cells.find((one) => one.index === index);
  return (
    <Tile
      look={index > log.persistedIndex ? "unsynced" : isFocus && term > 0 ? "solid" : "pale"}
      hue={term || "ink"}
    >
      <span>
        {term === 0 ? (
          "…"
        ) : (
          <>
            term <b>{term}</b>
          </>
        )}
      </span>
      {cell === undefined ? null : <EntryName cell={cell} />}
    </Tile>
  );
}
