/**
 * Keeps the side effects of runs away from the test runner. The hooks are installed only while a search is in
 * progress, and have no effect outside a scope.
 */
import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import { runInThisContext } from "node:vm";
import { nowMs, setTimeout } from "../realTimers.ts";
import { stopIntercepting } from "./interception.ts";
import { errorText } from "./messages.ts";
import { MethodWrapper } from "./methodWrapper.ts";
import type { Resource, Scope } from "./scope.ts";
import { spinDetector } from "./spinDetector.ts";

const CONSOLE_METHODS = ["debug", "error", "info", "log", "trace", "warn"] as const;
const SOCKET_CHANNEL = "net.client.socket";
/** How long the sockets of leftover clients may take to fail. */
const HALT_MS = 1_000;

const storage = new AsyncLocalStorage<Scope | undefined>();
const methods = new MethodWrapper();
/** The scopes of all runs since the hooks were installed. */
const scopes = new Set<Scope>();
let searchCount = 0;

/** A wrapper that could not be removed must not act between searches. */
const currentScope = (): Scope | undefined => (searchCount > 0 ? storage.getStore() : undefined);

const watchPromise = spinDetector(currentScope, (scope, error) => scope.onCrash(error));
const resourceHook = createHook({
  init(_id, type, _trigger, resource) {
    if (type === "PROMISE") watchPromise(resource);
    // These would keep the process alive after a run.
    else if (type === "Timeout" || type === "TCPSERVERWRAP") {
      currentScope()?.addResource(resource as Resource, type === "Timeout");
    }
  },
});

/** Runs a search with the hooks installed. The last search to end removes them. */
export async function withHooks<T>(search: () => Promise<T>): Promise<T> {
  try {
    if (searchCount++ === 0) install();
    return await search();
  } finally {
    if (searchCount === 1) await haltLeftovers();
    if (--searchCount === 0) uninstall();
  }
}

/** Calls `action` in a scope, or outside of all scopes. Only a search that `withHooks` runs may call this. */
export function runIn<T>(scope: Scope | undefined, action: () => T): T {
  if (scope !== undefined) {
    scopes.add(scope);
    wrapConsole();
  }
  return storage.run(scope, action);
}

function install(): void {
  resourceHook.enable();
  subscribe(SOCKET_CHANNEL, onSocket);
  // A listener would not hide the error from the runner's listeners. Jest gives tests a copy of `process`.
  methods.wrap(runInThisContext("process") as object, "emit", (emit) => {
    return function (...args) {
      const [event, error] = args;
      const isUncaught = event === "uncaughtException" || event === "unhandledRejection";
      const scope = isUncaught ? currentScope() : undefined;
      if (scope === undefined) return emit.apply(this, args);
      scope.onCrash(
        new Error(`Uncaught error or rejection: ${errorText(error)}`, { cause: error }),
      );
      return true;
    };
  });
}

function uninstall(): void {
  resourceHook.disable();
  unsubscribe(SOCKET_CHANNEL, onSocket);
  methods.restoreAll();
  // Before Node.js 24, each AsyncLocalStorage enables a hook too.
  storage.disable();
  stopIntercepting();
  scopes.clear();
}

function onSocket(message: unknown): void {
  currentScope()?.addSocket((message as { readonly socket: Socket }).socket);
}

/** Runs before every run, because runners and tests replace the console's methods. */
function wrapConsole(): void {
  for (const name of CONSOLE_METHODS) {
    // The test may assert on the calls of a spy.
    if ("mock" in console[name]) continue;
    methods.wrap(console, name, (print) => (...args) => {
      if (currentScope()?.capture(args) !== true) print.apply(console, args);
    });
  }
}

/** Without the hooks, a client that retries forever would log, throw and keep the process alive. */
async function haltLeftovers(): Promise<void> {
  const deadlineMs = nowMs() + HALT_MS;
  for (;;) {
    // The errors and rejections that are already due still belong to their runs.
    await new Promise((resolve) => setTimeout(resolve, 1));
    // A search that has started meanwhile takes over.
    if (searchCount > 1) return;
    const busy = [...scopes].filter((scope) => !scope.halt());
    if (busy.length === 0 || nowMs() > deadlineMs) return;
  }
}
