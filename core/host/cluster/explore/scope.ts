import { errorMonitor } from "node:events";
import type { EventEmitter } from "node:events";
import type { Socket } from "node:net";
import { format } from "node:util";

const OUTPUT_KEPT = 100;

/** A timer, or the handle of a server. */
export interface Resource {
  hasRef(): boolean;
  unref(): void;
}

/** Everything that one run of a test starts, synchronously or not. `hooks.ts` reports it. */
export class Scope {
  /** The most recent console messages, if they are captured. */
  readonly output: string[] = [];
  readonly onCrash: (error: Error) => void;
  readonly #isQuiet: boolean;
  readonly #sockets = new Set<Socket>();
  /** The resources that were created before the run ended. */
  #resources: { readonly resource: Resource; readonly isTimer: boolean }[] = [];
  /** The timers that outlived the run. Weak, because a leftover client creates them endlessly. */
  readonly #timers: WeakRef<NodeJS.Timeout>[] = [];
  /** The ports of the run's cluster, once the run is over. */
  #closedPorts: readonly number[] | null = null;
  /** Whether the run failed or left a client behind. */
  #isAbandoned = false;

  constructor(isQuiet: boolean, onCrash: (error: Error) => void) {
    this.#isQuiet = isQuiet;
    this.onCrash = onCrash;
  }

  /** Returns whether the console must not print this message. */
  capture(args: readonly unknown[]): boolean {
    if (this.#closedPorts !== null) return true;
    if (this.#isQuiet && this.output.push(format(...args)) > OUTPUT_KEPT) this.output.shift();
    return this.#isQuiet;
  }

  addResource(resource: Resource, isTimer: boolean): void {
    if (this.#closedPorts === null) this.#resources.push({ resource, isTimer });
    // The resource is still being constructed.
    else queueMicrotask(() => this.#release(resource, isTimer));
  }

  addSocket(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once("close", () => this.#sockets.delete(socket));
    (socket as EventEmitter).on(errorMonitor, ({ port }: { readonly port?: number }) => {
      this.#isAbandoned ||= this.#isClosedPort(port);
    });
    // The next cluster may listen on the same ports.
    socket.prependOnceListener("connect", () => {
      if (!this.#isClosedPort(socket.remotePort)) return;
      this.#isAbandoned = true;
      socket.destroy(new Error("The cluster of this run was stopped."));
    });
  }

  /** From now on, leftover clients are silent, cannot reach these ports, and let the process exit. */
  close(ports: readonly number[], hasFailed: boolean): void {
    this.#closedPorts = ports;
    const isConnected = (socket: Socket): boolean =>
      socket.writable && this.#isClosedPort(socket.remotePort);
    this.#isAbandoned = hasFailed || [...this.#sockets].some(isConnected);
    for (const { resource, isTimer } of this.#resources) this.#release(resource, isTimer);
    this.#resources = [];
  }

  /**
   * Cancels the timers of an abandoned run, so that its clients stop retrying. A clean run keeps its timers,
   * because they may belong to a module that later tests use. Returns false while a socket may still wake a client.
   */
  halt(): boolean {
    if (this.#isAbandoned) for (const timer of this.#timers.splice(0)) timer.deref()?.close();
    return ![...this.#sockets].some(
      (socket) => socket.connecting || socket.destroyed || this.#isClosedPort(socket.remotePort),
    );
  }

  #release(resource: Resource, isTimer: boolean): void {
    // A timer that is already unreferenced does housekeeping for the whole process, as that of `fetch` does.
    if (isTimer && resource.hasRef()) this.#timers.push(new WeakRef(resource as NodeJS.Timeout));
    resource.unref();
  }

  #isClosedPort(port: number | undefined): boolean {
    return port !== undefined && this.#closedPorts?.includes(port) === true;
  }
}
