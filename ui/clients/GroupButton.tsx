import type { ActionOf } from "@chronik/core/view";
import { useAct, useView } from "../pageContext.ts";

/** Rebalances a group or expires a member. Real brokers support neither. */
export function GroupButton({ action }: { action: ActionOf<"rebalance" | "expireMember"> }) {
  const act = useAct();
  const isReal = useView(({ realBrokers }) => realBrokers != null);
  if (isReal) return null;
  const [verb, object] =
    action.kind === "rebalance"
      ? ["Rebalance", `group ${action.group}`]
      : ["Expire", action.member];
  return (
    <button
      type="button"
      className="button small-button"
      aria-label={`${verb} ${object}`}
      onClick={() => act(action)}
    >
      {verb}
    </button>
  );
}
