import { beforeEach, describe, expect, test, vi } from "vitest";
import { DEFAULT_RUN_OPTIONS, RELEASE } from "@chronik/core/sim";
import { scriptedActions } from "@chronik/core/sim/actions";
import type { LessonIntent } from "../../ui/screens/lesson/lesson.ts";
import type { Intent } from "../../ui/page.ts";
import { lesson as firstVisit } from "../lessons/firstVisit.ts";
import { loadLesson } from "../lessons/lessons.ts";
import { Rehearsal } from "../lessons/play/rehearsal.ts";
import { FakeWorker } from "../session/fakeWorker.ts";
import type { FrameMessage } from "../session/protocol.ts";
import {
  app,
  copied,
  frame,
  frames,
  lessonState,
  nowUs,
  openTabForEachTest,
  reload,
  search,
  start,
  startWith,
  tab,
  travel,
  until,
  workers,
} from "../testing/runningApp.ts";

openTabForEachTest();

describe("opening the page", () => {
  test("shows a running cluster, selects its leader and puts the seed in the URL", async () => {
    await start("?scenario=three-brokers");
    const { world, selectedNode, selectedPartition, playback, scenario } = app.store.getState();
    expect(world?.summary.leader).not.toBeNull();
    expect(selectedNode).toBe(world?.summary.leader);
    expect(selectedPartition).toBe("orders-0");
    expect(playback).toMatchObject({ mode: "live", speed: 1 / 4 });
    expect(scenario).toMatchObject({ title: "Three brokers", seed: 1042 });
    expect(tab.url).toBe("https://example.org/play/?scenario=three-brokers&seed=1042");
  });

  test("reports an invalid link and opens the default scenario", async () => {
    await start("?seed=7#run=AAAA");
    expect(app.store.getState().problem?.title).toBe("This link cannot be opened.");
    expect(app.store.getState().boot).toBe("ready");
    expect(tab.url).toBe("https://example.org/play/?seed=1042");
  });
});

test("a shared link opens at the same time with the same trace hash", async () => {
  await start("?seed=7");
  frame();
  app.dispatch({ kind: "act", action: { kind: "kill", node: 1 } });
  for (let count = 0; count < 20; count++) frame();
  app.dispatch({ kind: "pause" });
  frame();
  frame();
  const shared = app.store.getState();
  expect(shared.scenario.traceHash).toBeDefined();
  app.dispatch({ kind: "share", what: "link" });
  await expect.poll(() => app.store.pending().toast?.text).toBe("Link copied.");
  await expect.poll(() => app.store.pending().scenario.link).not.toBe("");
  expect(copied).toEqual([app.store.pending().scenario.link]);

  await start(new URL(copied[0] ?? "").search + new URL(copied[0] ?? "").hash);
  const opened = app.store.getState();
  expect(opened.playback.mode).toBe("paused");
  expect(opened.world?.nowUs).toBe(shared.world?.nowUs);
  expect(opened.scenario.traceHash).toBe(shared.scenario.traceHash);
  app.dispatch({ kind: "seek", atUs: 2_000_000 });
  frame();
  expect(tab.url).toBe(copied[0]);
  app.dispatch({ kind: "act", action: { kind: "kill", node: 2 } });
  frame();
  await expect.poll(() => tab.url).not.toBe(copied[0]);
  // A reload restores the action.
  await start(new URL(tab.url).search + new URL(tab.url).hash);
  const { world, branch } = app.store.getState();
  expect(world?.nodes["n2"]?.process).toBe("crashed");
  expect(branch.name).toBe("A");
});

test("the link and trace hash are updated only after an action has taken effect", async () => {
  await start("?seed=7");
  frame();
  app.dispatch({ kind: "pause" });
  frame();
  frame();
  const { traceHash } = app.store.getState().scenario;
  expect(traceHash).toBeDefined();
  app.dispatch({ kind: "act", action: { kind: "kill", node: 1 } });
  expect(app.store.pending().scenario).toMatchObject({ link: "" });
  expect(app.store.pending().scenario.traceHash).toBeUndefined();
  frame();
  expect(app.store.getState().scenario.traceHash).toMatch(/^[0-9a-f]{16}$/);
  expect(app.store.getState().scenario.traceHash).not.toBe(traceHash);
});

