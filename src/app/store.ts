import { createStore } from "zustand/vanilla";
import type { StoreApi } from "zustand/vanilla";
import type { PageState, PlaybackState } from "../../ui/page.ts";

/** A zustand store whose changes are batched, so that React renders at most once per frame. */
export interface PageStore extends Omit<StoreApi<PageState>, "setState"> {
  /** The state after the next flush. */
  pending(): PageState;
  change(part: Partial<PageState>): void;
  changePlayback(part: Partial<PlaybackState>): void;
  /** Whether there are changes to flush. */
  isChanged(): boolean;
  /** Publishes all pending changes together. */
  flush(): void;
}

export function createPageStore(initial: PageState): PageStore {
  const { setState, ...store } = createStore<PageState>()(() => initial);
  let pending = initial;
  return {
    ...store,
    pending: () => pending,
    change(part) {
      pending = { ...pending, ...part };
    },
    changePlayback(part) {
      pending = { ...pending, playback: { ...pending.playback, ...part } };
    },
    isChanged: () => pending !== store.getState(),
    flush: () => setState(pending, true),
  };
}
