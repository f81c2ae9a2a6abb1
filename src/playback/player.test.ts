import { beforeEach, describe, expect, test } from "vitest";
import { createActor } from "xstate";
import type { WorldView } from "@chronik/core/view";
import type { PageState } from "../../ui/page.ts";
import { createFrameBus } from "./frameBus.ts";
import { playbackMachine } from "../machines/playback.ts";
import { Player } from "./player.ts";
import type { WorldPatch } from "../session/patch.ts";
import type { Command, Frame } from "../session/protocol.ts";
import { createPageStore } from "../app/store.ts";

const FRAME_MS = 16;
const WORLD = { nodeNames: [], events: [], sentence: { eventId: 0 } } as unknown as WorldView;

const FRAME: Frame = {
  kind: "frame",
  commandId: 0,
  nowUs: 0,
  endUs: 0,
  inPast: false,
  exact: true,
  halted: false,
  traceHash: "",
  patch: null,
  branch: null,
  comparison: null,
  notice: null,
  cue: null,
  attempt: null,
};

/** Sets up a player with a fake session that responds when the test calls `answer`. */
function setUp() {
  const sent: Command[] = [];
  const port = {
    answered: 0,
    send: (command: Command) => void sent.push(command),
    idle: () => port.answered === sent.length,
    close: () => {},
  };
  const playback = createActor(playbackMachine).start();
  const store = createPageStore({
    world: null,
    comparison: null,
    lesson: null,
    sentence: null,
    playback: {
      mode: "paused",
      speed: 1 / 4,
      endUs: 0,
      inPast: false,
      seeking: null,
      autoSlow: true,
      pacedFor: null,
    },
  } as unknown as PageState);
  const frames = createFrameBus();
  const player = new Player({ port: () => port, store, frames, playback });
  let wallMs = 1_000;
  return {
    sent,
    store,
    frames,
    playback,
    player,
    /** Completes all commands except the last `leftCount`. */
    answer(frame: Partial<Frame>, world: Partial<WorldView> = {}, leftCount = 0): void {
      port.answered = sent.length - leftCount;
      player.frameArrived({ ...FRAME, ...frame }, { ...WORLD, ...world }, null);
    },
    tick(passedMs = FRAME_MS): boolean {
      wallMs += passedMs;
      return player.tick(wallMs);
    },
  };
}

let page = setUp();

beforeEach(() => {
  page = setUp();
  page.player.jump({ kind: "seekEnd" });
  page.answer({ nowUs: 1_000_000, endUs: 1_000_000 });
  page.tick();
  page.sent.length = 0;
  page.answer({ nowUs: 1_000_000, endUs: 1_000_000 });
});

describe("live playback", () => {
  test("time advances with the frames at the selected speed", () => {
    page.playback.send({ type: "play" });
    page.tick();
    expect(page.frames.nowUs()).toBe(1_000_000 + FRAME_MS * 250);
    expect(page.sent).toEqual([{ kind: "advance", toUs: 1_004_000 }]);
  });

  test("time keeps the selected speed at ten frames per second", () => {
    page.playback.send({ type: "play" });
    page.tick(0);
    for (let frame = 0; frame < 10; frame++) {
      page.tick(100);
      page.answer({ nowUs: page.player.nowUs(), endUs: page.player.nowUs() });
    }
    expect(page.frames.nowUs()).toBe(1_250_000);
  });

  test("only one request is in flight, and time waits for a slow worker", () => {
    page.playback.send({ type: "play" });
    for (let frame = 0; frame < 60; frame++) page.tick();
    expect(page.sent).toHaveLength(1);
    expect(page.frames.nowUs()).toBe(1_000_000 + 90_000 / 4);
    page.answer({ nowUs: 1_002_000, endUs: 1_002_000 });
    page.tick();
    expect(page.sent).toHaveLength(2);
  });

  test("a pause needs no frames, and does not count as playback", () => {
    expect(page.tick()).toBe(false);
    page.playback.send({ type: "play" });
    expect(page.tick(150)).toBe(true);
    expect(page.frames.nowUs()).toBe(1_000_000 + 20_000 / 4);
  });

  test("a drag and a stale comparison need frames even while paused", () => {
    page.player.scrub(500_000);
    expect(page.tick()).toBe(true);
    page.player.endScrub();
    page.player.compare("B");
    expect(page.tick()).toBe(false);
    page.answer({ patch: {} as WorldPatch });
    expect(page.tick()).toBe(true);
  });

  test("a hidden page resumes where it stopped", () => {
    page.playback.send({ type: "play" });
    page.tick(0);
    page.tick(60_000);
    expect(page.frames.nowUs()).toBeLessThanOrEqual(1_000_000 + 50_000 / 4);
  });

  test("pausing advances the world to the last displayed time", () => {
    page.playback.send({ type: "play" });
    page.tick();
    page.tick();
    page.playback.send({ type: "pause" });
    page.answer({ nowUs: 1_004_000, endUs: 1_004_000 });
    page.tick();
    expect(page.sent.at(-1)).toEqual({ kind: "advance", toUs: 1_008_000 });
    page.answer({ nowUs: 1_008_000, endUs: 1_008_000 });
    page.tick();
    page.tick();
    expect(page.sent).toHaveLength(2);
    expect(page.frames.nowUs()).toBe(1_008_000);
  });

  test("an invariant violation stops playback", () => {
    page.playback.send({ type: "play" });
    page.tick();
    page.answer({ nowUs: 1_000_500, endUs: 1_000_500, halted: true });
    page.tick();
    expect(page.store.getState().playback.mode).toBe("paused");
    expect(page.frames.nowUs()).toBe(1_000_500);
  });
});

