import type { RichText } from "@chronik/core/view";
import { Fragment } from "react";
import type { MouseEvent, ReactNode } from "react";
import { useBrush } from "../brush.ts";
import { openOverlay } from "../../controls/gesture/overlay.ts";
import { usePage } from "../../pageContext.ts";
import { isInLab } from "../../route.ts";

interface RichProps {
  readonly text: RichText;
  /** Renders the plain text between objects. */
  readonly plain?: (text: string) => ReactNode;
}

/** Text in which every object is clickable, and is highlighted in all panels on hover. */
export function Rich({ text, plain = (words) => words }: RichProps) {
  return text.map((part, i) =>
    part.ref === null ? (
      <Fragment key={i}>{plain(part.text)}</Fragment>
    ) : (
      <ObjectButton key={i} text={part.text} id={part.ref} />
    ),
  );
}

/** Selects or opens an object. For a term or an entry, shows the definition instead. */
function ObjectButton({ text, id }: { text: string; id: string }) {
  const { dispatch, store } = usePage();
  const { lit, brush } = useBrush(id);
  const [kind = "", name = ""] = id.split(":");
  const isWord = kind === "term" || kind === "entry";
  const press = ({ currentTarget }: MouseEvent): void => {
    const isLab = isInLab(store.getState());
    if (kind === "node" && isLab)
      dispatch({ kind: "select", selection: { kind: "log", node: name } });
    else if (kind === "partition" && isLab)
      dispatch({ kind: "select", selection: { kind, partition: name } });
    else if (kind === "node") dispatch({ kind: "selectNode", node: name });
    else if (kind === "partition") dispatch({ kind: "selectPartition", partition: name });
    else if (kind === "request") {
      dispatch({ kind: "inspect", what: { kind: "request", id: Number(name) } });
    } else {
      const at = currentTarget.getBoundingClientRect();
      openOverlay(isWord ? { kind: "define", word: kind, at } : { kind: "menu", ref: id, at });
    }
  };
  return (
    <button
      type="button"
      className={`${isWord ? "term-word" : "noun"}${lit ? " lit" : ""}`}
      onClick={press}
      {...brush}
    >
      {text}
    </button>
  );
}
