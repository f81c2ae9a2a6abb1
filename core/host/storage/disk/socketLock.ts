/**
 * A socket that is named after a directory can have only one listener, and ends with its process. It is the lock on
 * Windows, and on Linux it also detects a holder where `flock` is unavailable.
 */
import { once } from "node:events";
import { stat } from "node:fs/promises";
import { createServer } from "node:net";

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