test("an action in the past forks the run, shows a toast and can be undone", async () => {
  await start("?seed=1042");
  frame();
  app.dispatch({ kind: "seek", atUs: 2_000_000 });
  frame();
  app.dispatch({ kind: "act", action: { kind: "cut", nodes: [1] } });
  frame();
  expect(app.store.getState().toast).toMatchObject({
    text: "You are now on branch B.",
    detail: "You acted at 2.000 s; the original run is kept as branch A.",
    undo: true,
  });
  expect(app.store.getState().branch).toMatchObject({ name: "B", others: [{ name: "A" }] });
  app.dispatch({ kind: "undo" });
  frame();
  expect(app.store.getState().branch).toMatchObject({ name: "A", others: [] });
  expect(app.store.getState().playback).toMatchObject({ mode: "paused", inPast: true });
});

test("an action at the end of the run shows a toast and can be undone", async () => {
  await start("?paused=1");
  app.dispatch({ kind: "act", action: { kind: "kill", node: 1 } });
  frame();
  await expect.poll(() => app.store.pending().toast?.text).toBe("You powered off n1.");
  expect(app.store.pending().toast?.undo).toBe(true);
  app.dispatch({ kind: "undo" });
  frame();
  expect(app.store.getState().world?.nodes["n1"]?.process).toBe("running");
  expect(app.store.getState().toast?.undo).toBe(false);
});

test("the undo toast disappears on the next action", async () => {
  await start("?seed=1042");
  frame();
  app.dispatch({ kind: "seek", atUs: 2_000_000 });
  frame();
  app.dispatch({ kind: "act", action: { kind: "kill", node: 1 } });
  frame();
  expect(app.store.getState().toast).toMatchObject({ undo: true });
  app.dispatch({ kind: "switchBranch", name: "A" });
  frame();
  expect(app.store.getState()).toMatchObject({ toast: null, branch: { name: "A" } });
});

test("selecting a node takes effect before the next frame", async () => {
  await start("");
  app.dispatch({ kind: "selectNode", node: "n1" });
  expect(app.store.getState().selectedNode).toBe("n1");
  app.dispatch({ kind: "selectNode", node: "n3" });
  expect(app.store.getState().selectedNode).toBe("n3");
});

test("opening another run updates the title and resets the selection", async () => {
  await start("");
  app.dispatch({ kind: "selectNode", node: "n3" });
  app.dispatch({ kind: "cutDraft", nodes: ["n3"] });
  app.dispatch({ kind: "openRun", seed: 3, options: { nodeCount: 1 } });
  await expect.poll(() => tab.url).toContain("#run=");
  frame();
  const { selectedNode, cutDraft, scenario, world } = app.store.getState();
  expect(world?.nodeNames).toEqual(["n1"]);
  expect([selectedNode, cutDraft]).toEqual(["n1", null]);
  expect(scenario).toMatchObject({ name: "", title: "1 broker, custom settings", seed: 3 });
  expect(scenario.options).toEqual({ nodeCount: 1 });
  expect(document.title).toContain("1 broker, custom settings");

  app.dispatch({ kind: "openSeed", text: "4" });
  await expect.poll(() => tab.url).toContain("seed=4");
  frame();
  expect(app.store.getState().world?.nodeNames).toEqual(["n1"]);

  app.dispatch({ kind: "openScenario", name: "atlantis" });
  await expect.poll(() => app.store.pending().problem?.title).toContain("atlantis");
  expect(app.store.pending().world?.nodeNames).toEqual(["n1"]);
  app.dispatch({ kind: "openFile", name: "run.jsonl", bytes: new TextEncoder().encode("{}") });
  await expect.poll(() => app.store.pending().problem?.title).toContain("run.jsonl");
});

test("applies display parameters from the URL and keeps them there", async () => {
  const query = "?embed=1&panels=log&theme=dark&speed=2&paused=1&seed=5";
  await start(query);
  const { embed, theme, playback } = app.store.getState();
  expect([embed, theme, playback.speed, playback.mode]).toEqual([["log"], "dark", 2, "paused"]);
  expect(tab.url).toBe(`https://example.org/play/${query}`);
});

