import { expect, test, vi } from "vitest";
import type { ActionBody } from "@chronik/core/sim";
import { isOnStage } from "../../ui/route.ts";
import type { StageMove } from "../../ui/script.ts";
import chapterLink from "../../verify/compat/0.6.0/chapter.txt?raw";
import exerciseLink from "../../verify/compat/0.7.0/exercise.txt?raw";
import { findRunText, parseRunText } from "../share/link.ts";
import {
  app,
  copied,
  frame,
  frames,
  openTabForEachTest,
  reload,
  search,
  start,
  tab,
  travel,
  workers,
} from "../testing/runningApp.ts";

openTabForEachTest();

const state = () => app.store.pending();
const shown = () => {
  const { stage, scenario, lesson, world } = state();
  return [
    stage,
    scenario.traceHash,
    lesson?.address,
    lesson?.phase,
    lesson?.sentence,
    world?.nowUs,
  ];
};
const place = () => {
  const query = new URLSearchParams(search());
  return `${query.get("lesson")} ${query.get("step") ?? 1}`;
};

/** Waits for downloads too, since a press may lead to another lesson. */
async function settle(): Promise<void> {
  for (let quiet = 0; quiet < 3;) {
    frame();
    const { playback, lesson, loading } = state();
    const isWaiting = loading !== null || lesson?.wait === "simulating";
    quiet =
      playback.isActing || playback.isMoving || lesson?.phase === "watch" || isWaiting
        ? 0
        : quiet + 1;
    if (quiet > 0 || isWaiting) await new Promise((resolve) => setTimeout(resolve));
  }
}

async function open(address: string): Promise<void> {
  await start(address);
  await settle();
}

/** Back is pressed without a pause, and Forward once the previous press has shown its slide. */
async function press(move: StageMove, times = 1): Promise<void> {
  for (let count = 0; count < times; count++) {
    app.dispatch({ kind: "stage", move });
    if (move === "forward") await settle();
  }
  await settle();
}

async function act(action: ActionBody): Promise<void> {
  app.dispatch({ kind: "act", action });
  await settle();
}

/** Links are built asynchronously. */
async function addressCatchesUp(): Promise<void> {
  const { nowUs } = state().world!;
  await vi.waitFor(async () => {
    frames(40);
    const linked = await parseRunText(findRunText(new URL(tab.url).hash) ?? "");
    expect(linked.ok && linked.value.viewAtUs).toBe(nowUs);
  });
}

test("needs no answer to go from a question to its result and back", async () => {
  await open("?lesson=a-leader-is-elected&projector=1");
  expect(state().stage).toMatchObject({ forwardLabel: "Let the timers run", canGoBack: true });
  const asked = shown();
  await press("forward");
  expect(state().lesson).toMatchObject({ phase: "result", verdict: { isCorrect: null } });
  expect(state().stage?.forwardLabel).toBe("Next question");
  await press("back");
  expect(shown()).toEqual(asked);
});

test("presents a step that plays by time, and waits for the class even if the step has no button", async () => {
  await open("?lesson=first-visit&projector=1");
  const asked = shown();
  frames(200);
  expect(shown()).toEqual(asked);
  app.dispatch({ kind: "stage", move: "forward" });
  frames(10);
  expect(state().stage?.forwardLabel).toBe("Skip to the result");
  await press("forward");
  expect(place()).toBe("first-visit 1-result");
});

test("loses no quick press of Back across lessons, and each step equals its URL", async () => {
  await open("?chapter=election&step=6");
  const first = shown();
  await press("forward", 6);
  expect(place()).toBe("the-life-of-an-entry 2-result");
  const last = shown();
  await reload();
  await settle();
  expect(shown()).toEqual(last);
  await press("back", 6);
  expect(shown()).toEqual(first);
  await travel(-6);
  await settle();
  expect(shown()).toEqual(last);
});

test("a step has the same run on the stage and in self-study", async () => {
  await open("?lesson=the-life-of-an-entry&step=2&projector=1");
  await press("forward");
  const [, ...staged] = shown();
  await open("?lesson=the-life-of-an-entry&step=2-result");
  expect(shown()).toEqual([null, ...staged]);
});

