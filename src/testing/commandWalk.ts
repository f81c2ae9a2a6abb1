import type { Run, World } from "@chronik/core/sim";
import type { WorldView } from "@chronik/core/view";
import { createActor } from "xstate";
import { required } from "../../core/base/assert.ts";
import { fitsBaseWorld } from "../../core/machines/options/checkOptions.ts";
import { createWorld } from "../../core/world/world.ts";
import type { Command } from "../../ui/controls/command/command.ts";
import { allCommands, objectCommands } from "../../ui/controls/command/objectCommands.ts";
import type { Intent, PageState } from "../../ui/page.ts";
import { createDispatch } from "../app/intents.ts";
import { playbackMachine } from "../machines/playback.ts";
import { createBaseWorld } from "../session/createWorld.ts";
import type { CreateWorld } from "../session/createWorld.ts";
import type { Command as SessionCommand } from "../session/protocol.ts";
import { Replay } from "../session/replay.ts";
import { createPageStore } from "../app/store.ts";
import type { PageStore } from "../app/store.ts";

const ACTING: ReadonlySet<Intent["kind"]> = new Set(["act", "startClient", "command"]);

/** Whether a command changes the cluster. */
export const isActing = ({ does }: Command): boolean =>
  does.some((deed) => deed.kind === "intent" && ACTING.has(deed.intent.kind));

export const kindOf = ({ id }: Command): string => id.split(":")[0]!;

/** A world that is driven by the page's commands, without a worker or a browser. */
export class CommandWalk {
  readonly world: World;
  readonly #replay: Replay;
  readonly #followed: string | null;
  readonly #store: PageStore;
  readonly #dispatch: (intent: Intent) => void;
  readonly #sent: SessionCommand[] = [];

  /** Like a visitor's first action, the walk starts a branch without the run's later actions. */
  constructor(run: Run, fromUs: number, followed: string | null) {
    let world: World | undefined;
    const createFitting = fitsBaseWorld(run.options) ? createBaseWorld : createWorld;
    const create: CreateWorld = (...parts) => (world = createFitting(...parts));
    this.#replay = new Replay(run, null, "explained", create, followed);
    this.world = required(world, "a replay has a world");
    this.#followed = followed;
    while (this.#replay.runChunk(run.actions, fromUs).kind === "unfinished");
    this.#store = createPageStore(this.#pageState());
    const ignore = (): void => {};
    this.#dispatch = createDispatch({
      store: this.#store,
      playback: createActor(playbackMachine).start(),
      player: {
        send: (command) => void this.#sent.push(command),
        actAndSettle: (action) => void this.#sent.push({ kind: "act", action }),
        finishMotion: ignore,
        jump: ignore,
        scrub: ignore,
        endScrub: ignore,
        compare: ignore,
        cancel: ignore,
      },
      follow: ignore,
      navigate: ignore,
      lesson: ignore,
      stage: ignore,
      travel: (_, __, inRun) => inRun(),
      openSeed: ignore,
      open: ignore,
      select: ignore,
      openShipped: ignore,
      share: ignore,
      note: ignore,
      applyTheme: ignore,
      showToast: ignore,
    });
  }

  /** The commands that change the cluster, from the palette and from the context menus of these objects. */
  commands(objectsIn: (view: WorldView) => readonly string[]): readonly Command[] {
    this.#store.change(this.#pageState());
    this.#store.flush();
    const state = this.#store.getState();
    const inMenus = objectsIn(state.world!).flatMap(
      (ref) => objectCommands(ref, state)?.commands ?? [],
    );
    return [...allCommands(state), ...inMenus].filter(isActing);
  }

  /** Performs a command and returns the world's result for each of its actions. */
  perform({ does }: Command): readonly string[] {
    for (const deed of does) if (deed.kind === "intent") this.#dispatch(deed.intent);
    return this.#sent.splice(0).map((one) => {
      if (one.kind !== "act") return "no action";
      const { action } = one;
      if (action.kind === "produce" && action.partition === null) return "done";
      const result = this.world.act(action);
      return result.ok ? "done" : result.message;
    });
  }

  get eventCount(): number {
    return this.#replay.eventCount;
  }

  wait(us: number): void {
    this.world.runUntil(this.world.nowUs + us);
  }

  /** The subset of the page state that commands read. */
  #pageState(): PageState {
    const world = this.#replay.view();
    return {
      world,
      playback: { mode: "live", speed: 1, endUs: world.nowUs, inPast: false, stepBy: "event" },
      branch: { name: "A", others: [], bands: [], marks: [], recordsAtUs: [] },
      scenario: { options: this.world.options },
      followed: this.#followed,
      selection: null,
      comparison: null,
      lesson: null,
      route: { screen: "lab" },
      cutDraft: null,
      brush: null,
      theme: "light",
      selectedNode: "n1",
      selectedPartition: world.partitionNames[0] ?? null,
    } as unknown as PageState;
  }
}
