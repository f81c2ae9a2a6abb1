import type { Broker } from "../../core/broker/index.ts";
import { ALL_API_VERSIONS } from "../../core/wire/index.ts";
import type { RequestHeader } from "../../core/wire/index.ts";

const GROUP_STATES = ["empty", "preparingRebalance", "completingRebalance", "stable"];
const TRANSACTION_STATES = ["Empty", "Ongoing", "CompleteCommit", "CompleteAbort"];

/** A fuzzer whose requests are all rejected early finds nothing, so every long run must reach these. */
const GOALS = [
  ...ALL_API_VERSIONS.flatMap(({ api, minVersion, maxVersion }) =>
    Array.from({ length: maxVersion - minVersion + 1 }, (_, at) => `${api} v${minVersion + at}`),
  ),
  ...GROUP_STATES.map((state) => `classic group ${state}`),
  ...["empty", "completingRebalance", "stable"].map((state) => `consumer group ${state}`),
  "migration to a classic group",
  "migration to a consumer group",
  "committed offset",
  ...TRANSACTION_STATES.map((state) => `transaction ${state}`),
];

/** Records the API versions that got a response, and the states that the coordinators were in. */
export class Coverage {
  readonly #reached = new Set<string>();
  /** The type of each group that had members at the last observation. */
  readonly #types = new Map<string, string>();

  get missed(): string[] {
    return GOALS.filter((goal) => !this.#reached.has(goal));
  }

  get reachedCount(): number {
    return GOALS.length - this.missed.length;
  }

  responded({ api, apiVersion }: RequestHeader): void {
    this.#reached.add(`${api} v${apiVersion}`);
  }

  startRound(): void {
    this.#types.clear();
  }

  observe({ groups, transactions }: Broker): void {
    for (const { groupId, type = "classic", state, members, offsets } of groups) {
      this.#reached.add(`${type} group ${state}`);
      if (offsets.size > 0) this.#reached.add("committed offset");
      if ((this.#types.get(groupId) ?? type) !== type && members.size > 0) {
        this.#reached.add(`migration to a ${type} group`);
      }
      if (members.size > 0) this.#types.set(groupId, type);
      else this.#types.delete(groupId);
    }
    for (const { state } of transactions) this.#reached.add(`transaction ${state}`);
  }
}
