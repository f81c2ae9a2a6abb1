import type { SafetyView } from "@chronik/core/view";

export type SafetyStatus = "ok" | "warn" | "bad";

export const SAFETY_ICONS = { ok: "check", warn: "waived", bad: "bad" } as const;

export function safetyStatus(safety: SafetyView): SafetyStatus {
  if (safety.violation !== null) return "bad";
  return waivedCount(safety) > 0 ? "warn" : "ok";
}

/** The badge's text. The Playwright fixture finds the badge by its first or last word. */
export function safetyText(safety: SafetyView, compact: boolean): string {
  if (safety.violation !== null)
    return compact ? "1 violated" : `Violated: ${safety.violation.rule}`;
  const [only, ...others] = safety.rules;
  if (only !== undefined && others.length === 0)
    return compact ? "1 checked, holds" : `${only.name} holds`;
  const waived = waivedCount(safety);
  const holding = safety.rules.length - waived;
  const noun = compact ? "" : waived === 1 ? " invariant" : " invariants";
  return waived === 0 ? `${holding}${noun} hold` : `${waived}${noun} waived, ${holding} hold`;
}

const waivedCount = ({ rules }: SafetyView): number =>
  rules.filter(({ waivedFor }) => waivedFor !== undefined).length;