describe("playback in the past", () => {
  test("a jump shows the time that the world reached, not the time requested", () => {
    page.playback.send({ type: "jump" });
    page.player.jump({ kind: "seek", toUs: 400_000 });
    page.tick();
    expect(page.frames.nowUs()).toBe(1_000_000);
    page.player.progressed({ kind: "progress", commandId: 1, atUs: 100_000, toUs: 400_000 });
    page.tick();
    expect(page.store.getState().playback.seeking).toEqual({ atUs: 100_000, toUs: 400_000 });
    page.answer({ nowUs: 400_000, endUs: 1_000_000, inPast: true });
    page.tick();
    expect(page.frames.nowUs()).toBe(400_000);
    expect(page.store.getState().playback).toMatchObject({
      mode: "paused",
      endUs: 1_000_000,
      inPast: true,
      seeking: null,
    });
  });

  test("the progress of a jump is drawn only when it has moved by a hundredth", () => {
    const drawn = new Set();
    for (let atUs = 0; atUs < 1_000_000; atUs += 1_000) {
      page.player.progressed({ kind: "progress", commandId: 1, atUs, toUs: 1_000_000 });
      drawn.add(page.store.pending().playback.seeking?.atUs);
    }
    expect(drawn.size).toBe(100);
  });

  test("a replay becomes live at the end of the branch", () => {
    page.player.jump({ kind: "seek", toUs: 998_000 });
    page.answer({ nowUs: 998_000, endUs: 1_000_000, inPast: true });
    page.playback.send({ type: "play" });
    page.tick();
    expect(page.store.getState().playback.mode).toBe("replaying");
    expect(page.sent.at(-1)).toEqual({ kind: "advance", toUs: 1_000_000 });
    page.answer({ nowUs: 1_000_000, endUs: 1_000_000 });
    page.tick();
    expect(page.store.getState().playback.mode).toBe("live");
    expect(page.frames.nowUs()).toBe(1_004_000);
  });
});

test("all changes in a frame are published together", () => {
  let renders = 0;
  page.tick();
  page.store.subscribe(() => (renders += 1));
  page.store.change({ brush: "node:n1" });
  page.store.change({ theme: "dark" });
  expect(page.store.getState().brush).not.toBe("node:n1");
  page.tick();
  expect(page.store.getState()).toMatchObject({ brush: "node:n1", theme: "dark" });
  page.tick();
  expect(renders).toBe(1);
});

test("no listener is called while playback is paused and nothing changes", () => {
  page.tick();
  let calls = 0;
  page.frames.subscribe(() => (calls += 1), "travel");
  for (let frame = 0; frame < 5; frame++) page.tick();
  expect(calls).toBe(0);
  page.store.change({ brush: "node:n1" });
  page.tick();
  expect(calls).toBe(1);
});

