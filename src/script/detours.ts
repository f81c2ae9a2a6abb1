import type { Detour } from "../../ui/script.ts";
import { readNote, storeNote } from "../navigation/notes.ts";

export const NO_DETOUR: Detour = {
  from: null,
  actionCount: null,
  isInOutcome: false,
  forwardsUs: [],
};

/** Keeps each slide's detour, also across a reload. */
export class Detours {
  readonly #known = new Map<string, Detour>();

  of(slide: string): Detour {
    const detour = this.#known.get(slide) ?? readNote("detour", slide) ?? NO_DETOUR;
    this.#known.set(slide, detour);
    return detour;
  }

  change(slide: string, part: Partial<Detour>): void {
    const detour = { ...this.of(slide), ...part };
    this.#known.set(slide, detour);
    storeNote("detour", slide, detour);
  }
}
