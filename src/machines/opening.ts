import { fromPromise, setup } from "xstate";
import type { DoneActorEvent } from "xstate";

/**
 * Loads a run and returns the function that shows it. The signal aborts when a newer request supersedes this one,
 * whose result is then discarded.
 */
export type Load = (signal: AbortSignal) => Promise<() => void>;

export type OpeningEvent =
  | { readonly type: "request"; readonly load: Load }
  /** Another screen was shown, so a request that is still loading is discarded. */
  | { readonly type: "cancel" }
  /** A run was sent to the worker. */
  | { readonly type: "open" }
  /** The worker sent a frame; `isIdle` if it has completed every command. */
  | { readonly type: "frame"; readonly isIdle: boolean }
  /** The worker crashed or failed to load. */
  | { readonly type: "fail" };

/** Opening a run has two phases: the page loads and validates the request, then the worker simulates the run. */
export const openingMachine = setup({
  types: {} as { events: OpeningEvent },
  actors: { load: fromPromise<() => void, Load>(({ input: load, signal }) => load(signal)) },
  guards: { isIdle: ({ event }) => event.type === "frame" && event.isIdle },
}).createMachine({
  id: "opening",
  type: "parallel",
  states: {
    request: {
      initial: "idle",
      states: {
        idle: { on: { request: "loading" } },
        loading: {
          invoke: {
            src: "load",
            input: ({ event }: { event: OpeningEvent }) =>
              (event as Extract<OpeningEvent, { type: "request" }>).load,
            // Show the run outside the transition, because an exception in an action would stop the actor
            // permanently.
            onDone: {
              target: "idle",
              actions: ({ event }: { event: DoneActorEvent<() => void> }) =>
                queueMicrotask(event.output),
            },
          },
          on: { request: { target: "loading", reenter: true }, cancel: "idle" },
        },
      },
    },
    worker: {
      initial: "booting",
      on: { fail: ".failed" },
      states: {
        booting: { on: { frame: [{ guard: "isIdle", target: "running" }, { target: "opening" }] } },
        opening: { on: { frame: { guard: "isIdle", target: "running" } } },
        running: { on: { open: "opening" } },
        // The next run gets a new worker.
        failed: { on: { open: "booting" } },
      },
    },
  },
});