describe("a drag", () => {
  beforeEach(() => {
    page.playback.send({ type: "scrubStart" });
    page.player.scrub(700_000);
    page.answer({ nowUs: 500_000, endUs: 1_000_000, inPast: true, exact: false });
    page.tick();
    page.sent.length = 0;
    page.answer({ nowUs: 500_000, endUs: 1_000_000, inPast: true, exact: false });
  });

  test("shows the keyframe's time, then the exact time once the pointer stops", () => {
    expect(page.frames.nowUs()).toBe(500_000);
    for (let frame = 0; frame < 4; frame++) page.tick();
    expect(page.sent).toEqual([]);
    for (let frame = 0; frame < 4; frame++) page.tick();
    expect(page.sent).toEqual([{ kind: "seek", toUs: 700_000 }]);
    page.answer({ nowUs: 700_000, endUs: 1_000_000, inPast: true });
    for (let frame = 0; frame < 20; frame++) page.tick();
    expect(page.sent).toHaveLength(1);
    page.player.endScrub();
    expect(page.sent).toHaveLength(1);
  });

  test("is not treated as stopped just because frames are slow", () => {
    for (let frame = 0; frame < 4; frame++) page.tick(400);
    expect(page.sent).toEqual([]);
    for (let frame = 0; frame < 4; frame++) page.tick(400);
    expect(page.sent).toEqual([{ kind: "seek", toUs: 700_000 }]);
  });

  test("renders the latest keyframe before the next frame, and skips older ones", () => {
    const pictures: (number | undefined)[] = [];
    page.store.subscribe(() => pictures.push(page.store.getState().world?.nowUs));
    page.player.scrub(600_000);
    page.player.scrub(300_000);
    const shown = { endUs: 1_000_000, inPast: true, exact: false };
    page.answer({ ...shown, nowUs: 600_000 }, { nowUs: 600_000 }, 1);
    page.player.showScrubbed();
    expect(pictures).toEqual([]);
    page.answer({ ...shown, nowUs: 300_000 }, { nowUs: 300_000 });
    page.player.showScrubbed();
    expect(pictures).toEqual([300_000]);
    expect(page.frames.nowUs()).toBe(300_000);
    page.tick();
    page.tick();
    expect(pictures).toEqual([300_000]);
  });

  test("requests the exact time on release", () => {
    page.player.endScrub();
    expect(page.sent).toEqual([{ kind: "seek", toUs: 700_000 }]);
  });

  test("sends no request on release if the exact time is already shown", () => {
    page.player.scrub(600_000);
    page.answer({ nowUs: 600_000, endUs: 1_000_000, inPast: true });
    page.sent.length = 0;
    page.player.endScrub();
    expect(page.sent).toEqual([]);
  });
});

describe("pacing", () => {
  const sentence = { eventId: 2, what: [], why: [] };
  const lines = [{ id: 1 }, { id: 2, atUs: 1_004_000, key: "leader", weight: 1, sentence }];
  const RESULT = { timeline: { lines } } as unknown as Partial<WorldView>;
  const WAIT = { wait: { timer: { expiresAtUs: 60_000_000 } } } as Partial<WorldView>;
  const pacedFor = () => page.store.pending().playback.pacedFor;

  /** Shows a view, and returns the simulated time that the frame after it takes. */
  function frameUs(view: Partial<WorldView>): number {
    page.answer({ nowUs: page.player.nowUs(), endUs: page.player.nowUs() }, view);
    page.tick();
    const fromUs = page.frames.nowUs();
    page.tick();
    return page.frames.nowUs() - fromUs;
  }

  beforeEach(() => {
    page.playback.send({ type: "play" });
    page.tick();
  });

  test("a result slows playback for a while, and the page reports the cause", () => {
    expect(frameUs(RESULT)).toBe((FRAME_MS * 250) / 2);
    expect(pacedFor()).toBe("result");
    for (let frame = 0; frame < 50; frame++) frameUs(RESULT);
    expect(frameUs(RESULT)).toBe(FRAME_MS * 250);
    expect(pacedFor()).toBeNull();
  });

  test("a result that a jump skipped does not slow playback", () => {
    page.player.jump({ kind: "seekEnd" });
    expect(frameUs(RESULT)).toBe(FRAME_MS * 250);
  });

  test("with the switch off, the chosen speed is exact", () => {
    page.store.changePlayback({ autoSlow: false });
    expect([frameUs(WAIT), frameUs(RESULT)]).toEqual([FRAME_MS * 250, FRAME_MS * 250]);
    expect(pacedFor()).toBeNull();
  });

  test("an action during a fast wait is taken at the displayed time", () => {
    expect(frameUs(WAIT)).toBeGreaterThan(100 * FRAME_MS * 250);
    for (let frame = 0; frame < 10; frame++) page.tick();
    const last = page.sent.at(-1);
    page.player.send({ kind: "act", action: { kind: "kill", node: 1 } });
    expect(last).toEqual({ kind: "advance", toUs: page.player.nowUs() });
  });
});

