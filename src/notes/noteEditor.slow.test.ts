import { expect, test } from "vitest";
import type { Intent } from "../../ui/page.ts";
import { actAt, add, copyLink, edit, goTo, lessonIn, openedBy, send } from "../testing/author.ts";
import { app, nowUs, openTabForEachTest, reload, start, tab } from "../testing/runningApp.ts";

openTabForEachTest();

const state = () => app.store.pending();
const linked = async () => lessonIn(await copyLink());
const UNDO: Intent = { kind: "undo" };
const REDO: Intent = { kind: "redo" };
const KEEP = edit({ kind: "adopt" });
const FAULTS = ["kill 2 at 6", "restart 2 at 9"];
const NOTES = ["healthy at 5.5", "down at 8", "back at 10"];
const open = (index: number) => send(edit({ kind: "open", index }));
const deleteNote = (index: number) =>
  send(edit({ kind: "open", index }), edit({ kind: "edit" }), edit({ kind: "delete" }));

async function openAgain() {
  await start((await copyLink()).replace(/^[^?]*/, ""));
  await send();
}

async function openLesson() {
  await start("?seed=7&paused=1");
  await goTo(5_500_000);
  await add({ text: "healthy" });
  await actAt(6_000_000, { kind: "kill", node: 2 });
  await goTo(8_000_000);
  await add({ text: "down" });
  await actAt(9_000_000, { kind: "restart", node: 2 });
  await goTo(10_000_000);
  await add({ text: "back" });
  await openAgain();
}

test.each([
  [8.5, ["kill 2 at 6", "kill 3 at 8.5", "restart 2 at 9"], [2]],
  [5.8, ["kill 3 at 5.8", ...FAULTS], [1, 2]],
])(
  "an action inserted at %d s keeps the later actions and notes",
  async (at, faults, unchecked) => {
    await openLesson();
    await actAt(at * 1e6, { kind: "kill", node: 3 });
    await send(KEEP);
    expect(await linked()).toEqual({ faults, notes: NOTES });
    expect([nowUs(), state().notes!.unchecked]).toEqual([at * 1e6, unchecked]);
    await send(UNDO);
    expect(await linked()).toEqual({ faults: FAULTS, notes: NOTES });
    await send(REDO);
    expect(await lessonIn(tab.url)).toEqual({ faults, notes: NOTES });
  },
);

test("a note on a fork keeps the fork's action and every other note", async () => {
  await openLesson();
  await actAt(8_500_000, { kind: "kill", node: 3 });
  await add({ text: "two down" });
  expect(await linked()).toEqual({
    faults: ["kill 2 at 6", "kill 3 at 8.5", "restart 2 at 9"],
    notes: NOTES.toSpliced(2, 0, "two down at 8.5"),
  });
});

test("an action at a note's time comes after that note", async () => {
  await openLesson();
  await open(1);
  await send({ kind: "act", action: { kind: "kill", node: 3 } }, KEEP);
  expect((await linked()).notes).toEqual(NOTES.with(1, "down at 7.999999"));
});

test("an action after the last note does not drop the later actions", async () => {
  await openLesson();
  await deleteNote(2);
  await actAt(8_500_000, { kind: "kill", node: 3 });
  expect((await linked()).faults).toEqual(FAULTS);
  await send(KEEP);
  expect((await linked()).faults).toEqual(FAULTS.toSpliced(1, 0, "kill 3 at 8.5"));
});

test("an action that no longer applies is named, and can be deleted", async () => {
  await openLesson();
  await actAt(7_000_000, { kind: "restart", node: 2 });
  await send(KEEP);
  const skipped = state().notes!.actions.filter(({ skipReason }) => skipReason !== null);
  expect(skipped).toMatchObject([{ atUs: 9_000_000, text: expect.stringContaining("n2") }]);
  await send(edit({ kind: "deleteAction", index: skipped[0]!.index }));
  expect(await linked()).toEqual({ faults: ["kill 2 at 6", "restart 2 at 7"], notes: NOTES });
  expect(state().notes!.actions).toEqual([]);
});

test("an action that was undone stays deleted when the change is kept", async () => {
  await openLesson();
  await send(UNDO);
  await actAt(7_000_000, { kind: "kill", node: 3 });
  await send(KEEP);
  expect(await linked()).toEqual({ faults: ["kill 2 at 6", "kill 3 at 7"], notes: NOTES });
});

test("the timeline's Undo takes back the last action, and not an inserted one", async () => {
  await openLesson();
  await actAt(7_000_000, { kind: "kill", node: 3 });
  await send(KEEP);
  expect(state().branch.others).toEqual([]);
  await send({ kind: "undo", ofLastAction: true }, KEEP);
  expect((await linked()).faults).toEqual(["kill 2 at 6", "kill 3 at 7"]);
});

test("a viewer's action forks the run, and the link stays that of the address bar", async () => {
  await openLesson();
  await actAt(7_000_000, { kind: "kill", node: 3 });
  const whole = { faults: FAULTS, notes: NOTES };
  expect([await linked(), await lessonIn(tab.url)]).toEqual([whole, whole]);
  expect(await lessonIn(state().scenario.link)).toEqual(whole);
  expect(await lessonIn(await copyLink("branch"))).toEqual({
    faults: ["kill 2 at 6", "kill 3 at 7"],
    notes: [],
  });
});

test("Undo restores deleted notes, even the only one after a reload", async () => {
  await openLesson();
  await deleteNote(1);
  await send(UNDO);
  expect(await linked()).toEqual({ faults: FAULTS, notes: NOTES });
  expect(state().notes).toMatchObject({ at: 1, phase: "shown" });
  for (const index of [2, 1, 0]) await deleteNote(index);
  await reload();
  await send();
  await send(UNDO, UNDO, UNDO);
  expect(await linked()).toEqual({ faults: FAULTS, notes: NOTES });
});

test("Undo takes back an action that the worker has yet to report, and not the note before it", async () => {
  await openLesson();
  await goTo(11_000_000);
  await add({ text: "more" });
  app.dispatch({ kind: "act", action: { kind: "kill", node: 3 } });
  await send(UNDO);
  expect(await linked()).toEqual({ faults: FAULTS, notes: [...NOTES, "more at 11"] });
});

test("Undo keeps the text of an open note for Redo", async () => {
  await openLesson();
  await deleteNote(2);
  await open(0);
  await send(edit({ kind: "edit" }), edit({ kind: "type", part: { text: "fine" } }), UNDO);
  expect((await linked()).notes).toEqual(NOTES.slice(0, 2));
  await send(REDO);
  expect((await linked()).notes).toEqual(["fine at 5.5", NOTES[1]]);
});

test("a note keeps a question that names its subject, and reports one that only had a number", async () => {
  await openLesson();
  const ask = async (atUs: number, ref?: string) => {
    await goTo(atUs);
    const question = { ref: ref ?? `event:${state().world!.events.at(-1)!.id}`, atUs };
    await send({ kind: "select", selection: { kind: "why", question } });
    await add({ text: "why" });
  };
  await ask(6_200_000);
  await ask(9_500_000);
  await ask(9_700_000, "leader");
  await actAt(7_000_000, { kind: "kill", node: 3 });
  await send(KEEP);
  const { notes } = await openedBy(await copyLink());
  expect(notes!.filter(({ text }) => text === "why")).toEqual([
    { atUs: 6_200_000, text: "why", select: expect.stringMatching(/^why:event:/) },
    { atUs: 9_500_000, text: "why", lost: "why" },
    { atUs: 9_700_000, text: "why", select: "why:leader@9700000" },
  ]);
  await open(3);
  expect(state().selection).toBeNull();
});
