import { DEFAULT_RUN_OPTIONS } from "@chronik/core/sim";
import { expect, test } from "vitest";
import { plainText } from "../../../core/base/richText.ts";
import { sampled } from "../../../core/base/testScale.contract.ts";
import { isBrief, KAFKA_WORDS } from "../../../core/view/why/wording.contract.ts";
import { openPage } from "../../session/sessionPage.ts";
import { CHAPTERS, LESSON_NAMES, loadLesson } from "../lessons.ts";

/** The explanations that a lesson's results offer. */
async function answersOf(name: string) {
  const lesson = await loadLesson(name);
  const page = openPage({ seed: 1, options: DEFAULT_RUN_OPTIONS, actions: [] }, 0);
  page.ask({ kind: "follow", partition: lesson.group ?? null });
  return lesson.steps.flatMap(({ why: ref }, step) => {
    page.ask({ kind: "cue", ticket: step, name, lesson, position: { at: "result", step } });
    const { why } = page.frame;
    expect(why?.question.ref).toEqual(ref === "headline" ? expect.any(String) : ref);
    if (why === undefined) return [];
    page.ask({ kind: "explain", question: why.question });
    const { title, answer, steps } = page.frame.explanation!;
    expect(why.title).toBe(title);
    expect(plainText(answer)).toSatisfy(isBrief);
    expect(steps, title).not.toEqual([]);
    const texts = [answer, ...steps.flatMap((one) => [one.what, one.why])];
    const text = [title, ...texts.map(plainText)].join(" ");
    if (page.world.raft.followed?.isPlain === true) expect(text).not.toMatch(KAFKA_WORDS);
    return text;
  });
}

test.each([
  [
    "first-visit",
    [
      /^Why is n2 the Raft leader.*timer expired/,
      /^Why was record a acknowledged/,
      /^Why is n1 the Raft leader/,
      /^Why did record a survive.*both include n1\./,
    ],
  ],
  [
    "two-ask-at-once",
    [
      /^Why has n3 not won term 2/,
      /split: 2 for n3 and 2 for n2/,
      /in term 3.*expired again after the split vote/,
      /round trip/,
    ],
  ],
  [
    "a-real-outage",
    [
      /^Why did n3 step down.*carried term 11/,
      /^Why is n1 still in term 1.*pre-vote/,
      /n2 and n3 ignored n1.*CheckQuorum/,
      /^Why did n3 step down.*not hear from a majority/,
    ],
  ],
  [
    "the-life-of-an-entry",
    [
      /not committed.*1 of 5 voters/,
      /not committed.*2 of 5 voters/,
      /\? n2 and n3 confirmed record a/,
      /n2 learned the new commit index only from n1/,
      /matchIndex for n2 is already 2\. An ack can be repeated/,
    ],
  ],
  [
    "a-leader-without-a-majority",
    [
      /isolated n1 and n2.*2 of 5 voters/,
      /\? n3 and n5 confirmed record b/,
      /overwritten\? n4 won term 2 without record a/,
    ],
  ],
  [
    "the-last-common-entry",
    [
      /had to follow entry 10 of term 6/,
      /steps back/,
      /^Why did n6 truncate entries 6 and 7/,
      /matchIndex 11/,
    ],
  ],
  [
    "the-election-restriction",
    [
      /voted for n6 in term 4/,
      /rejected n7, because n7's log ended in an earlier term/,
      /\? n3 and n4 voted for n5/,
      /\? n2 and n3 rejected n5, because n5's log was shorter/,
    ],
  ],
  [
    "copies-are-not-enough",
    [
      /not committed\? Record a is from term 2/,
      /is more up-to-date/,
      /\? n5 won term 5 without record a/,
      /also commits record a/,
      /\? n2 and n3 rejected n5, because n5's log ended in an earlier term/,
    ],
  ],
  ["make-two-nodes-disagree", [/\? n2 rejected n3, because n3's log was shorter/]],
  [
    "membership-changes",
    [
      /^Why did n4 become a learner/,
      /record b\) not committed.*2 of 4 voters, and a majority is 3/,
      /n5 has votes from 1 of 3 old voters and 3 of 5 new/,
      /not committed.*2 of 3 old voters and 1 of 3 new/,
      /old voters \(2 of 3\) and of the new \(2 of 3\)/,
      /\(2 of 3\)\. n1 asked n3 to take over/,
      /^Why did n1 truncate entry 5.*changes the membership/,
    ],
  ],
  [
    "snapshots",
    [
      /\? n2 confirmed record c/,
      /\? n1 had replaced the entries that n3 needed/,
      /n3 installed the snapshot/,
      /^Why did n3 accept n1's append/,
      /^Why did n3 skip n1's snapshot.*is 3, and n3's commitIndex is 4/,
    ],
  ],
  [
    "an-old-leader-answers-a-read",
    [
      /n2 committed record b, but n1 had not/,
      /has not heard yet that n2 won/,
      /\? n2 and n3 confirmed its leadership/,
      /^Why did the read on n1 fail.*carried term 2/,
      /trusted its lease by a slow clock/,
      /no serial number/,
      /same serial number/,
    ],
  ],
  [
    "linearizability",
    [
      /^Why did the read on n3 return no record/,
      /n1 committed record a, but n3 had not applied it/,
      /^Why did the read on n2 return record a/,
    ],
  ],
  [
    "commit-before-or-after",
    [
      /c2.*before it had committed.*offset 10/,
      /c2.*before it had processed offsets 16.*already committed offset 20/,
      /had no commit for orders-0/,
      /c2.*before it had committed.*offset 8/,
    ],
  ],
  [
    "the-poll-loop",
    [/^Why does the lag.*200 ms/, /crashed.*session/, /poll.*CommitFailedException.*offset 10/],
  ],
  ["the-ready-loop", [/^Why does n2's vote wait for the fsync/, /read it back from its disk/]],
])("%s explains what each result states", async (name, patterns) => {
  expect(await answersOf(name)).toEqual(patterns.map((one): unknown => expect.stringMatching(one)));
});

const RAFT_ONLY = new Set([
  "first-visit",
  ...CHAPTERS.slice(0, 2).flatMap(({ lessons }) => lessons.map(({ name }) => name)),
]);

test.each(["first-visit", ...sampled(LESSON_NAMES)])(
  "%s explains its results in its own terms",
  async (name) => {
    const text = (await answersOf(name)).join(" ");
    expect(text).not.toMatch(/\byou\b/i);
    if (RAFT_ONLY.has(name)) expect(text).not.toMatch(/controller|producer|acks=|ISR|orders-0/);
  },
);
