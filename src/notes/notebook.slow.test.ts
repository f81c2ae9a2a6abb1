import { expect, test, vi } from "vitest";
import manual from "../../docs/teaching.md?raw";
import type { Intent } from "../../ui/page.ts";
import { encodeBase64Url } from "../share/base64Url.ts";
import { splitAddress } from "../share/address.ts";
import { openingOf } from "../share/opening.ts";
import { HERE } from "../share/origin.ts";
import { formatRunFile, parseRunFile } from "../share/runFile.ts";
import { add, edit, send } from "../testing/author.ts";
import {
  app,
  copied,
  frame,
  nowUs,
  openTabForEachTest,
  reload,
  start,
  tab,
  travel,
} from "../testing/runningApp.ts";

openTabForEachTest();

const state = () => app.store.pending();
const texts = () => state().notes?.list.map(({ text }) => text);
const isUp = (node: string): boolean => state().world!.nodes[node]!.process === "running";
const KILL: Intent = { kind: "act", action: { kind: "kill", node: 2 } };
const move = (kind: "continue" | "back" | "retry"): Intent => ({
  kind: "lesson",
  intent: { kind },
});

const linkWith = (notes: readonly unknown[]): string => {
  const run = { v: 1, seed: 7, options: {}, actions: [], at: 1_000_000, notes };
  return `?release=${HERE.release}#run=${encodeBase64Url(new TextEncoder().encode(JSON.stringify(run)))}`;
};

/** A question, a fault at the same time on the clock, and two more notes. */
async function writeLesson(): Promise<void> {
  await start("?seed=7&paused=1");
  await add({ text: "before", answers: ["yes", "", "no"], right: 2 });
  await send(KILL);
  await add({ text: "after" });
  await send(
    { kind: "runFor", spanUs: 200_000 },
    { kind: "select", selection: { kind: "log", node: "n1" } },
  );
  await add({ text: "later" });
}

test("the page never offers a link that lacks a saved note", async () => {
  await start("?seed=7&paused=1");
  await send(edit({ kind: "add" }), edit({ kind: "type", part: { text: "new" } }));
  await expect.poll(() => state().scenario.link).not.toBe("");
  const without = state().scenario.link;
  app.dispatch(edit({ kind: "save" }));
  expect(state().scenario.link).not.toBe(without);
  await expect.poll(() => state().scenario.link).not.toBe("");
});

test("a reload keeps the answers, and a note that is still being typed", async () => {
  await writeLesson();
  await send(edit({ kind: "open", index: 0 }));
  await send({ kind: "lesson", intent: { kind: "choose", answer: 1 } });
  await reload();
  await send();
  expect(state().notes?.chosen).toEqual({ 0: 1 });

  await start("?seed=8&paused=1");
  await send(edit({ kind: "add" }), edit({ kind: "type", part: { text: "unfinished" } }));
  await reload();
  await vi.dynamicImportSettled();
  await send();
  expect(state().notes?.draft?.note.text).toBe("unfinished");
  await send(edit({ kind: "cancel" }));
  await reload();
  await vi.dynamicImportSettled();
  await send();
  expect(state().notes).toBeNull();
});

test("a link starts at its first note, and Back is the inverse of Forward", async () => {
  await writeLesson();
  await send({ kind: "share", what: "link" });
  await start(`?projector=1&${copied[0]!.split("?")[1]}`);
  await send();
  expect(state().notes!.list[0]).toMatchObject({ answers: ["yes", "no"], right: 1 });
  const place = () => [state().notes!.at, isUp("n2"), state().selection?.kind, nowUs()];
  const places = [place()];
  for (const at of [1, 2]) {
    app.dispatch({ kind: "stage", move: "forward" });
    for (let count = 0; count < 500 && state().notes!.at < at; count++) frame();
    await send();
    places.push(place());
  }
  const times = state().notes!.list.map(({ atUs }) => atUs);
  expect(places).toEqual([
    [0, true, undefined, times[0]],
    [1, false, undefined, times[1]],
    [2, false, "log", times[2]],
  ]);
  expect(state().stage?.forwardLabel).toBe(null);
  for (const at of [1, 0]) {
    await send({ kind: "stage", move: "back" });
    expect(place()).toEqual(places[at]);
  }
});

