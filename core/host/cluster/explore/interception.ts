import { AsyncLocalStorage } from "node:async_hooks";
import type { ClusterOptions } from "../clusterOptions.ts";
import type { Cluster } from "../testCluster.ts";

/** Replaces a call to `startCluster`. `start` starts the cluster that the caller asked for. */
export type Interceptor = (
  start: () => Promise<Cluster>,
  options: ClusterOptions,
) => Promise<Cluster>;

/** Stored globally, because a test runner may load this module twice. */
const INTERCEPTORS = Symbol.for("@chronik/core: the interceptor of startCluster");
const known = globalThis as { [INTERCEPTORS]?: AsyncLocalStorage<Interceptor> };

/** Calls `run`, and intercepts every `startCluster` call that results from it, even asynchronously. */
export function intercepting<T>(interceptor: Interceptor, run: () => T): T {
  return (known[INTERCEPTORS] ??= new AsyncLocalStorage()).run(interceptor, run);
}

export function currentInterceptor(): Interceptor | undefined {
  return known[INTERCEPTORS]?.getStore();
}
