import { OWN_CLIENT_ID } from "../../clients/requests/exchange.ts";
import type { Exchange } from "../../clients/requests/exchange.ts";
import { clientText } from "../../clients/requests/faultText.ts";
import { rejectionsOf } from "../../clients/requests/rejections.ts";
import type { Target } from "../../clients/requests/targets.ts";
import type { ActionOf } from "../../actions/actions.ts";
import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { ReportRejection } from "../runReport.ts";

/** The requests of one client that were rejected for the same reason. */
export interface Rejection extends ReportRejection {
  readonly target: Target;
  /** The cause of the error and its fix, if they are known. */
  readonly cause?: string;
  count: number;
  /** Whether the client's last request of this kind succeeded. */
  isOvercome: boolean;
}

/** Collects the rejected requests of a replay. */
export class Rejections {
  readonly #options: RunOptions;
  readonly #byText = new Map<string, Rejection>();
  readonly #counted = new WeakSet<Exchange>();

  constructor(options: RunOptions) {
    this.#options = options;
  }

  /** In the order of their first occurrence. */
  get all(): readonly Rejection[] {
    return [...this.#byText.values()];
  }

  observe(exchange: Exchange, atUs: number): void {
    if (exchange.clientId === OWN_CLIENT_ID || this.#counted.has(exchange)) return;
    if (exchange.outcome === "ok") this.#succeeded(exchange);
    for (const { fault, ...rejection } of rejectionsOf(exchange, this.#options)) {
      this.#counted.add(exchange);
      this.#add({ ...rejection, atUs, isInjected: fault !== null });
    }
  }

  /** Records a client that a listener turned away. */
  rejectedClient({ clientId, request, reason }: ActionOf<"rejectClient">, atUs: number): void {
    const text = `Rejected ${request} from ${clientText(clientId)}: ${reason}`;
    const outcome = { error: null, cause: reason, isInjected: false };
    this.#add({ atUs, clientId, api: request, target: {}, ...outcome, text });
  }

  #add(rejection: Omit<Rejection, "count" | "isOvercome">): void {
    const known = this.#byText.get(rejection.text) ?? { ...rejection, count: 0, isOvercome: false };
    known.count++;
    known.isOvercome = false;
    this.#byText.set(rejection.text, known);
  }

  #succeeded({ clientId, api, targets }: Exchange): void {
    for (const rejection of this.#byText.values()) {
      if (rejection.clientId !== clientId || rejection.api !== api) continue;
      const { topic, group } = rejection.target;
      const isSame = (target: Target): boolean =>
        (topic ?? target.topic) === target.topic && (group ?? target.group) === target.group;
      if (targets.length === 0 || targets.some(isSame)) rejection.isOvercome = true;
    }
  }
}
