import { createRequire } from "node:module";
import { arch, constants, type } from "node:os";
import { getSystemErrorName } from "node:util";

const LOCK_EX = 2;
const LOCK_NB = 4;
const LOCK_UN = 8;

interface Koffi {
  load(library: null): { func(prototype: string): (...values: number[]) => number };
  errno(): number;
}

/**
 * Takes an exclusive `flock(2)` lock on an open file or directory. Returns the function that releases it, or
 * null if another descriptor holds it, even one of this process. Throws if such locks are unavailable.
 */
export function tryFlock(descriptor: number): (() => void) | null {
  const koffi = loadKoffi();
  const flock = koffi.load(null).func("int flock(int, int)");
  // Closing would not release the lock while a child process that is being spawned shares the descriptor.
  if (flock(descriptor, LOCK_EX | LOCK_NB) === 0) return () => void flock(descriptor, LOCK_UN);
  const errno = koffi.errno();
  if (errno === constants.errno.EWOULDBLOCK) return null;
  throw new Error(
    `flock failed with ${getSystemErrorName(-errno)}. Choose a directory on a file system that supports locks.`,
  );
}

/**
 * Node.js has no file locks, so Koffi calls the C library. Its prebuilt binary is loaded directly, because the
 * `koffi` package has an install script that may need a compiler.
 */
function loadKoffi(): Koffi {
  const name = `@koromix/koffi-${type().toLowerCase()}-${arch()}`;
  try {
    return createRequire(import.meta.url)(name) as Koffi;
  } catch (cause) {
    throw new Error(
      `The package ${name} could not be loaded. Install Chronik on this machine, with its optional dependencies.`,
      { cause },
    );
  }
}
