import { expect, test } from "vitest";
import { Lane } from "./lane.ts";
import { chooseLanes, NO_CHOICE } from "./laneChoice.ts";
import { LogSummary } from "./logSummary.ts";

test("lanes whose backlogs rise in turn stay chosen, but a poison record gets a lane at once", () => {
  const group = { isWorkKnown: false, harmed: () => {} };
  const lanes = Array.from({ length: 12 }, (_, at) => new Lane(new LogSummary("t", at, 0), group));
  const choices = new Set<string>();
  let choice = NO_CHOICE;
  for (let second = 1; second <= 9; second++) {
    for (const [at, lane] of lanes.entries()) {
      lane.log.committed(second * 1e6, 100 * second);
      lane.commit(second * 1e6, 100 * (at === second ? second - 1 : second));
    }
    choice = chooseLanes(lanes, choice, null, second * 1e6);
    const shown = [...choice.worst, choice.typical!];
    choices.add(String(shown.map(({ log }) => log.key).sort()));
  }
  expect(choices.size).toBe(1);
  lanes[11]!.poisoned(9e6, 0, true);
  expect(chooseLanes(lanes, choice, null, 9e6).worst).toContain(lanes[11]);
});
