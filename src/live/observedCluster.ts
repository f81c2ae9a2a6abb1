import type { Actor } from "xstate";
import { DEFAULT_RUN_OPTIONS } from "@chronik/core/sim";
import type { ActionBody } from "@chronik/core/sim";
import type { Inspected, LookedAt, WorldView } from "@chronik/core/view";
import {
  isProcessAction,
  ONLY_WATCHED,
  unsupportedReason,
} from "../../ui/controls/command/realBrokers.ts";
import type { PageState, ProduceByKey } from "../../ui/page.ts";
import type { Opening } from "../share/openRequest.ts";
import { createOpening } from "../share/openRequest.ts";
import type { playbackMachine } from "../machines/playback.ts";
import type { Player } from "../playback/player.ts";
import { Keyframes } from "../session/keyframes.ts";
import { applyPatch } from "../session/patch.ts";
import type { WorldPatch } from "../session/patch.ts";
import type { SessionPort } from "../session/port.ts";
import type { Command, Frame } from "../session/protocol.ts";
import { startWorker } from "../session/startWorker.ts";
import { readAutoSlow } from "../app/settings.ts";
import type { PageStore } from "../app/store.ts";
import { sendToProxy } from "./brokerProxy.ts";
import type { ProxyEndpoint } from "./brokerProxy.ts";
import { linesOf } from "./lines.ts";
import type { ObservedResponse } from "./observedViews.ts";
import { BEHIND_MAX_US, followsPresent } from "./present.ts";
import { toast } from "../app/notices.ts";
import type { Toast } from "../app/notices.ts";

const STEP_US = 500_000;

type RealBrokers = NonNullable<PageState["realBrokers"]>;

/** Maps the server's `chronik-changes` header to the page's access level. */
const REAL_BROKERS: Readonly<Record<string, RealBrokers>> = {
  allowed: "changeable",
  processes: "owned",
};

export interface ObservedClusterHost {
  readonly store: PageStore;
  readonly playback: Actor<typeof playbackMachine>;
  readonly player: Pick<Player, "jump" | "nowUs">;
  readonly showToast: (toast: Toast) => void;
  readonly showFrame: (frame: Frame, world: WorldView) => void;
}

/**
 * Real broker processes on real disks. Only the page's clients are simulated. The page shows the state that
 * the brokers report, and keeps keyframes for going back in time.
 */
export class ObservedCluster implements SessionPort {
  readonly opening: Opening;
  readonly #host: ObservedClusterHost;
  readonly #connection: AbortController;
  readonly #lines: AsyncGenerator<string>;
  readonly #realBrokers: RealBrokers;
  readonly #proxy: ProxyEndpoint;
  readonly #worker: Worker;
  readonly #pictures = new Keyframes();
  #latest: WorldView;
  #lookedAt: LookedAt = { disk: null, partition: null };
  #inspected: Inspected | null = null;
  #shown: WorldView | null = null;
  /** When the last state arrived, on the browser's clock. */
  #observedAtMs = performance.now();
  #nowUs = 0;
  #hasEnded = false;

  private constructor(
    address: string,
    host: ObservedClusterHost,
    connection: AbortController,
    lines: AsyncGenerator<string>,
    realBrokers: RealBrokers,
    proxy: ProxyEndpoint,
    worker: Worker,
    first: WorldView,
  ) {
    this.#host = host;
    this.#connection = connection;
    this.#lines = lines;
    this.#realBrokers = realBrokers;
    this.#proxy = proxy;
    this.#worker = worker;
    this.#latest = first;
    worker.addEventListener("message", ({ data }: MessageEvent<ObservedResponse>) => {
      if (typeof data === "string") this.#notify(data);
      else this.#take(data);
    });
    const options = { ...DEFAULT_RUN_OPTIONS, nodeCount: 1, standalone: true };
    const run = { seed: 0, options, actions: [] };
    const title = "Running brokers";
    this.opening = createOpening({ run, viewAtUs: 0, title, options: {}, address });
  }

  static async attach(
    address: string,
    token: string,
    host: ObservedClusterHost,
    connection: AbortController,
    { headers, body }: Response,
  ): Promise<ObservedCluster | null> {
    if (body === null) return null;
    const lines = linesOf(body);
    const { value: line = "[]" } = await lines.next();
    const realBrokers = REAL_BROKERS[headers.get("chronik-changes") ?? ""] ?? "watched";
    // The URL must be absolute, because a worker resolves relative URLs against its script.
    const proxy = { url: new URL("cluster/act", document.baseURI).href, token };
    const worker = startWorker();
    if (worker === null) return null;
    const task = { kind: "observed", line, lookAt: null } as const;
    worker.postMessage({ ...task, proxy: realBrokers === "watched" ? null : proxy }, []);
    const first = await new Promise<WorldPatch>((resolve, reject) => {
      const listener = ({ data }: MessageEvent<WorldPatch>) => resolve(data);
      worker.addEventListener("message", listener, { once: true });
      worker.addEventListener("error", reject);
    }).catch(() => null);
    if (first === null) {
      worker.terminate();
      connection.abort();
      throw new Error("The worker failed to start.");
    }
    const view = applyPatch<WorldView>(null, first);
    return new ObservedCluster(address, host, connection, lines, realBrokers, proxy, worker, view);
  }