test.each<[Intent, number]>([
  [{ kind: "openScenario", name: "three-brokers" }, 1 / 4],
  [{ kind: "openScenario", name: "five-in-trouble" }, 1 / 200],
  [{ kind: "openRun", seed: 7, options: {} }, 1 / 4],
  [{ kind: "navigate", to: { screen: "lab" } }, 1 / 4],
])("the run that %j opens does not inherit a lesson's speed", async (intent, speed) => {
  await start("?lesson=first-visit");
  app.dispatch({ kind: "setSpeed", speed: 1 / 100 });
  app.dispatch(intent);
  await expect.poll(() => app.store.pending().lesson).toBeNull();
  frame();
  expect(app.store.pending().playback.speed).toBe(speed);
});

test("a link's speed overrides that of its scenario", async () => {
  await start("?scenario=paper&speed=2");
  expect(app.store.pending().playback.speed).toBe(2);
});

test("shows the reason when the world rejects an action", async () => {
  await start("");
  app.dispatch({ kind: "act", action: { kind: "restart", node: 1 } });
  frame();
  expect(app.store.getState().toast).toMatchObject({ text: "n1 is already running.", undo: false });
});

test("a failed assertion shows the seed and a link, and the next run gets a new worker", async () => {
  await start("?seed=7");
  const run = { seed: 7, options: DEFAULT_RUN_OPTIONS, actions: [] };
  workers[0]?.emit({ kind: "failure", message: "commit went back", run, atUs: 3_500_000 });
  frame();
  const { boot, playback } = app.store.getState();
  expect(boot).toBe("failed");
  expect(playback.mode).toBe("paused");
  await expect.poll(() => app.store.pending().problem).not.toBeNull();
  const { problem } = app.store.pending();
  expect(problem?.detail).toContain("commit went back. Seed 7, at 3.500 s.");
  expect(problem?.link?.address).toContain(
    `https://example.org/play/?seed=7&release=${RELEASE}#run=`,
  );

  app.dispatch({ kind: "openSeed", text: "8" });
  await expect.poll(search).toBe("?seed=8");
  frame();
  expect(workers.map(({ terminated }) => terminated)).toEqual([true, false]);
  expect(app.store.getState()).toMatchObject({ boot: "ready", problem: null });
  expect(app.store.getState().scenario.seed).toBe(8);
});

const lesson = (intent: LessonIntent): void => app.dispatch({ kind: "lesson", intent });
const press = (kind: "act" | "continue" | "hint" | "retry"): Intent => ({
  kind: "lesson",
  intent: { kind },
});
const hint = () => lessonState()?.exercise?.hint;

const NAME = "save-first-then-answer";
const rehearsal = new Rehearsal(await loadLesson(NAME));
const STEP_COUNT = rehearsal.lesson.steps.length;

test("an experiment follows the exercise, leaves the Lab, and has its own history entry", async () => {
  await start("?lesson=any-leader-at-any-price&step=exercise");
  await until("exercise", 3);
  app.dispatch({ kind: "navigate", to: { screen: "lab" } });
  lesson({ kind: "experiment" });
  await until("experiment", 4);
  expect(app.store.pending()).toMatchObject({
    route: { screen: "lesson" },
    playback: { mode: "paused" },
  });
  expect(search()).toBe("?lesson=any-leader-at-any-price&step=experiment");
  await travel(-1);
  await until("exercise", 3);
});

