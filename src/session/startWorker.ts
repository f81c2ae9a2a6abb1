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
