import { expect, test } from "vitest";
import { Driver, SECOND_US } from "../../../verify/chaos/driver.ts";
import { formatSeconds } from "../../base/format.ts";
import { plainText } from "../../base/richText.ts";
import { IS_FULL_SCALE, scaled } from "../../base/testScale.contract.ts";
import { CauseLog } from "../../sim/index.ts";
import type { Flight, WorldEvent } from "../../sim/index.ts";
import { withRoleLoop } from "../../sim/world/worldEvent.ts";
import type { Explanation } from "../model/why.ts";
import { Projector } from "../project.ts";
import { CLAIMS, claimsIn, isBrief } from "./claims.contract.ts";
import { explain } from "./explain.ts";
import { judge, Oracle } from "./oracle.contract.ts";
import { actAtRandom, buttonsOf, randomRun } from "./randomRuns.contract.ts";

const SUBJECTS = [/\bn\d/g, /term \d+/g, /entry \d+/g, /orders-\d/g, /matchindex \d+/g];

/** Whether a title and a sentence name the same object of each kind that both of them name. */
const haveSameSubject = (title: string, sentence: string): boolean =>
  SUBJECTS.every((kind) => {
    const [asked, stated] = [title, sentence].map((text) => text.toLowerCase().match(kind));
    return !asked || !stated || asked.some((one) => stated.includes(one));
  });

/** These answers are one chain of events. The others also list what is missing, or what happened elsewhere. */
const CHAINS = new Set(["leader", "steppedDown", "voted", "committed", "inIsr", "fenced"]);

test("in random runs, every button's answer is about its sentence, and its claims hold", () => {
  const problems: string[] = [];
  const unseen = new Set(Object.keys(CLAIMS));
  for (let seed = 1; seed <= scaled(120); seed++) {
    const [causes, projector, flights] = [new CauseLog(), new Projector(), new Set<Flight>()];
    const events: WorldEvent[] = [];
    const onEvent = (event: WorldEvent): void => {
      events.push(withRoleLoop(event));
      projector.onEvent(event);
    };
    const driver = new Driver(
      { run: randomRun(seed), modes: [] },
      { causes, checkers: false, onEvent },
    );
    const { world } = driver;
    const chains = new Map<string, Explanation>();
    const fail = ({ question, title, answer }: Explanation, problem: string): void =>
      void problems.push(
        `${problem}: seed ${seed}, ${question.ref} at ${question.atUs}: ${title} ${plainText(answer)}`,
      );
    const noteFlights = (): void => world.flights().forEach((one) => flights.add(one));
    let askedUs = 0;
    driver.everySecond(3 * SECOND_US, noteFlights);
    driver.repeat(12 * SECOND_US, 700_000, () => {
      noteFlights();
      if (!driver.oneIn(5)) return actAtRandom(driver);
      const view = projector.project(world);
      for (const [ref, sentence] of buttonsOf(view, askedUs)) {
        const answer = explain({ ref, atUs: world.nowUs }, { world, causes, events: view.events });
        const { title, fact, steps } = answer;
        const text = [
          title,
          plainText(answer.answer),
          ...steps.map(({ atUs, what }) => `${formatSeconds(atUs)} ${plainText(what)}`),
        ].join(" ");
        if (fact === "unknown" || fact === "forgotten" || text.includes("not recorded"))
          fail(answer, `no answer to “${sentence}”`);
        if (/undefined|NaN|null|\bn0\b| \.|\.\.| {2}/.test(text)) fail(answer, "garbled text");
        if (!isBrief(plainText(answer.answer))) fail(answer, "too long");
        if (!haveSameSubject(title, sentence)) fail(answer, `not about “${sentence}”`);
        // An action's answer is about the time in its title.
        const isEarlier = title.startsWith("What is the cluster") && ref !== "waiting";
        for (const { pattern, claim, isTrue } of claimsIn(text, { world, events })) {
          unseen.delete(pattern);
          if (!isTrue && !(isEarlier && claim.includes("still waiting")))
            fail(answer, `false “${claim}”`);
        }
        if (CHAINS.has(fact)) chains.set(steps.map(({ eventId }) => eventId).join(), answer);
      }
      askedUs = world.nowUs;
    });
    noteFlights();
    const oracle = new Oracle(world, events, [...flights]);
    for (const answer of chains.values())
      for (const problem of judge(answer, oracle)) fail(answer, problem);
  }
  expect(problems).toEqual([]);
  if (IS_FULL_SCALE) expect([...unseen], "patterns that match no answer").toEqual([]);
});
