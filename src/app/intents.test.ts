import { beforeEach, describe, expect, test, vi } from "vitest";
import { createActor } from "xstate";
import type { Intent, PageState } from "../../ui/page.ts";
import { createDispatch } from "./intents.ts";
import { playbackMachine } from "../machines/playback.ts";
import type { Command } from "../session/protocol.ts";
import { readAutoSlow } from "./settings.ts";
import { createPageStore } from "./store.ts";

function setUp() {
  const jumps: Command[] = [];
  const acts: Command[] = [];
  const calls: string[] = [];
  const seeds: number[] = [];
  const toasts: string[] = [];
  const playback = createActor(playbackMachine).start();
  const store = createPageStore({
    world: {
      raft: {},
      nodes: { n1: { id: 1 }, n2: { id: 2 } },
      clients: [{ id: 2 }, { id: 4 }],
      safety: { violation: null },
    },
    selectedNode: "n1",
    followed: null,
    playback: { stepBy: "event", seeking: null, autoSlow: true },
    route: { screen: "lab" },
    brush: null,
    isKept: true,
    problem: null,
  } as unknown as PageState);
  const dispatch = createDispatch({
    store,
    playback,
    follow: () => {},
    player: {
      actAndSettle: () => {},
      finishMotion: () => {},
      jump: (command) => void jumps.push(command),
      send: (command) => void acts.push(command),
      scrub: (toUs) => void calls.push(`scrub ${toUs}`),
      endScrub: () => void calls.push("endScrub"),
      compare: (name) => void calls.push(`compare ${name}`),
      cancel: () => void calls.push("cancel"),
    },
    openSeed: (seed) => void seeds.push(seed),
    navigate: () => void calls.push("navigate"),
    lesson: () => {},
    stage: () => {},
    open: (request) => void calls.push(request.kind),
    select: (selection) => store.change({ selection }),
    openShipped: () => {},
    share: () => {},
    note: () => {},
    travel: (_, __, inRun) => inRun(),
    applyTheme: () => {},
    showToast: ({ text }) => void toasts.push(text),
  });
  return { jumps, acts, calls, seeds, toasts, playback, store, dispatch };
}

let page = setUp();

beforeEach(() => {
  page = setUp();
});

describe("an action", () => {
  test("is sent to the session unchanged", () => {
    const action = { kind: "cut", nodes: [1] } as const;
    page.dispatch({ kind: "act", action });
    expect(page.acts).toEqual([{ kind: "act", action }]);
  });

  test("that starts a client uses the first free client number", () => {
    const consumer = { kind: "startConsumer", topic: "orders", group: null } as const;
    page.dispatch({ kind: "startClient", client: consumer });
    expect(page.acts).toEqual([{ kind: "act", action: { ...consumer, client: 3 } }]);
  });

  test("typed in the console is sent, or shows an error if the command is unknown", () => {
    page.dispatch({ kind: "command", line: "helth" });
    expect(page.store.pending().commandRefusal).toContain("helth");
    page.dispatch({ kind: "command", line: "health" });
    expect(page.acts[0]).toEqual({
      kind: "act",
      action: { kind: "admin", command: { kind: "health" } },
    });
    expect(page.store.pending().commandRefusal).toBeNull();
  });

  test("that is typed as remove-node also removes the node's machine", () => {
    page.dispatch({ kind: "command", line: "remove-node 2" });
    expect(page.acts).toEqual([{ kind: "act", action: { kind: "removeNode", node: 2 } }]);
  });

  test("that exceeds the client limit shows a toast instead", () => {
    const clients = Array.from({ length: 19 }, (_, i) => ({ id: i + 2 }));
    page.store.change({ world: { clients, raft: {} } as unknown as PageState["world"] });
    const client = { kind: "startConsumer", topic: "orders", group: "g" } as const;
    page.dispatch({ kind: "startClient", client });
    expect(page.acts).toEqual([]);
    expect(page.toasts).toHaveLength(1);
  });
});

