import type { LessonProgress } from "../../ui/screens/lesson/lesson.ts";
import type { PageState } from "../../ui/page.ts";

/** Settings in `localStorage`. If storage is blocked, they last only for the current visit. */

const AUTO_SLOW = "autoSlow";
const DENSITY = "density";
const LESSONS = "lessons";
/** The Playwright fixture sets this key. */
const ROUTINE = "chronik.routineEvents";
const THEME = "theme";

export const readAutoSlow = (): boolean => read(AUTO_SLOW) !== "off";

export const storeAutoSlow = (on: boolean): void => store(AUTO_SLOW, on ? null : "off");

export const readShowsRoutine = (): boolean => read(ROUTINE) === "on";

export const storeShowsRoutine = (on: boolean): void => store(ROUTINE, on ? "on" : "off");

/** The mode that the bare URL opens. New visitors get Story mode. */
export const readDensity = (): PageState["density"] => (read(DENSITY) === "lab" ? "lab" : "story");

export const storeDensity = (density: PageState["density"]): void =>
  store(DENSITY, density === "lab" ? density : null);

export function readLessonProgress(): LessonProgress {
  const names = (read(LESSONS) ?? "").split(" ").filter((name) => name !== "");
  return Object.fromEntries(
    names.map((name) => (name.endsWith("?") ? [name.slice(0, -1), "begun"] : [name, "done"])),
  );
}

/** Merges progress with that of other tabs. A lesson that is done anywhere stays done. */
export function withStoredProgress(...own: readonly LessonProgress[]): LessonProgress {
  const all = [readLessonProgress(), ...own].flatMap((progress) => Object.entries(progress));
  return Object.fromEntries([...all, ...all.filter(([, state]) => state === "done")]);
}

export function storeLessonProgress(progress: LessonProgress): void {
  const names = Object.entries(progress).map(([name, state]) =>
    state === "done" ? name : `${name}?`,
  );
  store(LESSONS, names.join(" "));
}

export function readTheme(): PageState["theme"] {
  const theme = read(THEME);
  return theme === "light" || theme === "dark" ? theme : "system";
}

/** Applies a theme to this visit only. */
export function showTheme(theme: PageState["theme"]): void {
  if (theme === "system") delete document.documentElement.dataset["theme"];
  else document.documentElement.dataset["theme"] = theme;
}

/** Applies a theme and stores it for later visits. */
export function applyTheme(theme: PageState["theme"]): void {
  showTheme(theme);
  store(THEME, theme === "system" ? null : theme);
}

function read(key: string): string | null {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

function store(key: string, value: string | null): void {
  try {
    if (value === null) localStorage.removeItem(key);
    else localStorage.setItem(key, value);
  } catch {
    // Storage is blocked.
  }
}