test("Undo, a reload, a lesson and a second tab lose no note", async () => {
  const all = ["before", "after", "later"];
  await writeLesson();
  await send({ kind: "undo", ofLastAction: true });
  expect([state().notes!.phase, state().branch.others[0]!.name]).toEqual(["offScript", "A"]);
  await reload();
  await send();
  expect([texts(), isUp("n2")]).toEqual([all, false]);
  await send({ kind: "navigate", to: "?lesson=a-leader-is-elected" });
  expect(texts()).toBe(undefined);
  await travel(-1);
  expect(texts()).toEqual(all);
  await start(`?${tab.url.split("?")[1]}`);
  await send();
  expect([texts(), state().notes!.at, isUp("n2")]).toEqual([all, 0, true]);
});

test("an action in the past leaves the script, until a note joins the two", async () => {
  await writeLesson();
  await send(edit({ kind: "open", index: 1 }), { kind: "act", action: { kind: "kill", node: 3 } });
  expect(state().notes!.phase).toBe("offScript");
  await send(move("retry"));
  expect([state().notes!.phase, state().notes!.at, isUp("n3")]).toEqual(["shown", 1, true]);
  await send({ kind: "switchBranch", name: "B" });
  await add({ text: "instead" });
  expect([texts(), isUp("n3")]).toEqual([["before", "after", "instead", "later"], false]);
  await send({ kind: "undo" }, { kind: "undo" });
  expect([texts(), isUp("n3")]).toEqual([["before", "after", "later"], true]);
});

test("the script returns after Undo has shortened its branch in Manual mode", async () => {
  await start("?scenario=paper-manual");
  await send(KILL, { kind: "finishMotion" });
  await add({ text: "down" });
  await send({ kind: "undo", ofLastAction: true });
  expect([state().notes!.phase, isUp("n2")]).toEqual(["offScript", true]);
  await send(move("retry"));
  expect([state().notes!.phase, isUp("n2")]).toEqual(["shown", false]);
});

test("a note can be moved and deleted", async () => {
  await writeLesson();
  await send(edit({ kind: "open", index: 0 }), edit({ kind: "edit" }));
  await send({ kind: "seek", atUs: nowUs()! + 100_000 }, edit({ kind: "move" }));
  await send(edit({ kind: "save" }));
  expect(texts()).toEqual(["after", "before", "later"]);
  await send(edit({ kind: "edit" }), edit({ kind: "delete" }));
  await reload();
  expect(texts()).toEqual(["after", "later"]);
});

test("notes open out of order, beyond the end, and with a selection that does not exist", async () => {
  const far = { atUs: 3_600_000_000, text: "far" };
  const lost = { atUs: 1_500_000, text: "lost", select: "partition:gone-0", raft: "gone-0" };
  await start(linkWith([far, lost, { atUs: 500_000, text: "first" }]));
  await send();
  expect([texts(), nowUs()]).toEqual([["first", "lost", "far"], 500_000]);
  await send(move("continue"), move("continue"));
  expect(state()).toMatchObject({
    notes: { at: 1, phase: "shown" },
    selection: null,
    followed: null,
  });
  expect(state().problem?.title).toContain("does not exist");
});

test.each([
  [[{ atUs: 0, text: "💥".repeat(501) }], "The note has 501 characters; the limit is 500."],
  [
    [{ atUs: 0, text: "?", answers: ["a", "b".repeat(81)], right: 0 }],
    "Answer B has 81 characters",
  ],
  [[{ atUs: 0, text: "?", answers: ["a", "b"], right: 2 }], "No answer is marked as right."],
  [[{ atUs: -1, text: "a" }], "notes.0.atUs is not"],
  [Array.from({ length: 51 }, () => ({ atUs: 0, text: "a" })), "51 notes; the limit is 50."],
])("invalid notes are rejected with the cause (%#)", async (notes, cause) => {
  const opened = await openingOf({ kind: "openAddress", ...splitAddress(linkWith(notes)) });
  expect(opened.ok || opened.problem.detail).toContain(cause);
});

test("a long caption is not cut, and a note joins it", async () => {
  await start(`?seed=7&paused=1&caption=${"a".repeat(500)}b`);
  await add({ text: "own" });
  await reload();
  expect(texts()).toEqual(["a".repeat(500), "b", "own"]);
});

test("the manual's lesson is a valid link, and a run file keeps its notes", async () => {
  const [address = ""] = /\?\S+#run=[\w.-]+/.exec(manual) ?? [];
  const opened = await openingOf({ kind: "openAddress", ...splitAddress(address) });
  if (!opened.ok) throw new Error(opened.problem.detail);
  const { run, notes = [] } = opened.value;
  expect(notes).toHaveLength(3);
  const shared = { run, notes, viewAtUs: 0, origin: HERE, scenario: "", caption: "" };
  expect(await parseRunFile("a", formatRunFile(shared))).toEqual({ ok: true, value: shared });
});