/** Presses Forward, and plays part of the first round. */
function startMotion(): void {
  app.dispatch({ kind: "stage", move: "forward" });
  frames(10);
  expect(state().playback.isMoving).toBe(true);
}

test("keeps the question during a step's rounds, which take 0.7 s each", async () => {
  await open("?chapter=election&step=4");
  const { question } = state().lesson!;
  startMotion();
  const votes = new Map<string, number>();
  while (state().playback.isMoving) {
    expect(state().lesson).toMatchObject({ question, phase: "watch", verdict: null });
    const vote = state().world!.nodes["n4"]!.votedFor!;
    votes.set(vote, (votes.get(vote) ?? 0) + 16);
    frame();
  }
  expect([...votes.keys()]).toEqual(["n1", "n2"]);
  expect(votes.get("n2")! / 100).toBeCloseTo(7, 0);
  frame();
  expect(state().lesson?.phase).toBe("result");
});

test("finishes a motion on Forward, and returns to its question on Back", async () => {
  await open("?chapter=election&step=4");
  const asked = shown();
  await press("forward");
  const result = shown();
  await press("back");
  startMotion();
  app.dispatch({ kind: "stage", move: "forward" });
  frames(3);
  expect(shown()).toEqual(result);
  await press("back");
  startMotion();
  await press("back");
  expect(shown()).toEqual(asked);
});

test("never skips a question, however quickly Forward is pressed", async () => {
  await open("?chapter=election&step=4");
  for (const step of ["2-result", "3"]) {
    for (let count = 0; count < 5; count++) app.dispatch({ kind: "stage", move: "forward" });
    frames(3);
    expect(place()).toBe(`two-ask-at-once ${step}`);
  }
});

test("is busy while a press waits for the worker", async () => {
  await open("?scenario=figure-7&projector=1");
  app.dispatch({ kind: "lookAt", what: { partition: "orders-0" } });
  app.dispatch({ kind: "stage", move: "forward" });
  expect(app.store.getState().playback.isActing).toBe(true);
});

test("plays a step of the Lab's Manual mode, and finishes it before the next one", async () => {
  await start("?scenario=paper-manual");
  app.dispatch({ kind: "act", action: { kind: "timeOut", node: 2 } });
  frames(10);
  expect(state().playback.isMoving).toBe(true);
  await act({ kind: "deliverInbox", raftGroup: "orders-0", untilQuiet: true });
  const hurried = shown();
  await start("?scenario=paper-manual");
  await act({ kind: "timeOut", node: 2 });
  await act({ kind: "deliverInbox", raftGroup: "orders-0", untilQuiet: true });
  expect(shown()).toEqual(hurried);
});

test("withdraws its texts off the script, and Back leads to them again after a reload", async () => {
  await open("?chapter=election&step=2");
  const [asked, address] = [shown(), tab.url];
  await act({ kind: "timeOut", node: 1 });
  expect(state().lesson).toMatchObject({ phase: "offScript", question: null });
  expect(state().stage?.forwardLabel).toBe("Deliver this round");
  await press("forward", 2);
  expect(state().world?.summary.leader).toBe("n1");
  const own = shown();
  await addressCatchesUp();
  await reload();
  await settle();
  expect(shown()).toEqual(own);
  await press("back", 3);
  expect([shown(), tab.url]).toEqual([asked, address]);
  expect(state()).toMatchObject({ toast: null, branch: { name: "A", others: [] } });
});

test("returns to the script in one press, also after a reload or from another time", async () => {
  await open("?chapter=replication&step=2-result");
  const [result, address] = [shown(), tab.url];
  await act({ kind: "timeOut", node: 5 });
  await press("forward", 3);
  await addressCatchesUp();
  await reload();
  await settle();
  expect(state().lesson?.phase).toBe("offScript");
  await press("script");
  expect([shown(), tab.url]).toEqual([result, address]);
  app.dispatch({ kind: "seek", atUs: 0 });
  await settle();
  await press("script");
  expect(shown()).toEqual(result);
});

