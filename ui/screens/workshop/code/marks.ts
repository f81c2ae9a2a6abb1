import { StateEffect, StateField } from "@codemirror/state";
import type { EditorState, Extension, Range } from "@codemirror/state";
import { Decoration, EditorView, WidgetType } from "@codemirror/view";
import type { DecorationSet } from "@codemirror/view";

/** A result's place in the code. The engine reports it, so the position may be outside the text. */
export type Mark =
  | {
      readonly kind: "error";
      readonly line: number;
      readonly column: number;
      readonly text: string;
    }
  /** The line that returned `text` in the first call that differs from the reference. */
  | { readonly kind: "difference"; readonly line: number; readonly text: string };

export const setMark = StateEffect.define<Mark | null>();

/** Shows the mark until the text changes. */
export const marks: Extension = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(shown, { effects, docChanged, state }) {
    const set = effects.findLast((effect) => effect.is(setMark));
    if (set === undefined) return docChanged ? Decoration.none : shown;
    return Decoration.set(markDecorations(set.value, state), true);
  },
  provide: (field) => EditorView.decorations.from(field),
});

/** The nearest position in the text. */
export function documentOffset({ doc }: EditorState, line: number, column: number): number {
  const { from, to } = doc.line(Math.min(Math.max(Math.trunc(line) || 1, 1), doc.lines));
  return Math.min(from + Math.max(Math.trunc(column) - 1 || 0, 0), to);
}

function markDecorations(mark: Mark | null, state: EditorState): Range<Decoration>[] {
  if (mark === null) return [];
  const at = documentOffset(state, mark.line, mark.kind === "error" ? mark.column : 1);
  const line = state.doc.lineAt(at);
  const widget = new Label(`mark-${mark.kind}-text`, mark.text);
  const ranges = [
    Decoration.line({ class: `mark-${mark.kind}` }).range(line.from),
    Decoration.widget({ widget, side: 1, block: mark.kind === "error" }).range(line.to),
  ];
  if (mark.kind === "difference") {
    const sign = new Label("mark-difference-sign", "≠");
    ranges.push(Decoration.widget({ widget: sign, side: -1 }).range(line.from));
  } else if (at < line.to) {
    const end = Math.max(state.wordAt(at)?.to ?? 0, at + 1);
    ranges.push(Decoration.mark({ class: "mark-squiggle" }).range(at, end));
  }
  return ranges;
}

class Label extends WidgetType {
  readonly #className: string;
  readonly #text: string;

  constructor(className: string, text: string) {
    super();
    this.#className = className;
    this.#text = text;
  }

  toDOM(): HTMLElement {
    const label = document.createElement("span");
    label.className = this.#className;
    label.textContent = this.#text;
    // The stage gives the same information, and a screen reader should read only code here.
    label.ariaHidden = "true";
    return label;
  }
}
