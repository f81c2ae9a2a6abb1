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

export type Flock =
  | { readonly kind: "locked"; readonly release: () => void }
  /** Another descriptor holds the lock, perhaps one of this process. */
  | { readonly kind: "taken" }
  | { readonly kind: "unavailable"; readonly reason: string };

/** Takes an exclusive `flock(2)` lock on an open file or directory. */
export function tryFlock(descriptor: number): Flock {
  const name = `@koromix/koffi-${type().toLowerCase()}-${arch()}`;
  const koffi = loadKoffi(name);
  if (typeof koffi === "string") {
    return { kind: "unavailable", reason: `the optional dependency ${name} ${koffi}` };
  }
  const flock = koffi.load(null).func("int flock(int, int)");
  if (flock(descriptor, LOCK_EX | LOCK_NB) === 0) {
    // Closing would not release the lock while a child process that is being spawned shares the descriptor.
    return { kind: "locked", release: () => void flock(descriptor, LOCK_UN) };
  }
  const errno = koffi.errno();
  if (errno === constants.errno.EWOULDBLOCK) return { kind: "taken" };
  return { kind: "unavailable", reason: `flock failed with ${getSystemErrorName(-errno)}` };
}

/**
 * Node.js has no file locks, so Koffi calls the C library. Its prebuilt binary is loaded directly, because the
 * `koffi` package has an install script that may need a compiler. Returns the reason if that fails.
 */
function loadKoffi(name: string): Koffi | string {
  try {
    return createRequire(import.meta.url)(name) as Koffi;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return code === "MODULE_NOT_FOUND"
      ? "is not installed"
      : `cannot be loaded (${message.split("\n")[0]})`;
  }
}
