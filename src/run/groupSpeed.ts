import type { Actor } from "xstate";
import type { PageState } from "../../ui/page.ts";
import { isInLab } from "../../ui/route.ts";
import type { PageStore } from "../app/store.ts";
import { SPEED_DEFAULT } from "../machines/playback.ts";
import type { playbackMachine } from "../machines/playback.ts";

/** The default speed suits a message, whereas a group's story takes many seconds. */
const GROUP_SPEED = 1;

const showsGroup = (state: PageState): boolean =>
  isInLab(state) &&
  state.lesson === null &&
  [state.selection, ...state.selectionsBelow].some((one) => one?.kind === "group");

/** Plays in real time while the Lab shows a group, unless the user has chosen another speed than the default. */
export function serveGroupSpeed(store: PageStore, playback: Actor<typeof playbackMachine>): void {
  let isRaised = false;
  store.subscribe((state, previous) => {
    const isShown = showsGroup(state);
    if (isShown === showsGroup(previous)) return;
    const { speed } = playback.getSnapshot().context;
    const isRestored = isRaised && speed === GROUP_SPEED;
    isRaised = isShown && speed === SPEED_DEFAULT;
    if (isRaised || isRestored)
      playback.send({ type: "setSpeed", speed: isRaised ? GROUP_SPEED : SPEED_DEFAULT });
  });
}