test("ends a lecture with a slide that has its own URL and history entry", async () => {
  await open("?chapter=safety&step=6-result");
  const result = shown();
  expect(state().stage?.forwardLabel).toBe("Rules and homework");
  await press("forward");
  expect(place()).toBe("copies-are-not-enough end");
  expect(state().stage?.forwardLabel).toBe("Next lecture");
  const ending = shown();
  await reload();
  await settle();
  expect(shown()).toEqual(ending);
  await press("forward");
  expect(place()).toBe("the-ready-loop 1");
  await travel(-1);
  await settle();
  expect(shown()).toEqual(ending);
  await press("back");
  expect(shown()).toEqual(result);
});

test("goes back from the second lecture to the first one's homework", async () => {
  await open("?chapter=safety&step=end");
  const ending = shown();
  await press("forward");
  await press("back");
  expect(shown()).toEqual(ending);
});

test("undoes two actions and a Forward one at a time while the timers run, also after a reload", async () => {
  await open("?lesson=two-ask-at-once&step=4&projector=1");
  const seen = [];
  for (const next of [
    () => act({ kind: "restart", node: 1 }),
    () => act({ kind: "kill", node: 2 }),
    () => press("forward"),
  ]) {
    frames(20);
    app.dispatch({ kind: "pause" });
    await settle();
    seen.push(shown());
    await next();
  }
  await addressCatchesUp();
  await reload();
  await settle();
  for (const before of seen.toReversed()) {
    await press("back");
    expect(shown()).toEqual(before);
  }
});

test("loses no quick press of Back after a Forward in the run", async () => {
  await open("?lesson=two-ask-at-once&step=4&projector=1");
  await act({ kind: "kill", node: 2 });
  await press("forward");
  const before = shown();
  for (const move of ["forward", "forward", "back", "back"] as const)
    app.dispatch({ kind: "stage", move });
  await settle();
  expect(shown()).toEqual(before);
});

test("takes the first action of a step's script as a what-if", async () => {
  await open("?lesson=save-first-then-answer&step=3&projector=1");
  await act({ kind: "kill", node: 2 });
  frames(100);
  expect(state().lesson?.phase).toBe("offScript");
  expect(state().world?.nodes["n2"]?.process).toBe("crashed");
});

test("keeps one Forward that is pressed while the page loads", async () => {
  tab.push("https://example.org/play/?lesson=a-leader-is-elected&step=2&projector=1");
  const started = reload();
  for (let count = 0; count < 3; count++) app.dispatch({ kind: "stage", move: "forward" });
  await started;
  await settle();
  expect(place()).toBe("a-leader-is-elected 2-result");
});

test("keeps a Forward that is pressed while Back loads", async () => {
  await open("?lesson=two-ask-at-once&projector=1");
  const asked = shown();
  app.dispatch({ kind: "stage", move: "back" });
  await press("forward");
  expect(shown()).toEqual(asked);
});

test("undoes a what-if during notes, and then returns to the note", async () => {
  await start("?scenario=failover");
  for (const intent of [
    { kind: "add" },
    { kind: "type", part: { text: "Look." } },
    { kind: "save" },
  ] as const) {
    app.dispatch({ kind: "note", intent });
    await vi.dynamicImportSettled();
    await settle();
  }
  app.dispatch({ kind: "navigate", to: { screen: "lab", isProjected: true } });
  await settle();
  const atNote = shown();
  await act({ kind: "kill", node: 1 });
  const one = shown();
  await act({ kind: "kill", node: 2 });
  await press("back");
  expect(shown()).toEqual(one);
  await press("back");
  expect(shown()).toEqual(atNote);
});

test("deletes no action that was taken before the run came on the stage", async () => {
  await start("?scenario=failover");
  await act({ kind: "kill", node: 1 });
  frames(50);
  app.dispatch({ kind: "navigate", to: { screen: "lab", isProjected: true } });
  await press("back", 3);
  expect(workers.at(-1)!.run?.actions.at(-1)).toMatchObject({ kind: "kill", node: 1 });
});

test("stays on the last ending, until the teacher changes the run", async () => {
  await open("?chapter=clients&step=end");
  await press("forward", 2);
  expect([state().lesson?.isEnd, state().stage?.forwardLabel]).toEqual([true, null]);
  await act({ kind: "powerCut" });
  expect(state().lesson).toMatchObject({ isEnd: false, phase: "offScript" });
});

