import type { Route } from "../../ui/route.ts";
import type { OpenRun } from "../run/openRun.ts";
import { runKey } from "./notes.ts";

/** The state that the page keeps in memory for a history entry, which a reload discards. */
interface Remembered {
  readonly nodeRun: Route | undefined;
  readonly run: OpenRun | undefined;
  /** Whether `run` is the open one, and its worker has not failed. */
  readonly isOpen: boolean;
}

type WayBack =
  | { readonly kind: "showNodeRun"; readonly route: Route }
  /** Only the screen and the selection change. */
  | { readonly kind: "revisitRun"; readonly run: OpenRun }
  /** The run is simulated again, to where the user left it. */
  | { readonly kind: "replayRun"; readonly run: OpenRun }
  | { readonly kind: "openUrl" };

/** Chooses how Back, Forward or Reload shows the entry whose query string is `search`. */
export function wayBack({ nodeRun, run, isOpen }: Remembered, search: string): WayBack {
  if (nodeRun !== undefined) return { kind: "showNodeRun", route: nodeRun };
  // The steps of a lesson or a chapter share one run, so only the URL names the step.
  if (run === undefined || run.lesson !== undefined) return { kind: "openUrl" };
  const isOtherSlide =
    run.slide !== undefined && runKey(run.id, search) !== runKey(run.id, run.address);
  if (isOpen && !isOtherSlide) return { kind: "revisitRun", run };
  // A chapter needs its script again, and a live cluster its connection.
  if (run.slide !== undefined || run.live !== undefined) return { kind: "openUrl" };
  return { kind: "replayRun", run };
}
