import type { EntryGroupView } from "@chronik/core/view";
import { memo } from "react";
import type { ReactNode } from "react";
import { useView } from "../../pageContext.ts";
import { byWeight } from "./logColumns.ts";
import { brushedEntry } from "./marks.tsx";

const GROUPS_MAX = 4;

/** The entries since the last action, in a few words each. Plain Raft's cells already say everything. */
export const Caption = memo(function Caption(): ReactNode {
  const recent = useView(({ world }) =>
    world?.raft.followed?.isPlain || world?.log.columns.length === 0
      ? undefined
      : world?.log.recent,
  );
  if (recent === undefined || recent.isSetup) return null;
  const { groups } = recent;
  const kept = groups.toSorted(byWeight).slice(0, GROUPS_MAX);
  return (
    <div className="board-caption" role="group" aria-label="Newest entries">
      {groups
        .filter((group) => kept.includes(group))
        .map((group) => (
          <Group key={group.indexes[0]} group={group} isMain={group === kept[0]} />
        ))}
      {kept.some(({ isCommitted }) => !isCommitted) ? <i>not committed</i> : null}
      {groups.length === 0 ? "No new entries since the last action." : null}
    </div>
  );
});

function Group({
  group: { indexes, text, isCommitted },
  isMain,
}: {
  readonly group: EntryGroupView;
  readonly isMain: boolean;
}): ReactNode {
  const lit = useView((state) => indexes.includes(brushedEntry(state)));
  const [start, name, end] = text;
  const numbers = indexesText(indexes);
  const label = `${indexes.length === 1 ? "Entry" : "Entries"} ${numbers}${isCommitted ? "" : ", not committed"}: ${text.join("")}`;
  return (
    <span
      className={`${isCommitted ? "" : "is-tentative"} ${isMain ? "is-main" : ""}`}
      role="img"
      aria-label={label}
      title={label}
      data-ref={`entry:${indexes[0]}`}
      tabIndex={-1}
    >
      <span className={lit ? "board-tag lit" : "board-tag"}>{numbers}</span>
      {start}
      {name === undefined ? null : (
        <span className={end === undefined ? "cut-short" : "cut-short is-inner"} translate="no">
          {name}
        </span>
      )}
      {end}
    </span>
  );
}

/** "13", "14–16", "14, 16, 17", or "23…27" for many with gaps. */
function indexesText(indexes: readonly number[]): string {
  const [first, last] = [indexes[0]!, indexes.at(-1)!];
  if (first < last && last - first + 1 === indexes.length) return `${first}–${last}`;
  return indexes.length <= 3 ? indexes.join(", ") : `${first}…${last}`;
}
