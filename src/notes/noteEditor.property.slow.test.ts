import { expect, test, vi } from "vitest";
import { pick, splitChance, weighted } from "../../core/base/chance.ts";
import type { Weights } from "../../core/base/chance.ts";
import { scaled } from "../../core/base/testScale.contract.ts";
import { actAt, add, copyLink, edit, goTo, lessonIn, send } from "../testing/author.ts";
import { app, openTabForEachTest, reload, start, tab } from "../testing/runningApp.ts";

openTabForEachTest();

type Fault = { kind: "kill" | "restart"; node: number; atUs: number };
type Lesson = { faults: Fault[]; notes: { text: string; atUs: number }[] };

const MOVES: Weights<string> = [
  ["insert", 4],
  ["insertWithNote", 2],
  ["tryOut", 1],
  ["deleteAction", 2],
  ["addNote", 2],
  ["moveNote", 2],
  ["deleteNote", 2],
  ["undo", 4],
  ["redo", 3],
  ["reload", 1],
];
const STEP_COUNT = 25;

const notes = () => app.store.pending().notes!;
const inOrder = <Item extends { atUs: number }>(list: Item[]) =>
  list.toSorted((one, other) => one.atUs - other.atUs);
const isDown = ({ faults }: Lesson, node: number, beforeUs: number) =>
  faults.findLast((one) => one.node === node && one.atUs < beforeUs)?.kind === "kill";
const textsOf = ({ faults, notes }: Lesson) => ({
  faults: faults.map(({ kind, node, atUs }) => `${kind} ${node} at ${atUs / 1e6}`),
  notes: notes.map(({ text, atUs }) => `${text} at ${atUs / 1e6}`),
});

test.each(Array.from({ length: scaled(20) }, (_, at) => at + 1))(
  "each link has what the author did, with seed %d",
  async (seed) => {
    const chance = splitChance(seed, "author", 0, 0);
    const freeTimes = Array.from({ length: 60 }, (_, at) => 5_000_000 + at * 50_000);
    const newTime = () => freeTimes.splice(chance.below(freeTimes.length), 1)[0]!;
    const past: Lesson[] = [];
    let future: Lesson[] = [];
    let lesson: Lesson = { faults: [], notes: [{ text: "first", atUs: newTime() }] };
    const change = ({ faults = lesson.faults, notes = lesson.notes }: Partial<Lesson>) => {
      past.push(lesson);
      future = [];
      lesson = { faults: inOrder(faults), notes: inOrder(notes) };
    };
    const act = async (atUs: number) => {
      const node = pick(chance, [2, 3]);
      const kind = isDown(lesson, node, atUs) ? "restart" : "kill";
      await actAt(atUs, { kind, node });
      return [...lesson.faults, { kind, node, atUs } as const];
    };
    const addNote = async (atUs: number) => {
      const text = `note ${freeTimes.length}`;
      await add({ text });
      change({ notes: [...lesson.notes, { text, atUs }] });
    };
    const editNote = async () => {
      const index = chance.below(lesson.notes.length);
      await send(edit({ kind: "open", index }), edit({ kind: "edit" }));
      return index;
    };
    const moves: Record<string, () => Promise<void>> = {
      async insert() {
        change({ faults: await act(newTime()) });
        await send(edit({ kind: "adopt" }));
      },
      async insertWithNote() {
        const atUs = newTime();
        change({ faults: await act(atUs) });
        await addNote(atUs);
      },
      async tryOut() {
        const atUs = newTime();
        if (atUs > lesson.notes.at(-1)!.atUs) return;
        await act(atUs);
        expect(await lessonIn(await copyLink()), log.join(", ")).toEqual(textsOf(lesson));
        await send({ kind: "lesson", intent: { kind: "retry" } });
        future = [];
      },
      async deleteAction() {
        if (lesson.faults.length === 0) return;
        const fault = pick(chance, lesson.faults);
        await editNote();
        const { index } = notes().actions.find(({ atUs }) => atUs === fault.atUs)!;
        await send(edit({ kind: "deleteAction", index }));
        change({ faults: lesson.faults.filter((one) => one !== fault) });
      },
      async addNote() {
        const atUs = newTime();
        await goTo(atUs);
        await addNote(atUs);
      },
      async moveNote() {
        const [index, atUs] = [await editNote(), newTime()];
        await goTo(atUs);
        await send(edit({ kind: "move" }), edit({ kind: "save" }));
        change({ notes: lesson.notes.with(index, { ...lesson.notes[index]!, atUs }) });
      },
      async deleteNote() {
        if (lesson.notes.length === 1) return;
        const index = await editNote();
        await send(edit({ kind: "delete" }));
        change({ notes: lesson.notes.toSpliced(index, 1) });
      },
      async undo() {
        if (past.length === 0) return;
        await send({ kind: "undo" });
        future.push(lesson);
        lesson = past.pop()!;
      },
      async redo() {
        if (future.length === 0) return;
        await send({ kind: "redo" });
        past.push(lesson);
        lesson = future.pop()!;
      },
      async reload() {
        await vi.waitFor(async () => expect(await lessonIn(tab.url)).toEqual(textsOf(lesson)));
        await reload();
        await send();
      },
    };

    await start("?seed=7&paused=1");
    await goTo(lesson.notes[0]!.atUs);
    await add({ text: "first" });
    const log: string[] = [];
    while (log.length < STEP_COUNT) {
      log.push(weighted(chance, MOVES));
      await moves[log.at(-1)!]!();
      expect(await lessonIn(await copyLink()), log.join(", ")).toEqual(textsOf(lesson));
      const pointless = lesson.faults.filter(
        ({ kind, node, atUs }) => isDown(lesson, node, atUs) === (kind === "kill"),
      );
      const named = notes().actions.filter(({ skipReason }) => skipReason !== null);
      expect(
        named.map(({ atUs }) => atUs),
        log.join(", "),
      ).toEqual(pointless.map(({ atUs }) => atUs));
    }
  },
);
