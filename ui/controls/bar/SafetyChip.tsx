import { useStore } from "zustand";
import { ScorecardPanel } from "../../panels/scorecard/ScorecardPanel.tsx";
import { closeDialog, dialogStore } from "../command/perform.ts";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { useView } from "../../pageContext.ts";
import { InvariantList } from "./InvariantList.tsx";
import { Popover } from "./Popover.tsx";
import { SAFETY_ICONS, safetyStatus, safetyText } from "./safetyText.ts";

/** Shows whether all invariants have held so far, and opens the list of them, or the scorecard. */
export function SafetyChip({ compact }: { compact: boolean }) {
  const safety = useView((state) => state.world?.safety ?? null);
  const hasScorecard = useStore(dialogStore, (name) => name === "scorecard");
  // Invariants are not checked on real brokers.
  if (safety === null || safety.rules.length === 0) return null;
  const text = safetyText(safety, compact);
  const status = safetyStatus(safety);
  return (
    <Popover
      label={text}
      side="start"
      {...(hasScorecard && { openAs: "Scorecard", onClose: closeDialog })}
      className={`safety tone-${status}`}
      button={
        <>
          <Icon name={SAFETY_ICONS[status]} /> <span className="cut-short">{text}</span>
        </>
      }
    >
      {(close) => (hasScorecard ? <ScorecardPanel onClose={close} /> : <InvariantList />)}
    </Popover>
  );
}
