/**
 * Calls between threads. The library birpc 4.2.0 cannot pass functions, and it takes its call IDs from `Math.random`, so
 * concurrent calls hang or get each other's results if a test's setup has mocked that.
 */
import { isObject } from "../../arguments.ts";

/** One end of a channel between threads: a `Worker` or a `MessagePort`. */
interface Port {
  postMessage(message: unknown, transferList: readonly never[]): void;
}

export type RemoteMessage =
  | { readonly kind: "call"; readonly id: number; readonly target: number; readonly args: unknown }
  | { readonly kind: "returned"; readonly id: number; readonly value: unknown }
  /** `details` has the error's own properties, such as `code`, which structured cloning drops. */
  | {
      readonly kind: "threw";
      readonly id: number;
      readonly error: unknown;
      readonly details: unknown;
    };

type Target = (...args: readonly unknown[]) => unknown;

interface Caller {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/** The only key of a placeholder for a function in the other thread. */
const FUNCTION_KEY = "@chronik/function";

/**
 * Lets two threads call each other's functions. Values are cloned, byte arrays arrive as Buffers, and functions
 * arrive as async functions. A function in a result stays callable; one in an argument, until its call ends.
 */
export class RemoteCalls {
  readonly #port: Port;
  readonly #onChange: () => void;
  readonly #targets = new Map<number, Target>();
  readonly #callers = new Map<number, Caller>();
  #count = 0;
  /** Why the other thread has ended. */
  #failure: Error | null = null;

  /** `onChange` is called whenever a call starts or ends. */
  constructor(port: Port, onChange: () => void = () => {}) {
    this.#port = port;
    this.#onChange = onChange;
  }

  get isIdle(): boolean {
    return this.#callers.size === 0;
  }

  /** Prepares a value for the other thread. Adds the ids of its functions to `ids`. */
  encode(value: unknown, ids: number[] = []): unknown {
    if (typeof value !== "function") return mapMembers(value, (one) => this.encode(one, ids));
    ids.push(++this.#count);
    this.#targets.set(this.#count, value as Target);
    return { [FUNCTION_KEY]: this.#count };
  }

  decode(value: unknown): unknown {
    if (
      ArrayBuffer.isView(value) &&
      Object.prototype.toString.call(value) === "[object Uint8Array]"
    ) {
      return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    }
    const target = isObject(value) ? value[FUNCTION_KEY] : undefined;
    if (typeof target !== "number") return mapMembers(value, (one) => this.decode(one));
    return (...args: readonly unknown[]) => this.#call(target, args);
  }

  receive(message: RemoteMessage): void {
    if (message.kind === "call") return void this.#serve(message);
    const caller = this.#callers.get(message.id);
    if (message.kind === "returned") return caller?.resolve(this.decode(message.value));
    const { error, details } = message;
    caller?.reject(details === null ? error : Object.assign(error as object, details));
  }

  /** Rejects all pending and later calls. */
  fail(error: Error): void {
    this.#failure ??= error;
    for (const caller of this.#callers.values()) caller.reject(error);
  }

  async #call(target: number, args: readonly unknown[]): Promise<unknown> {
    if (this.#failure !== null) throw this.#failure;
    const id = ++this.#count;
    const callbacks: number[] = [];
    try {
      return await new Promise((resolve, reject) => {
        this.#post({ kind: "call", id, target, args: this.encode(args, callbacks) });
        this.#callers.set(id, { resolve, reject });
        this.#onChange();
      });
    } finally {
      for (const callback of callbacks) this.#targets.delete(callback);
      this.#callers.delete(id);
      this.#onChange();
    }
  }

  async #serve({ id, target, args }: Extract<RemoteMessage, { kind: "call" }>): Promise<void> {
    try {
      const method = this.#targets.get(target);
      if (method === undefined) throw new Error("A callback was called after its call had ended.");
      const value = await method(...(this.decode(args) as unknown[]));
      this.#post({ kind: "returned", id, value: this.encode(value) });
    } catch (error) {
      this.#postError(id, error);
    }
  }

  #postError(id: number, error: unknown): void {
    // Node.js 20 clones a DOMException, such as a failure to clone, as an empty object.
    if (error instanceof DOMException) return this.#postError(id, new Error(error.message));
    const details = typeof error === "object" && error !== null ? { ...error } : null;
    try {
      this.#post({ kind: "threw", id, error, details });
    } catch {
      // An assertion error may refer to values that cannot be cloned.
      this.#post({ kind: "threw", id, error: new Error(String(error)), details: null });
    }
  }

  #post(message: RemoteMessage): void {
    this.#port.postMessage(message, []);
  }
}

function mapMembers(value: unknown, map: (member: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map((member) => map(member));
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, map(member)]));
}
