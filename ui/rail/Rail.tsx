import { Announcer } from "./Announcer.tsx";
import { NodeActions } from "./NodeActions.tsx";
import { Try } from "./Try.tsx";

/** The Lab's sidebar: a suggestion, the selected node's actions, and events. */
export function Rail() {
  return (
    <aside className="rail">
      <Try />
      <NodeActions />
      <Announcer />
    </aside>
  );
}
