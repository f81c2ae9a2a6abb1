import { PageWorker } from "./pageWorker.ts";
import type { WorkerLike } from "./port.ts";

export function startSession(): WorkerLike {
  // Vite only bundles a worker whose constructor is named `Worker`.
  const Worker: new (script: URL, options: WorkerOptions) => WorkerLike =
    origin === "null" ? PageWorker : globalThis.Worker;
  return new Worker(new URL("../worker.ts", import.meta.url), { type: "module" });
}

/** Returns null where workers are forbidden, as in a sandboxed iframe. */
export function startWorker(): Worker | null {
  try {
    return new Worker(new URL("../worker.ts", import.meta.url), { type: "module" });
  } catch {
    return null;
  }
}
