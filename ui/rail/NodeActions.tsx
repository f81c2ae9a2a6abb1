import type { Command } from "../controls/command/command.ts";
import { cutCommands, processCommands } from "../controls/command/processCommands.ts";
import { openOverlay } from "../controls/gesture/overlay.ts";
import { NodePill } from "../shared/glyph/NodePill.tsx";
import type { PageState } from "../page.ts";
import { usePage, useView } from "../pageContext.ts";

/** Buttons for the most common actions on the selected node, plus one for its menu. */
export function NodeActions() {
  const { store } = usePage();
  const name = useView((state) => state.selectedNode);
  useView(situation);
  const commands = railCommands(store.getState());
  return (
    <section className="actions" aria-label={`Actions on ${name}`}>
      <h2>
        <NodePill node={name} /> <span className="small quiet">selected</span>
      </h2>
      <div className="buttons">
        {commands.map((command) => (
          <Action key={command.id} command={command} />
        ))}
        <button
          type="button"
          className="button spread"
          aria-label={`More actions on ${name}`}
          aria-haspopup="menu"
          onClick={({ currentTarget }) => {
            const at = currentTarget.getBoundingClientRect();
            openOverlay({ kind: "menu", ref: `node:${name}`, at });
          }}
        >
          More <span className="quiet">…</span>
        </button>
      </div>
    </section>
  );
}

/**
 * The commands to power off or restart, time out, and isolate or reconnect a node. A real broker has only
 * process commands, if any.
 */
function railCommands(state: PageState): readonly Command[] {
  const node = state.world?.nodes[state.selectedNode];
  if (node === undefined) return [];
  const process = processCommands(node, state);
  if (state.realBrokers) {
    return state.realBrokers === "owned"
      ? process.filter(({ disabledReason }) => disabledReason === null)
      : [];
  }
  const power = node.process === "running" ? "kill" : "restart";
  return [...process, ...cutCommands(node, state)].filter(({ id }) =>
    [power, "timeOut", "cut"].some((kind) => id === `${kind}:${node.name}`),
  );
}

/** A key that changes whenever the buttons' labels do. */
function situation({ world, selectedNode }: PageState): string {
  const node = world?.nodes[selectedNode];
  const cut = world?.cuts.some(({ nodes }) => nodes.includes(selectedNode));
  return `${node?.process} ${node?.isPaused} ${cut}`;
}

function Action({ command }: { command: Command }) {
  const { dispatch } = usePage();
  const { name, short, key, disabledReason, does } = command;
  return (
    <button
      type="button"
      className="button spread"
      aria-label={name}
      title={disabledReason ?? name}
      {...(key === undefined ? {} : { "aria-keyshortcuts": key })}
      disabled={disabledReason !== null}
      onClick={() => {
        for (const effect of does) if (effect.kind === "intent") dispatch(effect.intent);
      }}
    >
      {short}
      {key === undefined ? null : <kbd>{key}</kbd>}
    </button>
  );
}
