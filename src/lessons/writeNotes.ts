import type { WriteNotes } from "../../ui/screens/learn/paper/notes.ts";
import { TaskQueue } from "../session/tasks.ts";
import { loadLesson } from "./lessons.ts";

export const writeNotes: WriteNotes = (names, { written, failed }) => {
  const tasks = new TaskQueue(failed);
  let isCanceled = false;
  const write = async (): Promise<void> => {
    const lessons = await Promise.all(
      names.map(async (name) => ({ name, lesson: await loadLesson(name) })),
    );
    if (isCanceled) return;
    for (const lesson of lessons) tasks.add({ kind: "writeNotes", ...lesson }, written);
  };
  write().catch(failed);
  return () => {
    isCanceled = true;
    tasks.cancel();
  };
};