describe("a lesson", () => {
  const first = rehearsal.step(0);
  const correct = first.answers.findIndex(({ isCorrect }) => isCorrect);
  const wrong = first.answers.findIndex(({ isCorrect }) => !isCorrect);

  beforeEach(() => start(`?lesson=${NAME}`));

  test("asks nothing until its scene is ready", async () => {
    tab.push(`?lesson=${NAME}&step=1-result`);
    await startWith(() => new FakeWorker());
    expect(lessonState()).toMatchObject({ phase: "opening", question: null, verdict: null });
  });

  test("waits for a prediction, tells all of its narration, and always ends at the same time", async () => {
    frames(100);
    expect(app.store.getState()).toMatchObject({
      route: { screen: "lesson" },
      playback: { mode: "paused" },
      world: { nowUs: first.start.atUs },
      lesson: {
        ...first.situation,
        scene: { isAnswerHidden: true, before: { nowUs: first.start.atUs } },
      },
    });
    const told = new Set<string | undefined>();
    app.store.subscribe((state) => told.add(state.lesson?.sentence));
    lesson({ kind: "choose", answer: correct });
    lesson({ kind: "act" });
    await until("result", 0);
    frames(100);
    expect([...told]).toEqual(
      expect.arrayContaining(first.narration.map(({ sentence }) => sentence)),
    );
    expect(app.store.getState()).toMatchObject({
      playback: { mode: "paused", inPast: false },
      world: { nowUs: first.end.atUs },
      lesson: { ...first.result, verdict: { isCorrect: true, answer: correct, whyNot: null } },
      lessonProgress: { [NAME]: "begun" },
    });
    expect(search()).toBe(`?lesson=${NAME}&step=1-result`);
  });

  test("lets the user go back, choose another answer and replay the outcome", async () => {
    lesson({ kind: "act" });
    await until("watch", 0);
    lesson({ kind: "skip" });
    await until("result", 0);
    const { traceHash } = app.store.pending().scenario;
    expect(lessonState()?.verdict?.isCorrect).toBeNull();
    lesson({ kind: "back" });
    await until("predict", 0);
    expect(nowUs()).toBe(first.start.atUs);
    lesson({ kind: "choose", answer: wrong });
    lesson({ kind: "act" });
    await until("result", 0);
    frames(10);
    expect(app.store.pending().scenario.traceHash).toBe(traceHash);
    expect(lessonState()?.verdict).toMatchObject({
      isCorrect: false,
      whyNot: first.answers[wrong]?.whyNot,
    });
    lesson({ kind: "replay" });
    await until("watch", 0);
    expect(nowUs()).toBeLessThan(first.end.atUs);
  });

  test("is busy, and keeps its URL, until the next step is on screen", async () => {
    await start(`?lesson=${NAME}&step=1-result`);
    lesson({ kind: "continue" });
    expect(lessonState()).toMatchObject({ phase: "result", wait: "simulating" });
    expect(search()).toBe(`?lesson=${NAME}&step=1-result`);
    frame();
    expect(search()).toBe(`?lesson=${NAME}&step=2`);
    lesson({ kind: "choose", answer: 0 });
    expect(lessonState()).toMatchObject({ phase: "predict", wait: null });
  });

  test.each<[string, string, Intent, Intent]>([
    ["Next question", "1-result", press("continue"), press("act")],
    ["Space", "1-result", press("continue"), { kind: "play" }],
    ["Try it", `${STEP_COUNT}-result`, press("continue"), press("hint")],
    ["Try again", "exercise", press("retry"), press("hint")],
    ["Next lesson", "exercise", { kind: "navigate", to: { lesson: NAME } }, press("act")],
  ])("reveals nothing if %s is pressed again and again", async (label, step, once, again) => {
    const isRevealed = () => lessonState()?.phase !== "predict" && hint() !== null;
    await start(`?lesson=${NAME}&step=${step}`);
    app.dispatch(once);
    if (label === "Next lesson") await until("predict", 0);
    for (let count = 0; count < 4; count++) {
      frames(40);
      app.dispatch(again);
    }
    frames(80);
    expect(isRevealed()).toBe(false);
    app.dispatch(again);
    frames(10);
    expect(isRevealed()).toBe(true);
  });

  test("treats Play at a question as its button", async () => {
    app.dispatch({ kind: "play" });
    await until("result", 0);
    expect(nowUs()).toBe(first.end.atUs);
  });

  test("replays the events before a question, and pauses at the question again", async () => {
    await start("?lesson=half-a-write&step=2");
    const askedUs = nowUs();
    const [oldest] = lessonState()!.scene.earlier;
    lesson({ kind: "replay" });
    frame();
    expect(nowUs()).toBe(oldest?.world.nowUs);
    app.dispatch({ kind: "setSpeed", speed: 10 });
    frames(100);
    expect(app.store.pending()).toMatchObject({
      playback: { mode: "paused" },
      lesson: { phase: "predict" },
    });
    expect(nowUs()).toBe(askedUs);
  });

  test("withdraws its text when the user changes the run, until they return", async () => {
    app.dispatch({ kind: "act", action: { kind: "powerCut" } });
    await until("offScript", 0);
    expect(lessonState()?.question).toBeNull();
    lesson({ kind: "retry" });
    await until("predict", 0);
    expect(nowUs()).toBe(first.start.atUs);
  });

  test("follows the browser's history, and keeps the prediction", async () => {
    lesson({ kind: "choose", answer: wrong });
    lesson({ kind: "act" });
    await until("result", 0);
    app.dispatch({ kind: "navigate", to: { screen: "index" } });
    expect(search()).toBe("?lessons");
    await travel(-1);
    expect(app.store.pending()).toMatchObject({
      route: { screen: "lesson" },
      lesson: { verdict: { isCorrect: false } },
    });
    await travel(-1);
    expect([lessonState()?.phase, nowUs()]).toEqual(["predict", first.start.atUs]);
    await travel(1);
    await travel(1);
    expect(app.store.pending().route.screen).toBe("index");
  });

  test("copies the link to its step", async () => {
    await start(`?lesson=${NAME}&step=exercise&projector=1`);
    app.dispatch({ kind: "share", what: "link" });
    await expect
      .poll(() => copied)
      .toEqual([`https://example.org/play/?lesson=${NAME}&step=exercise`]);
  });

  test("counts and continues along a class link's list", async () => {
    const list = `lessons=half-a-write,${NAME},two-ask-at-once`;
    await start(`?lesson=${NAME}&projector=1&${list}`);
    expect(lessonState()).toMatchObject({
      number: 2,
      lessonCount: 3,
      next: { name: "two-ask-at-once" },
    });
    app.dispatch({ kind: "navigate", to: { lesson: "two-ask-at-once" } });
    await expect.poll(search).toBe(`?lesson=two-ask-at-once&projector=1&${list}`);
    expect(lessonState()).toMatchObject({ number: 3, next: null });
  });

  test("with an unknown name shows an error that suggests the closest match", async () => {
    await start("?lesson=save-it-first");
    expect(app.store.pending().problem).toMatchObject({
      title: "There is no lesson “save-it-first”.",
      detail: "The closest match is “Persist before acknowledging”.",
      link: { address: `?lesson=${NAME}` },
    });
    expect(app.store.pending()).toMatchObject({ route: { screen: "index" } });
  });

  test("with an unknown step shows an error and its first step", async () => {
    await start(`?lesson=${NAME}&step=9`);
    expect(app.store.pending().problem?.title).toBe("This lesson has no step “9”.");
    expect(lessonState()).toMatchObject({ phase: "predict", step: 0 });
  });
});