  start(): void {
    const { store, playback, player } = this.#host;
    const { title } = this.opening;
    // Real brokers cannot slow down.
    store.changePlayback({ autoSlow: false });
    const scenario = { name: "", title, options: {}, seed: 0, link: "", traceHash: "" };
    store.change({ scenario, problem: null, realBrokers: this.#realBrokers });
    playback.send({ type: "setSpeed", speed: 1 });
    playback.send({ type: "goLive" });
    player.jump({ kind: "seekEnd" });
    void this.#follow();
  }

  close(): void {
    const { store } = this.#host;
    store.changePlayback({ autoSlow: readAutoSlow() });
    store.change({ realBrokers: null });
    this.#connection.abort();
    this.#worker.terminate();
  }

  idle(): boolean {
    return true;
  }

  /** Drops the session's frames, which do not describe these brokers. */
  framed(frame: Frame): Frame | null {
    return frame.commandId === OWN ? frame : null;
  }

  send(command: Command): void {
    switch (command.kind) {
      case "advance":
        return this.#show(this.#follows() ? this.#endUs() : command.toUs);
      case "seek":
      case "scrub":
        return this.#show(command.toUs);
      case "runFor":
        return this.#show(this.#nowUs + command.spanUs);
      case "step":
        return this.#show(this.#nowUs + command.direction * STEP_US);
      case "seekEnd":
        return this.#show(this.#endUs());
      case "lookAt":
        this.#lookedAt = { ...this.#lookedAt, ...command.what };
        break;
      case "inspect":
        this.#inspected = command.what;
        break;
      case "act":
        this.#act(command.action);
        break;
      default:
    }
    this.#show(this.#follows() ? this.#endUs() : this.#nowUs);
  }

  #act(action: ActionBody | ProduceByKey): void {
    const refusal = unsupportedReason(action.kind, this.#realBrokers);
    if (refusal !== null) return this.#notify(refusal);
    if (this.#hasEnded) return this.#notifyEnded();
    const isPast = !this.#follows() && this.#endUs() - this.#nowUs > BEHIND_MAX_US;
    if (isPast) return this.#notify("You are viewing the past. Press Live to make changes.");
    if (isProcessAction(action)) void this.#actOnProcess(action);
    else this.#worker.postMessage({ kind: "actOnBrokers", action }, []);
  }

  /** The server that started the processes performs the action, and the worker describes it. */
  async #actOnProcess(action: ActionBody | ProduceByKey): Promise<void> {
    const response = await sendToProxy(this.#proxy, action);
    if (response?.ok === true) this.#worker.postMessage({ kind: "describe", action }, []);
    else this.#notify((await response?.text()) ?? "The demo server is not responding.");
  }

  #notify(text: string): void {
    this.#host.showToast(toast(text, text === ONLY_WATCHED ? HOW_TO_CHANGE : ""));
  }

  #notifyEnded(): void {
    this.#host.showToast(this.#realBrokers === "owned" ? DEMO_ENDED : ENDED);
  }

  #follows(): boolean {
    return followsPresent(this.#host.playback);
  }

  /** Extrapolates the brokers' time from their last report. */
  #endUs(): number {
    const sinceUs = (performance.now() - this.#observedAtMs) * 1_000;
    return this.#latest.nowUs + (this.#connection.signal.aborted ? 0 : Math.round(sinceUs));
  }

  #show(toUs: number): void {
    const endUs = this.#endUs();
    const nowUs = Math.max(0, Math.min(toUs, endUs));
    const inPast = endUs - nowUs > BEHIND_MAX_US;
    const picture = inPast ? (this.#pictures.before(nowUs)?.view ?? this.#latest) : this.#latest;
    this.#nowUs = nowUs;
    const { store } = this.#host;
    if (picture !== this.#shown) {
      const { bands, marks } = this.#latest.run;
      const { selectedPartition } = store.pending();
      store.change({
        branch: { name: "A", others: [], bands, marks, recordsAtUs: [] },
        selectedPartition: selectedPartition ?? picture.partitionNames[0] ?? null,
      });
    }
    this.#shown = picture;
    const frame: Frame = { ...FRAME, nowUs, endUs, inPast };
    // Deliver the frame after the sender of the command has returned.
    queueMicrotask(() => this.#host.showFrame(frame, picture));
  }

  async #follow(): Promise<void> {
    try {
      for await (const line of this.#lines) {
        const looks = { lookAt: this.#lookedAt, inspected: this.#inspected };
        this.#worker.postMessage({ kind: "observed", line, ...looks }, []);
      }
    } catch {
      // The server was killed, or the page has opened another run.
    }
    if (this.#connection.signal.aborted) return;
    this.#hasEnded = true;
    this.#worker.terminate();
    this.#notifyEnded();
  }

  #take(patch: WorldPatch): void {
    const before = this.#latest.nowUs;
    this.#latest = applyPatch(this.#latest, patch);
    // Keep extrapolating if only the page's clients have changed.
    if (this.#latest.nowUs !== before) this.#observedAtMs = performance.now();
    const { player } = this.#host;
    // Playback falls behind when frames are slow or the page was hidden.
    const isBehind = this.#endUs() - player.nowUs() > BEHIND_MAX_US;
    if (isBehind && this.#follows()) player.jump({ kind: "seekEnd" });
    if (!this.#pictures.wants(this.#latest.nowUs)) return;
    this.#pictures.add({ view: this.#latest, traceHash: "", halted: false });
  }
}

const OWN = -1;
const FRAME = {
  kind: "frame",
  commandId: OWN,
  exact: true,
  halted: false,
  traceHash: "",
  patch: null,
  branch: null,
  comparison: null,
  notice: null,
  cue: null,
  attempt: null,
} as const;

const HOW_TO_CHANGE = "Restart chronik watch with --allow-changes to enable changes.";
const ENDED = toast(
  "The connection to chronik watch was lost.",
  "Restart chronik watch, and open the URL that it prints.",
);
const DEMO_ENDED = toast(
  "The demo has exited, and its brokers have stopped.",
  "Restart chronik demo, and open the URL that it prints.",
);
