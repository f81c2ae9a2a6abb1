import { EMBEDDABLE_PANELS } from "../../ui/page.ts";
import type { PageState, PanelName, ProblemState } from "../../ui/page.ts";
import type { Checked } from "./parsed.ts";
import { SPEED_MAX, SPEED_MIN } from "../machines/playback.ts";

/** Display settings from the URL. They do not affect the run. */
export interface Presentation {
  /** The panels of an embedded page; null for the full page. */
  readonly embed: readonly PanelName[] | null;
  /** Applies to this visit only; null keeps the user's choice. */
  readonly theme: PageState["theme"] | null;
  readonly speed: number | null;
  readonly paused: boolean;
}

const PANELS_DEFAULT: readonly PanelName[] = ["cluster", "time"];
const THEMES: readonly PageState["theme"][] = ["light", "dark", "system"];

/** Unknown parameters are ignored. */
export function parsePresentation(query: URLSearchParams): Checked<Presentation> {
  const panels = query.get("panels");
  const theme = query.get("theme");
  const speed = query.get("speed");
  const isEmbedded = parseSwitch(query.get("embed"));
  if (isEmbedded === null) return invalid("embed must be 1");
  const isPaused = parseSwitch(query.get("paused"));
  if (isPaused === null) return invalid("paused must be 1");
  const chosen = panels?.split(",") ?? PANELS_DEFAULT;
  if (!chosen.every(isPanel))
    return invalid(`panels must be a list of ${EMBEDDABLE_PANELS.join(", ")}`);
  const shown = THEMES.find((name) => name === theme) ?? null;
  if (theme !== null && shown === null) {
    return invalid(`theme must be one of ${THEMES.join(", ")}`);
  }
  const rate = speed === null ? null : Number(speed);
  const isSpeed = rate === null || (rate >= SPEED_MIN && rate <= SPEED_MAX);
  if (!isSpeed || speed === "")
    return invalid(`speed must be a number from ${SPEED_MIN} to ${SPEED_MAX}`);
  const names = EMBEDDABLE_PANELS.filter((name) => chosen.includes(name));
  return {
    ok: true,
    value: { embed: isEmbedded ? names : null, theme: shown, speed: rate, paused: isPaused },
  };
}

export const invalidParameter = (error: string): ProblemState => ({
  title: "This URL has an invalid parameter.",
  detail: `${error}. Correct or remove it.`,
});

/** Returns null unless the value is 1 or absent. */
function parseSwitch(text: string | null): boolean | null {
  if (text === null) return false;
  return text === "1" ? true : null;
}

const isPanel = (name: string): name is PanelName =>
  EMBEDDABLE_PANELS.some((panel) => panel === name);

const invalid = (sentence: string): Checked<never> => ({ ok: false, error: sentence });