describe("an exercise", () => {
  const isDone = () => lessonState()?.exercise?.isDone;

  /** Opens a lesson's exercise, takes each action of its solution at the right time, and waits for the end. */
  async function solve(name: string): Promise<number> {
    await start(`?lesson=${name}&step=exercise`);
    const startUs = nowUs()!;
    const { solution } = (await loadLesson(name)).exercise;
    for (const { atUs, ...action } of scriptedActions(solution, startUs).actions) {
      workers.at(-1)!.advance(atUs);
      app.dispatch({ kind: "act", action });
      workers.at(-1)!.work();
    }
    app.dispatch({ kind: "setSpeed", speed: 10 });
    for (let count = 0; count < 1_000 && isDone() !== true; count++) frame();
    frames(10);
    return startUs;
  }

  test("pauses when it is solved, and only then marks the lesson as done", async () => {
    await start(`?lesson=${NAME}&step=exercise`);
    expect(app.store.pending()).toMatchObject({
      lesson: {
        phase: "exercise",
        verdict: null,
        takeaway: null,
        exercise: { isDone: false, hint: null },
      },
      lessonProgress: { [NAME]: "begun" },
    });
    await solve(NAME);
    expect(app.store.pending()).toMatchObject({
      playback: { mode: "paused" },
      lesson: { exercise: { isDone: true } },
      lessonProgress: { [NAME]: "done" },
    });
  });

  test.each([
    ["plays after an action", [], [], "live"],
    ["stays paused after a jump", [], [{ kind: "runFor", spanUs: 20_000 }], "paused"],
    ["stays paused after Pause", [{ kind: "play" }], [{ kind: "pause" }], "paused"],
  ] as const)("%s, however late the worker responds", async (_, before, after, mode) => {
    await start("?lesson=linearizability&step=exercise");
    const { solution } = (await loadLesson("linearizability")).exercise;
    const { atUs: _atUs, ...action } = scriptedActions(solution, nowUs()!).actions[0]!;
    for (const intent of [...before, { kind: "act", action } as const, ...after])
      app.dispatch(intent);
    frames(3);
    expect(app.store.pending().playback.mode).toBe(mode);
  });

  test("is judged again after a rewind, and starts over on request", async () => {
    const startUs = await solve(NAME);
    const solvedUs = nowUs()!;
    app.dispatch({ kind: "seek", atUs: solvedUs - 1 });
    frames(3);
    expect(isDone()).toBe(false);
    app.dispatch({ kind: "seek", atUs: solvedUs });
    frames(3);
    expect(isDone()).toBe(true);
    lesson({ kind: "retry" });
    frames(3);
    expect([isDone(), nowUs()]).toEqual([false, startUs]);
  });

  test("does not accept an action taken before it opened", async () => {
    await start(`?lesson=${NAME}&step=exercise`);
    app.dispatch({ kind: "seek", atUs: 1_000_000 });
    app.dispatch({ kind: "act", action: { kind: "kill", node: 2 } });
    await until("offScript", STEP_COUNT);
  });

  test("may end in an invariant violation", async () => {
    await solve("make-two-nodes-disagree");
    expect(app.store.pending().world?.safety.violation).not.toBeNull();
    expect(isDone()).toBe(true);
  });

  test("stays solved after a reload", async () => {
    await solve(NAME);
    await expect.poll(() => tab.url).toContain("#run=");
    frames(40);
    await reload();
    expect(isDone()).toBe(true);
  });

  test("stays solved in the Lab", async () => {
    await solve("first-visit");
    app.dispatch({ kind: "navigate", to: { screen: "lab" } });
    await until("exercise", firstVisit.steps.length);
    expect(isDone()).toBe(true);
  });
});

