import { threeBrokers } from "@chronik/core/sim";
import { group } from "d3-array";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createActor } from "xstate";
import { scaled } from "../core/base/testScale.contract.ts";
import type { Command } from "../ui/controls/command/command.ts";
import { allCommands, objectCommands } from "../ui/controls/command/objectCommands.ts";
import type { Intent, PageState } from "../ui/page.ts";
import { createDispatch } from "./intents.ts";
import { playbackMachine } from "./machines/playback.ts";
import type { Command as SessionCommand } from "./session/protocol.ts";
import { Replay } from "./session/replay.ts";
import { createPageStore } from "./store.ts";

const WARM_UP_US = 3_000_000;
const PAUSE_US = 40_000;
/** Commands that only the page rejects; the world would accept or ignore them. */
const STRICTER =
  /^(?:removeNode|reassign|addPartition|minIsr|unclean|producer|consumer|deleteTopic|stop|linkMenu)/;

/** The world rejects these until an earlier command has taken effect. */
const IS_PENDING = /^There is no topic|is already being repaired/;

/**
 * The page decides in advance whether a command is available; the world decides when it runs. Random command
 * sequences check that the two agree.
 */
test("the page enables exactly the commands that the world accepts", () => {
  fc.assert(
    fc.property(
      fc.integer({ min: 0, max: 2 ** 32 - 1 }),
      fc.array(fc.nat({ max: 100_000 }), { minLength: 8, maxLength: 25 }),
      (seed, picks) => {
        const walk = startWalk(seed);
        for (const pick of picks) {
          const commands = actingCommands(walk.state());
          const [refused, offered] = [
            commands.filter(
              ({ id, disabledReason }) => disabledReason !== null && !STRICTER.test(id),
            ),
            commands.filter(({ disabledReason }) => disabledReason === null),
          ];
          const doneAnyway = refused.filter((command) =>
            walk.perform(command).join().startsWith("done"),
          );
          expect(
            doneAnyway.map(({ name, disabledReason }) => `${name}: ${disabledReason}`),
          ).toEqual([]);
          const command = pickOne(offered, pick);
          if (command === undefined) continue;
          const refusals = walk.perform(command).filter((result) => result !== "done");
          expect(
            refusals.filter((message) => !IS_PENDING.test(message)),
            command.name,
          ).toEqual([]);
          walk.goOn();
        }
      },
    ),
    // Shrinking such long sequences takes minutes, and the first failure is readable enough.
    { numRuns: scaled(8), endOnFailure: true },
  );
});

/** Picks the kind before the object, because links and messages far outnumber nodes. */
function pickOne(commands: readonly Command[], pick: number): Command | undefined {
  const byKind = group(commands, ({ id }) => id.split(":")[0]);
  const some = [...byKind.values()][pick % byKind.size] ?? [];
  return some[Math.floor(pick / byKind.size) % some.length];
}

/** The commands that change the cluster, from both the context menus and the palette. */
function actingCommands(state: PageState): readonly Command[] {
  const flights = state.world?.flights ?? [];
  const ofMessages = flights.flatMap(
    ({ id }) => objectCommands(`message:${id}`, state)?.commands ?? [],
  );
  return [...allCommands(state), ...ofMessages].filter(({ does }) =>
    does.some((deed) => deed.kind === "intent" && ACTING.has(deed.intent.kind)),
  );
}

const ACTING: ReadonlySet<Intent["kind"]> = new Set(["act", "startClient"]);

/** Creates a world and the page state that shows it. */
function startWalk(seed: number) {
  const run = threeBrokers(seed);
  const replay = new Replay(run, null);
  let atUs = 0;
  const goTo = (us: number): void => {
    atUs = us;
    while (replay.runChunk(run.actions, us).kind === "unfinished");
  };
  goTo(WARM_UP_US);
  const store = createPageStore(pageState(replay));
  const commands: SessionCommand[] = [];
  const dispatch = createDispatch({
    store,
    playback: createActor(playbackMachine).start(),
    follow: () => {},
    player: {
      actAndSettle: () => {},
      playOn: () => {},
      jump: () => {},
      send: (command) => void commands.push(command),
      scrub: () => {},
      endScrub: () => {},
      compare: () => {},
      cancel: () => {},
    },
    course: () => {},
    openSeed: () => {},
    open: () => {},
    select: () => {},
    leaveEdited: () => {},
    share: () => {},
    setCaption: () => {},
    applyTheme: () => {},
    showToast: () => {},
  });
  return {
    state: () => store.getState(),
    /** Performs a command and returns the world's result for each of its actions. */
    perform: (command: Command): readonly string[] => {
      commands.length = 0;
      for (const deed of command.does) if (deed.kind === "intent") dispatch(deed.intent);
      return commands.map((one) => {
        if (one.kind !== "act") return "no action";
        const { action } = one;
        if (action.kind === "produce" && action.partition === null) return "done";
        const result = replay.act(action);
        return result.ok ? "done" : result.message;
      });
    },
    goOn: () => {
      goTo(atUs + PAUSE_US);
      store.change(pageState(replay));
      store.flush();
    },
  };
}

/** The subset of the page state that commands read. */
function pageState(replay: Replay): PageState {
  const world = replay.view();
  return {
    world,
    playback: { mode: "live", speed: 1, endUs: world.nowUs, inPast: false, stepBy: "event" },
    branch: { name: "A", others: [], bands: [], marks: [], recordsAtUs: [] },
    selection: null,
    comparison: null,
    lesson: null,
    workshop: null,
    cutDraft: null,
    brush: null,
    theme: "light",
    selectedNode: "n1",
    selectedPartition: world.partitionNames[0] ?? null,
  } as unknown as PageState;
}
