/**
 * Chronik 0.3.0 takes no file lock. It listens on a socket that is named after the directory, and touches the
 * lock file for the processes that cannot see that socket. These signals can only reject a start.
 */
import { once } from "node:events";
import { stat, utimes } from "node:fs/promises";
import { createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const TOUCH_MS = 1_000;
/** Long enough to observe a touch on a file system with one-second timestamps. */
const WATCH_MS = 2_500;

/** Returns the function that releases the directory's socket name, or null if the name is taken. */
export async function tryListen(folder: string): Promise<(() => Promise<void>) | null> {
  const { dev, ino } = await stat(folder, { bigint: true });
  const prefixes: Partial<Record<NodeJS.Platform, string>> = {
    linux: "\0",
    win32: "\\\\.\\pipe\\",
  };
  const prefix = prefixes[process.platform];
  if (prefix === undefined) return async () => {};
  const server = createServer((socket) => socket.destroy()).unref();
  try {
    // Without `exclusive`, the workers of node:cluster would share one socket.
    await once(
      server.listen({ path: `${prefix}chronik-${dev}-${ino}`, exclusive: true }),
      "listening",
    );
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EADDRINUSE") return null;
    throw error;
  }
  return () => new Promise((resolve) => server.close(() => resolve()));
}

/** Returns the function that stops touching the file. */
export function keepTouching(path: string): () => void {
  const touch = (): void => void utimes(path, new Date(), new Date()).catch(() => {});
  const timer = setInterval(touch, TOUCH_MS).unref();
  return () => clearInterval(timer);
}

export async function isTouched(path: string): Promise<boolean> {
  const touchedAt = async (): Promise<number | undefined> =>
    (await stat(path).catch(() => undefined))?.mtimeMs;
  const before = await touchedAt();
  await sleep(WATCH_MS);
  const after = await touchedAt();
  return after !== undefined && after !== before;
}