describe("the first visit", () => {
  beforeEach(() => {
    tab.stored.clear();
  });

  test("starts before the first election, and leads through every result to the exercise", async () => {
    await start("");
    expect(app.store.getState()).toMatchObject({
      route: { screen: "lesson" },
      world: { summary: { leader: null } },
    });
    expect(tab.url).toBe("https://example.org/play/");
    for (const step of firstVisit.steps.keys()) {
      await until("predict", step);
      lesson({ kind: "choose", answer: 0 });
      lesson({ kind: "act" });
      await until("result", step);
      expect(lessonState()?.question?.chosen).toBe(0);
      lesson({ kind: "continue" });
    }
    await until("exercise", firstVisit.steps.length);
  });

  test("explains a result on its own screen, until the lesson moves on", async () => {
    await start("?lesson=first-visit&step=2-result");
    app.dispatch({
      kind: "select",
      selection: { kind: "why", question: lessonState()!.why!.question },
    });
    frames(3);
    expect(app.store.pending().route.screen).toBe("lesson");
    expect(app.store.pending().explanation?.fact).toBe("acknowledged");
    lesson({ kind: "continue" });
    expect(app.store.pending().selection).toBeNull();
  });

  test("waits for a button press on the stage", async () => {
    await start("?lesson=first-visit&projector=1");
    frames(100);
    expect(app.store.getState()).toMatchObject({
      route: { isProjected: true },
      playback: { mode: "paused" },
    });
    lesson({ kind: "act" });
    await until("result", 0);
  });

  test("is not opened by the index", async () => {
    await start("?lessons");
    frames(100);
    expect(app.store.getState()).toMatchObject({
      playback: { mode: "paused" },
      world: null,
      lessonProgress: {},
    });
    expect(search()).toBe("?lessons");
  });

  test("opens a cluster with a topic in the Lab", async () => {
    await start("");
    app.dispatch({ kind: "navigate", to: { screen: "lab" } });
    await expect.poll(search).toBe("?scenario=failover&seed=1042");
    frame();
    expect(app.store.pending()).toMatchObject({
      route: { screen: "lab" },
      lesson: null,
      selectedPartition: "orders-1",
    });
  });

  test.each(["on screen", "still on its way"])(
    "never appears under the Lab's URL, if its run is %s",
    async (when) => {
      tab.push("?lesson=first-visit");
      const worker = new FakeWorker();
      await startWith(() => worker);
      const late: FrameMessage[] = [];
      const emit = vi.spyOn(worker, "emit");
      if (when !== "on screen") emit.mockImplementation((message) => void late.push(message));
      worker.work();
      emit.mockRestore();
      app.dispatch({ kind: "navigate", to: { screen: "lab" } });
      await expect.poll(search).toBe("?scenario=failover&seed=1042");
      for (const message of late) worker.emit(message);
      expect(app.store.pending().scenario.seed).toBe(1042);
      expect(app.store.pending().world).toBeNull();
      worker.work();
      expect(app.store.pending().world?.partitionNames).toContain("orders-1");
    },
  );
});
