import { threeBrokers } from "@chronik/core/sim";
import { SCENARIOS } from "@chronik/core/sim/scenarios";
import { group } from "d3-array";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { IS_FULL_SCALE, scaled } from "../../core/base/testScale.contract.ts";
import type { Command } from "../../ui/controls/command/command.ts";
import { CommandWalk, kindOf } from "../testing/commandWalk.ts";
import { randomVisit } from "../testing/randomVisit.ts";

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
        const walk = new CommandWalk(threeBrokers(seed), WARM_UP_US, null);
        for (const pick of picks) {
          const commands = walk.commands(({ flights }) => flights.map(({ id }) => `message:${id}`));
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
          walk.wait(PAUSE_US);
        }
      },
    ),
    // Shrinking such long sequences takes minutes, and the first failure is readable enough.
    { numRuns: scaled(8), endOnFailure: true },
  );
});

test.each(SCENARIOS)("$name recovers from random commands once it is healed", (scenario) => {
  for (const seed of fc.sample(fc.noBias(fc.nat()), IS_FULL_SCALE ? 40 : 1)) {
    const { problem, log } = randomVisit(scenario, seed);
    expect(problem, [`Seed ${seed}:`, ...log].join("\n")).toBeNull();
  }
});

/** Picks the kind before the object, because links and messages far outnumber nodes. */
function pickOne(commands: readonly Command[], pick: number): Command | undefined {
  const byKind = group(commands, kindOf);
  const some = [...byKind.values()][pick % byKind.size] ?? [];
  return some[Math.floor(pick / byKind.size) % some.length];
}
