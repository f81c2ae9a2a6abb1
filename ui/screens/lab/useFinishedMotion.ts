import { useEffect } from "react";
import { usePage } from "../../pageContext.ts";

/** The Playwright fixture sends the last one, because a test does not watch. */
const EVENTS = ["pointerdown", "keydown", "chronik:finishMotion"];

/** Ends a step's motion before any input is handled, so that a command sees the step's result. */
export function useFinishedMotion(): void {
  const { store, dispatch } = usePage();
  useEffect(() => {
    const finish = (): void => {
      if (store.getState().playback.isActing) dispatch({ kind: "finishMotion" });
    };
    const listening = new AbortController();
    for (const name of EVENTS)
      addEventListener(name, finish, { capture: true, signal: listening.signal });
    return () => listening.abort();
  }, [store, dispatch]);
}
