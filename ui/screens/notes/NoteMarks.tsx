import type { ReactNode } from "react";
import type { RunScale } from "../../controls/time/runScale.ts";
import { usePage, useView } from "../../pageContext.ts";
import { hasTag } from "../../script.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import type { Note } from "./notes.ts";
import "./notes.css";

const MARK_PX = 24;

/** Each note's number above the track. Numbers that would cover each other move apart. */
export function NoteMarks({ scale }: { readonly scale: RunScale }): ReactNode {
  const { dispatch } = usePage();
  const notes = useView((state) => state.notes);
  const isShown = useView((state) => hasTag(state, "shown"));
  // On a fork, the numbers would cover the name of the branch that they belong to.
  const isOffScript = useView((state) => hasTag(state, "offScript"));
  if (notes == null || ((notes.isCaption || isOffScript) && !notes.isClosed)) return null;
  const { list, isClosed } = notes;
  const lefts = markLefts(list, scale);
  return list.map(({ atUs }, index) => (
    <button
      key={index}
      type="button"
      className="note-mark"
      style={{ left: lefts[index] }}
      aria-label={`Note ${index + 1}, at ${formatSeconds(atUs)}`}
      aria-current={index === notes.at && isShown && !isClosed ? "step" : undefined}
      onClick={() => dispatch({ kind: "note", intent: { kind: "open", index } })}
    >
      <span>{index + 1}</span>
    </button>
  ));
}

function markLefts(list: readonly Note[], scale: RunScale): number[] {
  const width = scale(Infinity);
  const pitch = Math.min(MARK_PX, width / list.length);
  let left = -Infinity;
  return list.map(({ atUs }, index) => {
    left = Math.min(Math.max(scale(atUs), left + pitch), width - (list.length - 1 - index) * pitch);
    return Math.round(left);
  });
}
