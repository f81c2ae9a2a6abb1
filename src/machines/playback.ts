import { assign, setup } from "xstate";

/** Simulated seconds per second: slow enough to see one message travel. */
export const SPEED_DEFAULT = 1 / 4;
export const SPEED_MIN = 1 / 1000;
export const SPEED_MAX = 10;

export type PlaybackEvent =
  | { readonly type: "play" | "pause" | "scrubStart" | "scrubEnd" }
  /** A seek or a step. Playback pauses so that the user can inspect the result. */
  | { readonly type: "jump" }
  | { readonly type: "goLive" }
  /** An invariant violation ended the simulation. */
  | { readonly type: "halt" }
  /** The session reported where the playhead is. */
  | { readonly type: "positionChanged"; readonly inPast: boolean }
  | { readonly type: "setSpeed"; readonly speed: number };

export interface PlaybackContext {
  readonly speed: number;
  readonly inPast: boolean;
  /** Whether playback resumes when the drag ends. */
  readonly playsAfterScrub: boolean;
}

/**
 * The playback mode. Playing at the end of a branch is "live"; playing in the past is "replaying", which
 * becomes live at the end.
 */
export const playbackMachine = setup({
  types: {} as { context: PlaybackContext; events: PlaybackEvent },
  actions: {
    notePosition: assign(({ event }) =>
      event.type === "positionChanged" ? { inPast: event.inPast } : {},
    ),
  },
  guards: {
    inPast: ({ context }) => context.inPast,
    playsAfterScrub: ({ context }) => context.playsAfterScrub,
  },
}).createMachine({
  id: "playback",
  initial: "paused",
  context: { speed: SPEED_DEFAULT, inPast: false, playsAfterScrub: false },
  on: {
    positionChanged: { actions: "notePosition" },
    setSpeed: { actions: assign({ speed: ({ event }) => clampSpeed(event.speed) }) },
    goLive: { target: ".live" },
    halt: { target: ".paused" },
    jump: { target: ".paused" },
    pause: { target: ".paused" },
    scrubStart: { target: ".scrubbing", actions: assign({ playsAfterScrub: true }) },
  },
  states: {
    /** A transient state that resolves to `live` or `replaying`. */
    playing: {
      always: [{ guard: "inPast", target: "replaying" }, { target: "live" }],
    },
    live: { tags: "runs", on: { positionChanged: { target: "playing", actions: "notePosition" } } },
    replaying: {
      tags: "runs",
      on: { positionChanged: { target: "playing", actions: "notePosition" } },
    },
    paused: {
      on: {
        play: "playing",
        scrubStart: { target: "scrubbing", actions: assign({ playsAfterScrub: false }) },
      },
    },
    scrubbing: {
      on: {
        // Scrubbing consists of jumps, so only releasing the pointer leaves this state.
        jump: {},
        scrubStart: {},
        scrubEnd: [{ guard: "playsAfterScrub", target: "playing" }, { target: "paused" }],
      },
    },
  },
});

function clampSpeed(speed: number): number {
  if (!Number.isFinite(speed)) return SPEED_DEFAULT;
  return Math.min(SPEED_MAX, Math.max(SPEED_MIN, speed));
}
