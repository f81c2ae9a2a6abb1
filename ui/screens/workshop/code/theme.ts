import { EditorView } from "@codemirror/view";

/** The page's style sheet does not reach into the editor's shadow root, but its tokens do. */
export const THEME = EditorView.theme({
  "&": { height: "100%", color: "var(--ink)" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { font: "400 13px/24px var(--font-mono)", overflow: "visible" },
  ".cm-content": { padding: "0 0 8px", caretColor: "var(--ink)", minWidth: "0" },
  ".cm-line": {
    padding: "0 var(--space-2) 0 var(--hang)",
    textIndent: "calc(-1 * var(--hang))",
  },
  ".cm-gutters": {
    position: "relative",
    zIndex: "0",
    background: "none",
    border: "0",
    color: "var(--ink-secondary)",
  },
  ".cm-lineNumbers .cm-gutterElement": {
    width: "var(--code-gutter)",
    padding: "0 calc(var(--code-gutter) / 4) 0 0",
    fontSize: "11px",
  },
  ".cm-activeLine, .cm-activeLineGutter": { background: "none" },
  "&.cm-focused .cm-activeLine, &.cm-focused .cm-activeLineGutter": {
    background: "var(--surface-selected)",
  },
  "&.cm-focused .cm-matchingBracket": {
    background: "none",
    boxShadow: "0 1px var(--line-graphic)",
  },
  "&.cm-focused .cm-nonmatchingBracket": { background: "none" },
  ".cm-specialChar": { color: "var(--status-bad)" },
  ".keyword": { fontWeight: "700" },
  ".quiet": { color: "var(--ink-secondary)" },

  ".cm-line.mark-error, .cm-line.mark-difference, .mark-error-text": {
    background: "var(--surface-selected)",
    boxShadow: "calc(-1 * var(--code-gutter)) 0 var(--surface-selected)",
  },
  ".mark-squiggle": {
    textDecoration: "underline wavy var(--status-warn)",
    textDecorationSkipInk: "none",
    textUnderlineOffset: "4px",
  },
  ".mark-error-text": {
    display: "block",
    padding: "2px var(--space-4) 6px",
    font: "var(--text-small-strong)",
    color: "var(--status-warn)",
  },
  ".mark-difference-sign": {
    position: "absolute",
    zIndex: "1",
    left: "10px",
    width: "18px",
    marginTop: "3px",
    borderRadius: "4px",
    font: "600 13px/18px var(--font-mono)",
    textAlign: "center",
    textIndent: "0",
    background: "var(--surface-inverse)",
    color: "var(--ink-inverse)",
  },
  ".mark-difference::after": { content: '""', display: "block", clear: "both" },
  ".mark-difference-text": {
    display: "var(--code-value-display, block)",
    float: "right",
    maxWidth: "22ch",
    margin: "2px calc(var(--workshop-pad) - var(--space-2)) 2px var(--space-2)",
    padding: "0 var(--space-2)",
    overflow: "hidden",
    borderRadius: "10px",
    boxShadow: "inset 0 0 0 1.5px",
    font: "700 12px/20px var(--font-mono)",
    textIndent: "0",
    textOverflow: "ellipsis",
    whiteSpace: "nowrap",
    background: "var(--surface-stage)",
    color: "var(--status-bad)",
  },

  ".cm-tooltip": {
    border: "0",
    borderRadius: "var(--radius-control)",
    boxShadow: "0 0 0 1px var(--line-hairline), 0 8px 24px var(--shadow-menu)",
    background: "var(--surface-stage)",
  },
  ".cm-tooltip.cm-tooltip-autocomplete > ul": {
    maxWidth: "min(480px, 90vw)",
    maxHeight: "176px",
    padding: "var(--space-1)",
    font: "var(--text-code)",
  },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li": {
    padding: "var(--space-1) var(--space-2)",
    borderRadius: "var(--radius-cell)",
    lineHeight: "16px",
  },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]": {
    background: "var(--surface-inverse)",
    color: "var(--ink-inverse)",
  },
  ".cm-completionMatchedText": { textDecoration: "none", fontWeight: "700" },
  ".cm-completionDetail": { marginLeft: "var(--space-3)", fontStyle: "normal", opacity: "0.8" },
  ".cm-tooltip.cm-completionInfo": { padding: "var(--space-2)", font: "var(--text-small)" },
});
