import { Crown } from "./Crown.tsx";
import { SmallReplica } from "./SmallReplica.tsx";

/** The controller's mark, for use in a line of text. */
export function CrownIcon() {
  return (
    <svg className="role-icon" width="12" height="9" aria-hidden="true">
      <Crown x={6} y={8} small />
    </svg>
  );
}

/** The partition leader's mark, for use in a line of text. */
export function PennantIcon() {
  return (
    <svg className="role-icon" width="10" height="14" aria-hidden="true">
      <SmallReplica x={4} y={10} size={7} look="leader" />
    </svg>
  );
}
