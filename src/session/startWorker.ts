import type { WorkerTask } from "../worker.ts";
import { PageWorker } from "./pageWorker.ts";
import type { WorkerLike } from "./port.ts";

export function startSession(): WorkerLike {
  // Vite only bundles a worker whose constructor is named `Worker`.
  const Worker: new (script: URL, options: WorkerOptions) => WorkerLike =
    origin === "null" ? PageWorker : globalThis.Worker;
  return new Worker(new URL("../worker.ts", import.meta.url), { type: "module" });
}

/** Runs a task in its own worker. Returns null where workers are forbidden, as in a sandboxed iframe. */
export function startTask(task: WorkerTask): Worker | null {
  try {
    const worker = new Worker(new URL("../worker.ts", import.meta.url), { type: "module" });
    worker.postMessage(task, []);
    return worker;
  } catch {
    return null;
  }
}

/** Resolves to the error message if the worker fails, and to null where workers are forbidden. */
export async function resultOfTask<Result extends object>(
  task: WorkerTask,
): Promise<Result | string | null> {
  const worker = startTask(task);
  if (worker === null) return null;
  const result = await new Promise<Result | string>((resolve) => {
    worker.addEventListener("message", ({ data }: MessageEvent<Result>) => resolve(data));
    worker.addEventListener("error", ({ message }) =>
      resolve(message || "Check your network connection."),
    );
  });
  worker.terminate();
  return result;
}