test("passes an unsolved exercise", async () => {
  await open("?lesson=snapshots&step=exercise&projector=1");
  await press("forward");
  expect(place()).toBe("an-old-leader-answers-a-read 1");
});

test("steps back to a state in which every node is down", async () => {
  await open("?chapter=election&step=2-result");
  await act({ kind: "powerCut" });
  await act({ kind: "restart", node: 1 });
  const one = shown();
  await act({ kind: "kill", node: 1 });
  await press("back");
  expect(shown()).toEqual(one);
  await press("back");
  expect(
    Object.values(state().world!.nodes).filter(({ process }) => process === "running"),
  ).toEqual([]);
});

test("shares the teacher's own run as a link that opens on the stage", async () => {
  await open("?chapter=safety&step=2-result");
  await act({ kind: "timeOut", node: 3 });
  const { traceHash } = state().scenario;
  app.dispatch({ kind: "share", what: "link" });
  await vi.waitFor(() => expect(copied).toHaveLength(1));
  const link = new URL(copied[0]!);
  await open(link.search + link.hash);
  expect([isOnStage(state()), state().scenario.traceHash]).toEqual([true, traceHash]);
});

test("keeps the step on the way to the Lab and back", async () => {
  await open("?chapter=election&step=2");
  const asked = shown();
  app.dispatch({ kind: "navigate", to: { screen: "lab" } });
  await reload();
  expect(isOnStage(state())).toBe(false);
  await travel(-1);
  await settle();
  expect(shown()).toEqual(asked);
});

test("without a lesson, delivers rounds, suggests what to do next, and keeps the setup", async () => {
  await start("?scenario=paper-manual&projector=1");
  const opened = shown();
  await press("forward");
  expect(state().stage?.suggestion).toBe("No message is waiting. Click a node to time it out.");
  await act({ kind: "kill", node: 3 });
  const before = shown();
  await press("forward");
  await press("back");
  expect(shown()).toEqual(before);
  await act({ kind: "timeOut", node: 2 });
  expect(state().stage?.suggestion).toBeNull();
  await press("forward", 10);
  expect(state().stage?.suggestion).toContain("heartbeat from n2");
  await press("back", 10);
  expect(shown()).toEqual(opened);
});

test("delivers until quiet in one step, which Undo takes back without a branch", async () => {
  await start("?scenario=paper-manual&speed=10");
  await act({ kind: "timeOut", node: 2 });
  const before = shown();
  await act({ kind: "deliverInbox", raftGroup: "orders-0", untilQuiet: true });
  expect(state().world?.summary).toMatchObject({ leader: "n2", commit: 1 });
  app.dispatch({ kind: "undo" });
  await settle();
  expect(shown()).toEqual(before);
  expect(state()).toMatchObject({
    toast: { text: "You undid your last step.", undo: false },
    branch: { name: "A", others: [] },
    playback: { inPast: false },
  });
});

test.each([
  ["chapter=paxos", "The chapters were election, "],
  ["chapter=safety&step=70", "Its steps are 1, 1-result, "],
  ["chapter=safety&seed=7", "seed does not apply to a chapter."],
])("reports %s", async (query, detail) => {
  await start(`?${query}`);
  expect(state().problem?.detail).toContain(detail);
});

test.each([
  ["a teacher's own action in a chapter", chapterLink, { kind: "kill", node: 5 }],
  [
    "a student's action in a lesson that has another run now",
    exerciseLink,
    { kind: "kill", node: 2 },
  ],
])("an earlier release's link with %s opens that run", async (_, text, action) => {
  const link = new URL(text);
  const stored = await parseRunText(findRunText(link.hash)!);
  await open(link.search.replace(/&release=[^&]*/, "") + link.hash);
  expect(state()).toMatchObject({ route: { screen: "lab" }, lesson: null, problem: null });
  app.dispatch({ kind: "share", what: "link" });
  await vi.waitFor(() => expect(copied).toHaveLength(1));
  const shared = await parseRunText(findRunText(new URL(copied[0]!).hash)!);
  const [run, storedRun] = [shared, stored].map((one) => (one.ok ? one.value.run : null));
  expect(run).toEqual(storedRun);
  expect(run?.actions.at(-1)).toMatchObject(action);
});
