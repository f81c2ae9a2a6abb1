import { describe, expect, test } from "vitest";
import { firstVisit, World } from "../../sim/index.ts";
import type { RichText } from "../model/text.ts";
import { Projector } from "../project.ts";
import type { Narration } from "./facts.ts";

const plain = (text: RichText): string => text.map((part) => part.text).join("");

function narrate(narration: Narration) {
  const projector = new Projector();
  projector.narrate(narration);
  const world = new World(firstVisit(1), { onEvent: projector.onEvent });
  world.runUntil(10_000_000);
  for (const action of world.run.actions) projector.setupActions.add(action);
  const { events, sentence } = projector.project(world);
  return {
    what: events.map(({ what }) => plain(what)),
    why: [...events, sentence].map(({ why }) => plain(why)).join("\n"),
  };
}

describe("narration for edited code", () => {
  test("reports the same events, without what only correct code implies", () => {
    const [explained, facts] = [narrate("explained"), narrate("facts")];
    expect(facts.what).toEqual(explained.what);
    for (const inference of ["log is empty", "adopts it", "A majority has entry"]) {
      expect(explained.why).toContain(inference);
      expect(facts.why).not.toContain(inference);
    }
    expect(facts.why).toMatch(/The last index is \d+, and the commit index is \d+\.$/);
  });
});