describe("playback", () => {
  test("does not resume after an invariant violation, and explains why", () => {
    const { world } = page.store.getState();
    const safety = { violation: { rule: "Election safety" } };
    page.store.change({ world: { ...world, safety } as unknown as PageState["world"] });
    page.dispatch({ kind: "pause" });
    page.dispatch({ kind: "play" });
    expect(page.playback.getSnapshot().value).toBe("paused");
    expect(page.toasts).toEqual(["The simulation has stopped."]);
  });

  test("pauses on a step or a jump", () => {
    const intents: Intent[] = [
      { kind: "nextEvent" },
      { kind: "previousEvent" },
      { kind: "seek", atUs: 1.6 },
      { kind: "seek", atUs: -5 },
      { kind: "seek", atUs: Number.NaN },
    ];
    for (const intent of intents) {
      page.dispatch({ kind: "play" });
      page.dispatch(intent);
      expect(page.playback.getSnapshot().value).toBe("paused");
    }
    expect(page.jumps).toEqual([
      { kind: "step", direction: 1, by: "event", node: 1 },
      { kind: "step", direction: -1, by: "event", node: 1 },
      { kind: "seek", toUs: 2 },
      { kind: "seek", toUs: 0 },
      { kind: "seek", toUs: 0 },
    ]);
  });

  test("steps by the selected unit unless the intent specifies another", () => {
    page.dispatch({ kind: "selectNode", node: "n2" });
    page.dispatch({ kind: "setStepBy", unit: "ready" });
    page.dispatch({ kind: "nextEvent" });
    page.dispatch({ kind: "previousEvent", by: "tick" });
    expect(page.jumps).toEqual([
      { kind: "step", direction: 1, by: "ready", node: 2 },
      { kind: "step", direction: -1, by: "tick", node: 2 },
    ]);
  });

  test("scrubs during a drag, and shows the exact time when the drag ends", () => {
    page.dispatch({ kind: "scrubStart" });
    page.dispatch({ kind: "seek", atUs: 7.4 });
    page.dispatch({ kind: "scrubEnd" });
    expect(page.calls).toEqual(["scrub 7", "endScrub"]);
    expect(page.jumps).toEqual([]);
  });

  test("cancels a seek only if one is in progress, and then pauses", () => {
    page.dispatch({ kind: "play" });
    page.dispatch({ kind: "cancelSeek" });
    expect(page.calls).toEqual([]);
    const { playback } = page.store.pending();
    page.store.change({ playback: { ...playback, seeking: { atUs: 1, toUs: 2 } } });
    page.dispatch({ kind: "cancelSeek" });
    expect(page.calls).toEqual(["cancel"]);
    expect(page.playback.getSnapshot().value).toBe("paused");
  });

  test("slows down automatically unless that option is turned off", () => {
    const kept = new Map<string, string>();
    vi.stubGlobal("localStorage", {
      getItem: (key: string) => kept.get(key) ?? null,
      setItem: (key: string, value: string) => void kept.set(key, value),
      removeItem: (key: string) => void kept.delete(key),
    });
    expect(readAutoSlow()).toBe(true);
    page.dispatch({ kind: "setAutoSlow", on: false });
    expect(page.store.pending().playback.autoSlow).toBe(false);
    expect(readAutoSlow()).toBe(false);
    page.dispatch({ kind: "setAutoSlow", on: true });
    expect(readAutoSlow()).toBe(true);
    vi.unstubAllGlobals();
  });

  test("delegates branch comparison to the player", () => {
    page.dispatch({ kind: "compare", branch: "B" });
    page.dispatch({ kind: "compare", branch: null });
    expect(page.calls).toEqual(["compare B", "compare null"]);
  });

  test("jumps to the end and plays when Live is pressed", () => {
    page.dispatch({ kind: "goLive" });
    expect(page.jumps).toEqual([{ kind: "seekEnd" }]);
    expect(page.playback.getSnapshot().value).toBe("live");
  });
});

describe("the page", () => {
  test("opens a valid seed and explains an invalid one", () => {
    page.dispatch({ kind: "openSeed", text: "77" });
    page.dispatch({ kind: "openSeed", text: "seven" });
    expect(page.seeds).toEqual([77]);
    expect(page.store.pending().problem?.title).toContain('"seven"');
    page.dispatch({ kind: "dismissProblem" });
    expect(page.store.pending().problem).toBeNull();
  });

  test("requests the details of the inspected object from the session", () => {
    page.dispatch({ kind: "inspect", what: { kind: "request", id: 3 } });
    expect(page.store.pending().inspected).toEqual({ kind: "request", id: 3 });
    page.dispatch({ kind: "lookAt", what: { disk: "n2" } });
    expect(page.acts).toEqual([
      { kind: "inspect", what: { kind: "request", id: 3 } },
      { kind: "lookAt", what: { disk: "n2" } },
    ]);
  });

  test("selects only nodes that exist", () => {
    page.dispatch({ kind: "selectNode", node: "n2" });
    page.dispatch({ kind: "selectNode", node: "n9" });
    expect(page.store.pending().selectedNode).toBe("n2");
  });

  test("publishes a node or partition selection immediately", () => {
    page.dispatch({ kind: "selectNode", node: "n2" });
    page.dispatch({ kind: "selectPartition", partition: "orders-1" });
    const { selectedNode, selectedPartition } = page.store.getState();
    expect([selectedNode, selectedPartition]).toEqual(["n2", "orders-1"]);
  });

  test("does nothing when the same object is highlighted again", () => {
    page.dispatch({ kind: "brush", id: "node:n1" });
    const state = page.store.pending();
    page.dispatch({ kind: "brush", id: "node:n1" });
    expect(page.store.pending()).toBe(state);
  });
});
