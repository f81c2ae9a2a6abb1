import type { LessonNotes, WriteNotes } from "../../ui/screens/learn/paper/notes.ts";
import { startTask } from "../session/startWorker.ts";
import { loadLesson } from "./lessons.ts";

export const writeNotes: WriteNotes = (names, { written, failed }) => {
  const canceled = new AbortController();
  const { signal } = canceled;
  const write = async (): Promise<void> => {
    const lessons = await Promise.all(
      names.map(async (name) => [name, await loadLesson(name)] as const),
    );
    if (signal.aborted) return;
    const worker = startTask({ kind: "writeNotes", lessons: new Map(lessons) });
    if (worker === null) return failed();
    worker.addEventListener("message", ({ data }: MessageEvent<LessonNotes>) => written(data), {
      signal,
    });
    worker.addEventListener("error", failed, { signal });
    signal.addEventListener("abort", () => worker.terminate());
  };
  write().catch(failed);
  return () => canceled.abort();
};
