import { expect, test } from "vitest";
import { plainText } from "../../../core/base/richText.ts";
import { isBrief, KAFKA_WORDS } from "../../../core/view/why/wording.contract.ts";
import { SessionPage } from "../../session/sessionPage.ts";
import { SLIDES } from "./slides.ts";

test.each([
  [
    "election",
    [/^n2 and n3 voted for n1/, /^The vote in term 2 is split/, /^n\d's response carried term 3/],
  ],
  [
    "replication",
    [/^n2 and n3 confirmed record a/, /had to follow entry 10 of term 6/, /steps back/],
  ],
  [
    "safety",
    [
      /is more up-to-date/,
      /^n5 won term 5 without record a/,
      /also commits record a/,
      /^n1, n2 and n3 rejected n5, because n5.s log ended in an earlier term/,
    ],
  ],
  [
    "membership",
    [
      /2 of 3 old voters and 1 of 3 new/,
      /\(2 of 3\)\. n1 asked n3 to take over/,
      /votes from 1 of 3 old voters/,
    ],
  ],
  ["compaction", [/^n1 had replaced the entries that n3 needed/]],
  [
    "clients",
    [
      /n2 committed record b, but n1 had not/,
      /has not heard yet that n2 won/,
      /no serial number/,
      /same serial number/,
    ],
  ],
])("the headlines of %s have brief answers in the paper's words", (name, patterns) => {
  const results = SLIDES.filter(({ chapter, at }) => chapter.name === name && at === "result");
  const page = new SessionPage();
  page.ask({ kind: "open", run: results[0]!.run, viewAtUs: 0, followed: "orders-0" });
  const answers = results.flatMap(({ run, atUs, script }) => {
    page.ask({ kind: "reach", run, atUs, script });
    const ref = page.world.sentence.subject;
    if (ref === undefined) return [];
    page.ask({ kind: "explain", question: { ref, atUs } });
    const { title, answer, steps } = page.frame.explanation!;
    const texts = [answer, ...steps.flatMap(({ what, why }) => [what, why])].map(plainText);
    expect(steps, title).not.toEqual([]);
    expect([title, ...texts].join(" ")).not.toMatch(KAFKA_WORDS);
    return plainText(answer);
  });
  expect(answers.filter((one) => !isBrief(one))).toEqual([]);
  for (const pattern of patterns) expect(answers).toContainEqual(expect.stringMatching(pattern));
});
