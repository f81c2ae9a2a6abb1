import { expect, test } from "vitest";
import type { Route } from "../../ui/route.ts";
import type { OpenRun } from "../run/openRun.ts";
import { wayBack } from "./wayBack.ts";

const SLIDE = "?chapter=election&step=2";

/** The choice reads only whether a run has a lesson, a slide, a live cluster or edited code. */
const RUNS = {
  forgotten: undefined,
  plain: { id: "1", address: "?seed=7" },
  edited: { id: "1", address: "?workshop=vote", edited: {} },
  live: { id: "1", address: "?live=token", live: {} },
  lesson: { id: "1", address: "?lesson=vote", lesson: {} },
  chapter: { id: "1", address: SLIDE, slide: {} },
};

test.each([
  ["forgotten", "closed", "?seed=7", "openUrl"],
  ["plain", "open", "?seed=7", "revisitRun"],
  ["plain", "open", "?seed=7&select=log:n2&step=3", "revisitRun"],
  ["plain", "closed", "?seed=7", "replayRun"],
  ["edited", "open", "?workshop=vote&view=lab", "revisitRun"],
  ["edited", "closed", "?workshop=vote&view=lab", "replayRun"],
  ["live", "open", "?live=token", "revisitRun"],
  ["live", "closed", "?live=token", "openUrl"],
  ["lesson", "open", "?lesson=vote", "openUrl"],
  ["lesson", "closed", "?lesson=vote", "openUrl"],
  ["chapter", "open", SLIDE, "revisitRun"],
  ["chapter", "open", `${SLIDE}&view=lab`, "revisitRun"],
  ["chapter", "open", "?chapter=election&step=3", "openUrl"],
  ["chapter", "open", "?chapter=replication&step=2", "openUrl"],
  ["chapter", "closed", SLIDE, "openUrl"],
] as const)("the entry of a %s run that is %s, at %s: %s", (name, state, search, kind) => {
  const run = RUNS[name] as OpenRun | undefined;
  const way = wayBack({ nodeRun: undefined, run, isOpen: state === "open" }, search);
  expect(way).toEqual(kind === "openUrl" ? { kind } : { kind, run });
});

test("the entry of a node run shows its recording, whatever its URL names", () => {
  const route = { screen: "nodeRun" } as Route;
  const way = wayBack({ nodeRun: route, run: undefined, isOpen: false }, "?seed=7");
  expect(way).toEqual({ kind: "showNodeRun", route });
});
