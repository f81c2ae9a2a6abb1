import { expect, test } from "vitest";
import type { PageState } from "../ui/page.ts";
import { createPageStore } from "./store.ts";
import { createDeferredPanels, JUMP_US, REST_FRAMES, UPDATE_FRAMES } from "./deferredPanels.ts";

const state = (mode: PageState["playback"]["mode"], picture: number, nowUs = 0): PageState =>
  ({ playback: { mode }, picture, world: { nowUs } }) as unknown as PageState;

function openPage() {
  const store = createPageStore(state("paused", 0));
  const deferredPanels = createDeferredPanels(store);
  const panels = Object.values(deferredPanels.stores);
  let renders = 0;
  for (const one of panels) one.subscribe(() => (renders += 1));
  return {
    show(mode: PageState["playback"]["mode"], picture: number, nowUs = 0): void {
      store.change(state(mode, picture, nowUs));
      store.flush();
    },
    frame: (holds = false) => deferredPanels.next(holds),
    renders: () => renders,
    /** The number of panels that show the latest state. */
    upToDate: () => panels.filter((one) => one.getState() === store.getState()).length,
    count: panels.length,
  };
}

test("all panels update together when not scrubbing", () => {
  const page = openPage();
  for (const mode of ["paused", "live", "replaying"] as const) {
    page.show(mode, 1);
    expect(page.upToDate()).toBe(page.count);
  }
  expect(page.renders()).toBe(3 * page.count);
  page.frame();
  expect(page.renders()).toBe(3 * page.count);
});

test("held panels wait, and then catch up one per frame", () => {
  const page = openPage();
  page.frame(true);
  page.show("live", 1);
  page.frame(true);
  expect(page.renders()).toBe(0);
  for (let panel = 1; panel <= page.count; panel++) {
    page.frame();
    expect(page.upToDate()).toBe(panel);
  }
});

test("panels update one at a time while scrubbing", () => {
  const page = openPage();
  for (let picture = 1; picture <= 10 * UPDATE_FRAMES; picture++) {
    page.show("scrubbing", picture);
    expect(page.upToDate()).toBe(0);
    page.frame();
    expect(page.renders()).toBe(Math.floor(picture / UPDATE_FRAMES));
  }
});

test("one panel updates per frame once the pointer stops moving", () => {
  const page = openPage();
  page.show("scrubbing", 1);
  for (let frame = 1; frame < REST_FRAMES; frame++) page.frame();
  expect(page.renders()).toBe(0);
  for (let panel = 1; panel <= page.count; panel++) {
    page.frame();
    expect(page.upToDate()).toBe(panel);
  }
  page.frame();
  expect(page.renders()).toBe(page.count);
});

test("every panel updates once before any panel updates twice", () => {
  const store = createPageStore(state("scrubbing", 0));
  const deferredPanels = createDeferredPanels(store);
  const updated: string[] = [];
  for (const [name, one] of Object.entries(deferredPanels.stores))
    one.subscribe(() => updated.push(name));
  for (let picture = 1; picture <= 8 * UPDATE_FRAMES; picture++) {
    store.change(state("scrubbing", picture));
    store.flush();
    deferredPanels.next();
  }
  expect(new Set(updated.slice(0, 4)).size).toBe(4);
  expect(updated.slice(4)).toEqual(updated.slice(0, 4));
});

test("one panel updates per frame after a drag, even if the state keeps changing", () => {
  const page = openPage();
  page.show("scrubbing", 1);
  for (let frame = 0; frame < page.count * REST_FRAMES; frame++) page.frame();
  page.show("paused", 2);
  page.show("paused", 3);
  for (let panel = 0; panel < page.count; panel++) {
    expect(page.upToDate()).toBe(panel);
    page.frame();
  }
  expect(page.upToDate()).toBe(page.count);
  page.show("paused", 4);
  expect(page.upToDate()).toBe(page.count);
});

test("one panel updates per frame after a jump, even during playback", () => {
  for (const stepUs of [0, 25_000]) {
    const page = openPage();
    page.show("live", 1, JUMP_US);
    expect(page.upToDate()).toBe(0);
    for (let panel = 1; panel <= page.count; panel++) {
      page.frame();
      page.show("live", 1 + panel, JUMP_US + panel * stepUs);
      expect(page.upToDate()).toBe(panel);
    }
    expect(page.renders()).toBeGreaterThanOrEqual(page.count);
  }
});

test("playback at maximum speed does not count as a jump", () => {
  const page = openPage();
  page.show("live", 1, JUMP_US - 1);
  expect(page.upToDate()).toBe(page.count);
});

test("panels are not current from the moment that a jump arrives", () => {
  const store = createPageStore(state("paused", 0));
  const deferredPanels = createDeferredPanels(store);
  store.change(state("paused", 1, JUMP_US));
  expect(deferredPanels.areCurrent()).toBe(false);
});
