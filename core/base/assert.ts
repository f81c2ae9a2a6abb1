/** Signals a violated internal invariant. Never used for expected conditions. */
export class InvariantError extends Error {
  /** Identifies the error where `instanceof` fails, such as across threads or bundles. */
  override readonly name = "InvariantError";
}

/**
 * Checks an invariant, even in production: a node that violates one must stop before it corrupts other nodes.
 *
 * @throws InvariantError if `condition` is false.
 */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new InvariantError(message);
}

/**
 * Returns a value that exists because of an invariant, which `message` states.
 *
 * @throws InvariantError if `value` is null or undefined.
 */
export function required<T>(value: T | null | undefined, message: string): T {
  if (value === undefined || value === null) throw new InvariantError(message);
  return value;
}

/** Ensures that a `switch` covers all cases of a union, at compile time and at run time. */
export function unreachable(value: never): never {
  throw new InvariantError(`unreachable case: ${JSON.stringify(value)}`);
}
