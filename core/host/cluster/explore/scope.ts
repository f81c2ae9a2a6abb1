/**
 * Keeps the side effects of a run away from the test runner. A failed run often leaves clients behind that
 * retry forever, so the hooks stay installed. They have no effect outside a scope.
 */
import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import { format } from "node:util";
import { runInThisContext } from "node:vm";
import { errorText } from "./messages.ts";
import { spinDetector } from "./spinDetector.ts";

const OUTPUT_KEPT = 100;
const CONSOLE_METHODS = ["debug", "error", "info", "log", "trace", "warn"] as const;
/** The types of async resources that would keep the process alive after a run. */
const LINGERING = new Set(["Timeout", "TCPSERVERWRAP"]);

interface Resource {
  unref(): void;
}

const scopes = new AsyncLocalStorage<Scope | undefined>();
const wrappers = new WeakSet<object>();
let areHooksInstalled = false;

/** Everything that one run of a test starts, synchronously or not. */
export class Scope {
  /** The most recent console messages, if they are captured. */
  readonly output: string[] = [];
  readonly #isQuiet: boolean;
  readonly #onCrash: (error: Error) => void;
  #resources: Resource[] = [];
  /** The ports of the run's cluster, once the run is over. */
  #closedPorts: readonly number[] | null = null;

  constructor(isQuiet: boolean, onCrash: (error: Error) => void) {
    this.#isQuiet = isQuiet;
    this.#onCrash = onCrash;
  }

  run<T>(action: () => T): T {
    if (!areHooksInstalled) Scope.#installHooks();
    Scope.#wrapConsole();
    return scopes.run(this, action);
  }

  outside<T>(action: () => T): T {
    return scopes.run(undefined, action);
  }

  /** From now on, leftover clients are silent, cannot reach these ports, and let the process exit. */
  close(ports: readonly number[]): void {
    this.#closedPorts = ports;
    for (const resource of this.#resources) resource.unref();
    this.#resources = [];
  }

  static #installHooks(): void {
    areHooksInstalled = true;
    const watchPromise = spinDetector(
      () => scopes.getStore(),
      (scope, error) => scope.#onCrash(error),
    );
    createHook({
      init(_id, type, _trigger, resource) {
        if (type === "PROMISE") return watchPromise(resource);
        const scope = LINGERING.has(type) ? scopes.getStore() : undefined;
        if (scope === undefined) return;
        if (scope.#closedPorts === null) scope.#resources.push(resource as Resource);
        // A server's handle is still being constructed.
        else queueMicrotask(() => (resource as Resource).unref());
      },
    }).enable();

    // The next cluster may listen on the same ports.
    subscribe("net.client.socket", (message) => {
      const scope = scopes.getStore();
      if (scope === undefined) return;
      const { socket } = message as { socket: Socket };
      socket.prependOnceListener("connect", () => {
        if (scope.#closedPorts?.includes(socket.remotePort ?? 0) !== true) return;
        socket.destroy(new Error("The cluster of this run was stopped."));
      });
    });

    // A listener would not hide the error from the runner's listeners. Jest gives tests a copy of `process`.
    const emitter = runInThisContext("process") as { emit: (...args: unknown[]) => boolean };
    const { emit } = emitter;
    emitter.emit = function (...args) {
      const [event, error] = args;
      const isUncaught = event === "uncaughtException" || event === "unhandledRejection";
      const scope = isUncaught ? scopes.getStore() : undefined;
      if (scope === undefined) return emit.apply(this, args);
      scope.#onCrash(
        new Error(`Uncaught error or rejection: ${errorText(error)}`, { cause: error }),
      );
      return true;
    };
  }

  /** Runs before every run, because runners and tests replace the console's methods. */
  static #wrapConsole(): void {
    for (const name of CONSOLE_METHODS) {
      const print = console[name];
      // The test may assert on the calls of a spy.
      if (wrappers.has(print) || "mock" in print) continue;
      const wrapper = (...args: unknown[]): void => {
        const scope = scopes.getStore();
        if (scope !== undefined && scope.#closedPorts !== null) return;
        if (scope === undefined || !scope.#isQuiet) return print.apply(console, args);
        if (scope.output.push(format(...args)) > OUTPUT_KEPT) scope.output.shift();
      };
      wrappers.add(wrapper);
      console[name] = wrapper;
    }
  }
}
