/** Drives the Lab through its palette and reads its markup, for tests that need no layout, pointer or keyboard. */
import { createElement } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { expect, vi } from "vitest";
import { createStore } from "zustand";
import { paletteOptions } from "../../ui/controls/palette/paletteOptions.ts";
import { Page } from "../../ui/Page.tsx";
import type { PageState } from "../../ui/page.ts";
import { PageProvider } from "../../ui/pageContext.ts";
import type { PagePort } from "../../ui/pageContext.ts";
import { loadScreen } from "../../ui/screens/screens.ts";
import * as sizes from "../../ui/shared/hooks/useSize.ts";
import { storeShowsRoutine } from "../app/settings.ts";
import { shapesOf } from "../lessons/testing/drawing.ts";
import type { Shape } from "../lessons/testing/drawing.ts";
import { app, frame, frames, nowUs, start, tab } from "./runningApp.ts";

const DRAWING_SIZE: sizes.Size = { width: 700, height: 600 };
const STEP_S = 0.5;
const WAIT_MAX_S = 60;

/** Opens a URL, with routine events listed. Call `openTabForEachTest` first. */
export async function openLab(address: string = "?seed=1042&paused=1"): Promise<void> {
  // A drawing stays empty until it has been measured.
  vi.spyOn(sizes, "useSize").mockReturnValue([{ current: null }, DRAWING_SIZE]);
  vi.stubGlobal("DOMRectReadOnly", Object);
  tab.go(0);
  storeShowsRoutine(true);
  await start(address);
  await loadScreen("lab", app);
  await settle();
}

/** Types `text` into the palette, and chooses the option with this name. */
export async function run(name: string, text: string = name): Promise<void> {
  const options = paletteOptions(text, app.store.getState(), [], app.scenarios);
  const command = options.find((option) => option.name === name);
  expect(command, name).toMatchObject({ disabledReason: null });
  for (const effect of command!.does) {
    if (effect.kind !== "intent") throw new Error(`"${name}" needs a browser. Test it in e2e.`);
    app.dispatch(effect.intent);
  }
  await settle();
}

export function runFor(seconds: number): Promise<void> {
  app.dispatch({ kind: "runFor", spanUs: seconds * 1_000_000 });
  return settle();
}

export async function runUntil(holds: () => boolean): Promise<void> {
  for (let waited = 0; !holds(); waited += STEP_S) {
    expect(waited, `simulated seconds until ${String(holds)}`).toBeLessThan(WAIT_MAX_S);
    await runFor(STEP_S);
  }
}

async function settle(): Promise<void> {
  await vi.dynamicImportSettled();
  frames(3);
}

const drawings = new WeakMap<PageState, Shape[]>();

function draw(state: PageState): Shape[] {
  const { frames: clock, scenarios, runOptions, chapters } = app;
  // Server rendering reads a store's initial state.
  const store = createStore(() => state);
  const port = { store, frames: clock, scenarios, runOptions, chapters } as unknown as PagePort;
  const page = createElement(PageProvider, { value: port }, createElement(Page));
  return shapesOf(renderToStaticMarkup(page));
}

/** The page's elements, or those inside the first element with this accessible name. */
export function elements(region?: string): Shape[] {
  const state = app.store.getState();
  const all = drawings.get(state) ?? draw(state);
  drawings.set(state, all);
  if (region === undefined) return all;
  const root = all.find(({ attributes }) => attributes["aria-label"] === region);
  if (root === undefined) throw new Error(`The page has no region "${region}".`);
  return descendants(root);
}

const descendants = ({ children }: Shape): Shape[] =>
  children.flatMap((child) => [child, ...descendants(child)]);

/** The accessible names in a region that match. */
export const names = (region: string, pattern: RegExp): string[] =>
  elements(region)
    .map(({ attributes }) => attributes["aria-label"] ?? "")
    .filter((name) => pattern.test(name));

/** The texts of a region's list, newest first. */
export const rows = (region: "What happened" | "Requests"): string[] =>
  elements(region)
    .filter(({ tag }) => tag === "li")
    .map(({ text }) => text);

/** A node's accessible name in the ring; "" if it is not there. */
export const node = (name: string): string => names("Cluster", new RegExp(`^${name}, `))[0] ?? "";

/** The nodes that consider themselves the controller. */
export const leaders = (): { name: string; term: number }[] =>
  names("Cluster", /^n\d+, leader of term /).map((sentence) => ({
    name: sentence.split(",")[0]!,
    term: Number(/term (\d+)/.exec(sentence)![1]),
  }));

export const followers = (): string[] =>
  names("Cluster", /^n\d+, follower/).map((name) => name.split(",")[0]!);

/** A partition's accessible name on the board; "" if it is not there. */
export const partition = (name: string): string =>
  names("Partitions", new RegExp(`^${name}, (?!high watermark)`))[0] ?? "";

export const leaderOf = (name: string): string | undefined =>
  /led by (n\d+)/.exec(partition(name))?.[1];

/** Opens the run's link, and expects the same trace at the same time. */
export async function expectReplayed(): Promise<void> {
  await expect.poll(() => (frame(), app.store.getState().scenario.link)).not.toBe("");
  const [atUs, { traceHash, link }] = [nowUs(), app.store.getState().scenario];
  expect(traceHash).toMatch(/^[0-9a-f]{8,}$/);
  const { search, hash } = new URL(link);
  await openLab(search + hash);
  expect([nowUs(), app.store.getState().scenario.traceHash]).toEqual([atUs, traceHash]);
}
