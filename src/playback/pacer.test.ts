import type { SentenceView, TimelineLineView, WaitView } from "@chronik/core/view";
import { plainText } from "@chronik/core/view/parts";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { advanced, atRest, interrupted, paced } from "./pacer.ts";
import type { PacedView } from "./pacer.ts";

const FRAME_MS = 16;
const words = (text: string) => [{ text, ref: null }];
const state = (text: string): SentenceView => ({ eventId: 0, what: words(text), why: [] });
const [CALM, WAITING] = [state("calm"), state("waiting")];
const ACTION: TimelineLineView = { id: 1, atUs: 0, what: words("action"), tone: "plain" };

function result(id: number, key: string, atUs: number, weight = 0): TimelineLineView {
  const sentence = { eventId: id, what: words(key), why: [] };
  return { id, atUs, what: sentence.what, tone: "plain", key, weight, sentence };
}

const until = (expiresAtUs: number) => ({ timer: { expiresAtUs } }) as WaitView;

/** A run in which the results occur at their times. */
const run =
  (
    results: readonly TimelineLineView[],
    more: (nowUs: number) => Partial<PacedView> = () => ({}),
  ) =>
  (nowUs: number): PacedView => ({
    nowUs,
    sentence: CALM,
    events: [],
    timeline: {
      lines: [ACTION, ...results.filter(({ atUs }) => atUs <= nowUs)],
      isUneventful: false,
    },
    ...more(nowUs),
  });

/** Plays a run on a fake clock. Returns each headline with the wall-clock time at which it appeared. */
function play(
  viewAt: (nowUs: number) => PacedView,
  forMs: number,
  speed = 1 / 4,
  frameMs = FRAME_MS,
) {
  let [pace, nowUs] = [atRest(viewAt(0)), 0];
  const shown: { text: string; atMs: number; atUs: number }[] = [];
  for (let wallMs = 0; wallMs < forMs; wallMs += frameMs) {
    pace = paced(pace, viewAt(nowUs), { wallMs, nowUs, speed });
    const text = plainText(pace.headline.sentence.what);
    if (text !== shown.at(-1)?.text) shown.push({ text, atMs: wallMs, atUs: nowUs });
    nowUs = advanced(pace.tempo, { wallMs, nowUs, speed }, frameMs);
  }
  const lengthsMs = shown.slice(1).map(({ atMs }, at) => atMs - shown[at]!.atMs);
  return { texts: shown.map(({ text }) => text), shown, lengthsMs, nowUs, pace };
}

const waitFor = (us: number) =>
  run([result(2, "expired", us)], (nowUs) =>
    nowUs < us ? { sentence: WAITING, wait: until(us) } : {},
  );

test("without a result or a wait, time passes at the chosen speed", () => {
  expect(play(run([]), 4_000).nowUs).toBe(1_000_000);
});

test("results that come together take turns by importance, and each can be read", () => {
  const results = [result(2, "ISR", 100_000, 1), result(3, "leader", 100_000, 2)];
  const { texts, lengthsMs, shown } = play(run(results), 6_000);
  expect(texts).toEqual(["calm", "leader", "ISR", "calm"]);
  for (const ms of lengthsMs.slice(1)) expect(ms).toBeGreaterThanOrEqual(1_400);
  // The board has hardly moved on while the second one was queued.
  expect(shown[2]!.atUs).toBeLessThan(160_000);
});

test.each([
  ["result", result(3, "leader", 100_000, 2).sentence!],
  ["lasting harm", { ...state("leader"), isLasting: true as const }],
])("a %s that stays the headline is announced once", (_, sentence) => {
  const results = [result(3, "leader", 100_000, 2), result(4, "ISR", 300_000, 1)];
  const view = run(results.slice(sentence.eventId === 0 ? 1 : 0), (nowUs) =>
    nowUs < 100_000 ? {} : { sentence },
  );
  expect(play(view, 9_000).texts).toEqual(["calm", "leader"]);
});

test("a result that a later and greater one has overtaken is not told after it", () => {
  const results = [
    result(2, "first", 1),
    result(3, "copied", 10_000),
    result(4, "acked", 20_000, 1),
  ];
  expect(play(run(results), 6_000).texts).toEqual(["calm", "first", "acked", "calm"]);
});

