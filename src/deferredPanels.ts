import { createStore } from "zustand/vanilla";
import type { StoreApi } from "zustand/vanilla";
import { isScrubbing } from "../ui/shared/isScrubbing.ts";
import type { PageState } from "../ui/page.ts";
import type { PagePort } from "../ui/pageContext.ts";
import type { PageStore } from "./store.ts";

export interface DeferredPanels {
  /** One store per panel. */
  readonly stores: PagePort["deferredStores"];
  /** Call once per animation frame. With `holds`, all panels wait for a later frame. */
  next(holds?: boolean): void;
  /** Whether all panels show the latest state. */
  areCurrent(): boolean;
}

/** Animation frames between two panel updates while scrubbing; each update delays the next frame. */
export const UPDATE_FRAMES = 8;
/** After this many frames without a change, the pointer counts as stopped and one panel updates per frame. */
export const REST_FRAMES = 3;
/** A step in simulated time of at least this size is a jump; playback never advances that far per frame. */
export const JUMP_US = 1_000_000;

/**
 * While scrubbing, and after a jump, almost everything on the page changes, and rendering it all in one frame
 * would block the main thread. The cluster and the lanes update immediately; the other panels take turns.
 */
export function createDeferredPanels(store: PageStore): DeferredPanels {
  const createPanelStore = (): StoreApi<PageState> => createStore(() => store.getState());
  const stores = {
    rail: createPanelStore(),
    log: createPanelStore(),
    node: createPanelStore(),
    side: createPanelStore(),
  };
  /** The panels that lag behind, in the order in which they will be updated. */
  const stale = new Set<StoreApi<PageState>>();
  let framesSinceChange = 0;
  let framesSinceUpdate = 0;
  let isHeld = false;
  store.subscribe((state, previous) => {
    const isDeferred = isHeld || isScrubbing(previous) || isScrubbing(state);
    framesSinceChange = 0;
    for (const panel of Object.values(stores)) {
      if (isDeferred || isJump(panel.getState(), state)) stale.add(panel);
      if (!stale.has(panel)) panel.setState(state, true);
    }
  });
  return {
    stores,
    next(holds = false) {
      isHeld = holds;
      if (isHeld) return;
      framesSinceChange += 1;
      framesSinceUpdate += 1;
      const state = store.getState();
      const isDue = framesSinceChange >= REST_FRAMES || framesSinceUpdate >= UPDATE_FRAMES;
      if (isScrubbing(state) && !isDue) return;
      framesSinceUpdate = 0;
      const [panel] = stale;
      if (panel === undefined) return;
      stale.delete(panel);
      panel.setState(state, true);
    },
    // A jump that has not been published yet is about to leave the panels behind.
    areCurrent: () => stale.size === 0 && !isJump(store.getState(), store.pending()),
  };
}

function isJump(before: PageState, { world }: PageState): boolean {
  if (before.world === null || world === null) return false;
  return Math.abs(world.nowUs - before.world.nowUs) >= JUMP_US;
}
