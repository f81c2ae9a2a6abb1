import { expect, test } from "vitest";
import { GLOSSARY } from "../../ui/controls/bar/glossary.ts";
import { glossaryWords } from "../../ui/controls/bar/glossaryWords.ts";
import { FIRST_VISIT } from "../../ui/screens/learn/firstVisit.ts";
import type { Lesson } from "./lesson.ts";
import { LESSONS, loadLesson } from "./lessons.ts";

/** Terms that a newcomer may need to look up. */
const TERMS = `
  acks=all, batch, broker, client, cluster, commit, controller, entry, entries, fenced, follower, fsync,
  heartbeat, high watermark, in-sync replicas, invariant, leader, leader epoch, log, majority, offset,
  partition, quorum, record, snapshot, synced, term, topic, transaction, transactional ID, marker,
  last stable offset, producer epoch, read_committed, rebalance, zombie, KIP-848`
  .split(",")
  .map((term) => term.trim());

test.each([FIRST_VISIT, ...LESSONS])(
  "$name uses only terms that the glossary explains",
  async ({ name, about }) => {
    const text = [about, ...textsOf(await loadLesson(name))].join(" ");
    const used = TERMS.filter((term) => new RegExp(`(?<![\\w-])${term}s?(?![\\w-])`).test(text));
    const isExplained = (term: string): boolean =>
      GLOSSARY.some(({ word }) => word === term) ||
      glossaryWords(term).some(({ word }) => word !== null);
    expect(used.filter((term) => !isExplained(term))).toEqual([]);
  },
);

/** The lesson that introduces each term, in the course's order. */
const INTRODUCED: readonly (readonly [lesson: string, terms: RegExp])[] = [
  ["a-leader-is-elected", /RequestVote/],
  ["two-ask-at-once", /split vote/i],
  [
    "the-life-of-an-entry",
    /AppendEntries|commit index|matchIndex|state machine|no-op|\bentr(y|ies)\b|\bindex\b/i,
  ],
  ["the-last-common-entry", /nextIndex|consistency check/i],
  ["the-election-restriction", /up-to-date|election restriction/i],
  ["the-ready-loop", /fsync|page cache|\bReady\b/],
  ["membership-changes", /learner|\bjoint\b/i],
  ["snapshots", /snapshot/i],
  ["an-old-leader-answers-a-read", /ReadIndex|\bleases?\b|lineariz/i],
  ["ask-before-a-new-term", /pre-vote|pre-candidate/i],
  ["a-real-outage", /CheckQuorum/],
  [
    "two-kinds-of-leader",
    /\b(topic|offset|ISR|broker|controller|producer|consumer|high watermark|acks=|(?<!network )partition\b)/i,
  ],
  ["what-acks-all-waits-for", /min\.insync/],
  ["commit-before-or-after", /committed offset|max\.poll\.records/i],
  ["the-poll-loop", /session\.timeout|max\.poll\.interval/],
  ["any-leader-at-any-price", /unclean/i],
  ["where-a-follower-cuts-its-log", /leader epoch/i],
];

const COURSE = [FIRST_VISIT, ...LESSONS];

test.each(COURSE)("$name uses no term before it is taught", async ({ name, about }) => {
  const names = COURSE.map((one) => one.name);
  expect(names).toEqual(expect.arrayContaining(INTRODUCED.map(([lesson]) => lesson)));
  const later = INTRODUCED.filter(([lesson]) => names.indexOf(lesson) > names.indexOf(name));
  const lesson = await loadLesson(name);
  const { steps, exercise } = lesson;
  const others = [
    ...steps.flatMap(({ act, answers }) => [act?.label, ...answers.map(({ whyNot }) => whyNot)]),
    ...(exercise.failsIf ?? []).map(({ text }) => text),
  ];
  const texts = [about, ...textsOf(lesson), ...others].map((text = "") =>
    text.replaceAll(/\{.+?\}/g, ""),
  );
  expect(texts.filter((text) => later.some(([, terms]) => terms.test(text)))).toEqual([]);
});

function textsOf({ steps, takeaway, exercise }: Lesson): readonly (string | undefined)[] {
  const { task, goals, hint, result } = exercise;
  const told = steps.flatMap(({ situation, question, answers, meanwhile = [], result: end }) => [
    question,
    ...answers.map(({ text }) => text),
    ...[situation, ...meanwhile, end].flatMap((words) => [words?.sentence, words?.reason]),
  ]);
  const done = [task, ...goals.map(({ text }) => text), hint, result.sentence, result.reason];
  return [...told, takeaway.text, ...done];
}