describe("the narration", () => {
  const withSentence = (eventId: number) => ({ sentence: { eventId, what: [], why: [] } });
  const shownEvent = () => page.store.pending().sentence?.eventId;

  test("stays on screen long enough to be read during playback", () => {
    page.answer({ nowUs: 1_000_000, endUs: 1_000_000 }, withSentence(1));
    page.tick();
    page.tick();
    page.playback.send({ type: "play" });
    page.answer({ nowUs: 1_004_000, endUs: 1_004_000 }, withSentence(2));
    page.tick();
    expect(shownEvent()).toBe(2);
    page.answer({ nowUs: 1_008_000, endUs: 1_008_000 }, withSentence(3));
    for (let frame = 0; frame < 68; frame++) page.tick();
    expect(shownEvent()).toBe(2);
    page.tick();
    expect(shownEvent()).toBe(3);
  });

  test("changes sooner at high speed", () => {
    page.playback.send({ type: "setSpeed", speed: 10 });
    page.playback.send({ type: "play" });
    let frames = 0;
    page.answer({ nowUs: 1_000_000, endUs: 1_000_000 }, withSentence(1));
    page.tick();
    for (; shownEvent() === 1; frames++) {
      page.answer({ nowUs: page.player.nowUs(), endUs: page.player.nowUs() }, withSentence(2));
      page.tick();
    }
    expect(frames).toBeLessThan(8);
  });

  test("changes immediately after an action, a jump or a pause", () => {
    page.playback.send({ type: "play" });
    page.answer({ nowUs: 1_000_000, endUs: 1_000_000 }, withSentence(1));
    page.tick();
    page.player.send({ kind: "act", action: { kind: "kill", node: 1 } });
    page.answer({ nowUs: 1_004_000, endUs: 1_004_000 }, withSentence(2));
    page.tick();
    expect(shownEvent()).toBe(2);
    page.player.jump({ kind: "seek", toUs: 500_000 });
    page.answer({ nowUs: 500_000, endUs: 1_004_000, inPast: true }, withSentence(3));
    page.tick();
    expect(shownEvent()).toBe(3);
    page.answer({ nowUs: 500_000, endUs: 1_004_000, inPast: true }, withSentence(4));
    page.playback.send({ type: "pause" });
    page.tick();
    expect(shownEvent()).toBe(4);
  });
});

describe("a comparison", () => {
  const compares = () => page.sent.filter(({ kind }) => kind === "compare").length;

  test("refreshes five times per second during playback, and once after a pause", () => {
    page.player.compare("B");
    page.answer({ nowUs: 1_000_000, endUs: 1_000_000 });
    page.playback.send({ type: "play" });
    const patch: WorldPatch = [];
    for (let frame = 0; frame < 63; frame++) {
      const isCompared = page.sent.at(-1)?.kind === "compare";
      page.answer({
        nowUs: page.player.nowUs(),
        endUs: page.player.nowUs(),
        patch: isCompared ? null : patch,
      });
      page.tick();
    }
    expect(compares()).toBe(5);
    page.playback.send({ type: "pause" });
    for (let frame = 0; frame < 63; frame++) {
      page.answer({ nowUs: page.player.nowUs(), endUs: page.player.nowUs() });
      page.tick();
    }
    expect(compares()).toBe(6);
  });

  test("ends when the session closes it or when its replay is canceled", () => {
    page.player.compare("B");
    page.answer({ comparison: "off", patch: [] });
    for (let frame = 0; frame < 30; frame++) page.tick();
    expect(compares()).toBe(1);
    page.player.compare("B");
    page.player.cancel();
    page.answer({ patch: [] });
    for (let frame = 0; frame < 30; frame++) page.tick();
    expect(compares()).toBe(2);
  });
});
