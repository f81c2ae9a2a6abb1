import type { SafetyRuleView } from "@chronik/core/view";
import { Icon } from "../../shared/glyph/Icon.tsx";
import { useView } from "../../pageContext.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import { toggleDialog } from "../command/perform.ts";
import { SAFETY_ICONS } from "./safetyText.ts";
import type { SafetyStatus } from "./safetyText.ts";

/** Lists the invariants, starting with those that were violated or waived. */
export function InvariantList() {
  const safety = useView((state) => state.world?.safety ?? null);
  const isEmbedded = useView(({ embed }) => embed !== null);
  if (safety === null) return null;
  const { violation } = safety;
  const statusOf = ({ name, waivedFor }: SafetyRuleView): SafetyStatus =>
    violation?.rule === name ? "bad" : waivedFor === undefined ? "ok" : "warn";
  const rules = safety.rules.toSorted((a, b) => ORDER[statusOf(a)] - ORDER[statusOf(b)]);
  return (
    <div className="rules invariants" role="group" aria-label="Invariants" tabIndex={0}>
      {violation === null ? (
        <p className="quiet">
          {rules.length === 1
            ? "This run checks only one invariant. Others may have been violated."
            : "Checked after every step of every node."}
        </p>
      ) : (
        <p className="tone-bad">
          {violation.text} The run stopped at {formatSeconds(violation.atUs)}.
        </p>
      )}
      {isEmbedded ? null : (
        <button type="button" className="link tool-link" onClick={() => toggleDialog("scorecard")}>
          Scorecard: run the planned tests
        </button>
      )}
      <ul>
        {rules.map((rule) => (
          <Rule key={rule.name} rule={rule} status={statusOf(rule)} />
        ))}
      </ul>
    </div>
  );
}

const ORDER: Readonly<Record<SafetyStatus, number>> = { bad: 0, warn: 1, ok: 2 };

function Rule({ rule, status }: { rule: SafetyRuleView; status: SafetyStatus }) {
  return (
    <li>
      <span className={`tone-${status}`}>
        <Icon name={SAFETY_ICONS[status]} />
      </span>
      <span>
        <b>{rule.name}</b> <span className="quiet">{rule.meaning}</span>{" "}
        {rule.waivedFor === undefined ? null : (
          <span className="tone-warn">
            Waived for {rule.waivedFor.join(", ")} by{" "}
            {rule.waivedBy ?? "an unclean leader election"}.
          </span>
        )}
      </span>
    </li>
  );
}
