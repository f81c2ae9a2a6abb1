import type { Action, ActionBody } from "@chronik/core/sim";
import type { HistoryAnswer, HistoryQuery } from "../session/historyQuery.ts";
import type { Player } from "../playback/player.ts";
import type { Frame } from "../session/protocol.ts";
import type { PageStore } from "../app/store.ts";
import type { Intent } from "../../ui/page.ts";

interface Host {
  readonly store: PageStore;
  readonly dispatch: (intent: Intent) => void;
}

/** Null if the query was canceled. */
type Respond = (answer: HistoryAnswer | null) => void;

/** Lets the Playwright fixture act on producers and consumers, and read their records. */
export class Programs {
  readonly #isIdle: () => boolean;
  #actions: readonly Action[] = [];
  /** The worker responds in order. */
  readonly #waiting: Respond[] = [];

  constructor({ store, dispatch }: Host, player: Player, isIdle: () => boolean) {
    this.#isIdle = isIdle;
    listen<ActionBody>("chronik:act", (action) => dispatch({ kind: "act", action }));
    listen<(actions: readonly Action[]) => void>("chronik:actions", (respond) => {
      const { world, realBrokers } = store.pending();
      if (world !== null && realBrokers == null)
        respond(this.#actions.filter(({ atUs }) => atUs <= world.nowUs));
    });
    listen<{ query: HistoryQuery; respond: Respond }>("chronik:query", ({ query, respond }) => {
      this.#waiting.push(respond);
      player.send({ kind: "query", query });
    });
  }

  frameArrived({ branch, answer }: Frame): void {
    this.#actions = branch?.run.actions ?? this.#actions;
    if (answer !== undefined) this.#waiting.shift()?.(answer);
    if (this.#isIdle()) for (const respond of this.#waiting.splice(0)) respond(null);
  }
}

function listen<Detail>(name: string, handle: (detail: Detail) => void): void {
  addEventListener(name, (event) => handle((event as CustomEvent<Detail>).detail));
}
