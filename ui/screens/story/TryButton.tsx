import type { ActionBody, SuggestedAction } from "@chronik/core/view";
import type { PageState } from "../../page.ts";
import { usePage, useView } from "../../pageContext.ts";

/** Performs the suggested action and shows its shortcut. */
export function TryButton({ action }: { action: SuggestedAction }) {
  const { dispatch } = usePage();
  const key = useView((state) => keyFor(action, state));
  return (
    <button
      type="button"
      className="button primary spread"
      aria-label={`Try: ${action.label}`}
      onClick={() => dispatch(action)}
    >
      {action.label}
      {key === null ? null : <kbd>{key}</kbd>}
    </button>
  );
}

/** The action's shortcut; null unless the action targets the selected node. */
function keyFor(suggested: SuggestedAction, { world, selectedNode }: PageState): string | null {
  if (suggested.kind !== "act") return null;
  const { action } = suggested;
  const key = KEYS.get(action.kind) ?? null;
  const node = "nodes" in action ? action.nodes?.[0] : "node" in action ? action.node : null;
  return node === world?.nodes[selectedNode]?.id ? key : null;
}

const KEYS: ReadonlyMap<ActionBody["kind"], string> = new Map([
  ["kill", "K"],
  ["restart", "R"],
  ["timeOut", "T"],
  ["cut", "P"],
  ["heal", "P"],
]);