test("a result is told once it is whole, unless that takes too long", () => {
  const growsUntil = (us: number) => (nowUs: number) =>
    run([result(2, "first", 1), { ...result(3, "fold", 100_000), isGrowing: nowUs < us }])(nowUs);
  const toldAtUs = (us: number) =>
    play(growsUntil(us), 9_000).shown.find(({ text }) => text === "fold")?.atUs;
  expect(toldAtUs(300_000)).toBeGreaterThanOrEqual(300_000);
  expect(toldAtUs(Infinity)).toBeLessThan(900_000);
});

test("a result that keeps growing slows playback only once", () => {
  const growing = (nowUs: number) =>
    run([result(2 + Math.floor(nowUs / 1_000), "fold", nowUs)])(nowUs);
  const { nowUs } = play((us) => (us === 0 ? run([])(0) : growing(us)), 20_000);
  expect(nowUs).toBeGreaterThan(5_000_000 - 200_000);
});

test.each([1_500_000, 6_000_000, 70_000_000])("a wait of %d µs takes about two seconds", (us) => {
  for (const frameMs of [FRAME_MS, 100]) {
    const [, expired] = play(waitFor(us), 4_000, 1 / 4, frameMs).shown;
    expect(expired!.atMs).toBeGreaterThan(2_000);
    expect(expired!.atMs).toBeLessThan(2_700);
    expect(expired!.atUs - us).toBeLessThanOrEqual(frameMs * 250);
  }
});

test("a wait is never slower than the chosen speed, and slow motion stretches it", () => {
  expect(play(waitFor(1_500_000), 4_000, 10).shown[1]!.atMs).toBeLessThan(200);
  expect(play(waitFor(1_500_000), 30_000, 1 / 40).shown[1]!.atMs).toBeGreaterThan(20_000);
});

test("waits that lead to no result stop running fast", () => {
  const endless = run([], (nowUs) => ({ wait: until((Math.floor(nowUs / 2e6) + 1) * 2e6) }));
  expect(play(endless, 48_000).nowUs - play(endless, 8_000).nowUs).toBe(10_000_000);
});

test("an action ends the headline and the queue immediately", () => {
  const results = [result(2, "ISR", 1, 1), result(3, "leader", 1, 2)];
  const { pace, nowUs } = play(run(results), 100);
  const timeline = { lines: [{ ...ACTION, id: 9 }], isUneventful: false };
  const view = { nowUs, sentence: WAITING, events: [], timeline };
  const next = paced(interrupted(pace), view, { wallMs: 100, nowUs, speed: 1 / 4 });
  expect(next).toMatchObject({ headline: { sentence: WAITING }, tempo: null, told: [] });
});

test("the results before a jump are not told", () => {
  expect(play(run([result(2, "old", 0)]), 3_000).texts).toEqual(["calm"]);
});

test("an election without a line in the timeline slows playback too", () => {
  const sentence = { ...state("candidate"), eventId: 7 };
  const events = [{ id: 7, drama: "election" }] as unknown as PacedView["events"];
  const { pace } = play(
    run([], (nowUs) => (nowUs > 0 ? { sentence, events } : {})),
    500,
  );
  expect(pace.tempo).toMatchObject({ cause: "result", speed: 1 / 8 });
});

test("a sentence lags by at most one simulated second or its reading time, at any speed", () => {
  const speeds = fc.constantFrom(0.001, 0.01, 0.25, 1, 2, 10);
  // Each pair is the number of frames for which a sentence stays true, and the speed during those frames.
  const stretches = fc.array(fc.tuple(fc.integer({ min: 1, max: 200 }), speeds), { minLength: 1 });
  fc.assert(
    fc.property(stretches, (all) => {
      let [pace, nowUs, wallMs] = [atRest(run([])(0)), 0, 0];
      for (const [frameCount, speed] of all) {
        const sentence = state(`${nowUs}`);
        const [fromUs, fromMs] = [nowUs, wallMs];
        for (let frame = 0; frame < frameCount; frame++) {
          pace = paced(pace, { nowUs, sentence, events: [] }, { wallMs, nowUs, speed });
          const isLate = nowUs - fromUs >= 1_000_000 || wallMs - fromMs >= 1_200;
          if (isLate) expect(pace.headline.sentence).toBe(sentence);
          nowUs += FRAME_MS * 1_000 * speed;
          wallMs += FRAME_MS;
        }
      }
    }),
  );
});
