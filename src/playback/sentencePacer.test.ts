import type { SentenceView } from "@chronik/core/view";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { SentencePacer } from "./sentencePacer.ts";

const FRAME_MS = 16;

/** A sentence that was true at this time. */
const sentenceAt = (us: number): SentenceView =>
  ({ what: [{ text: `${us}`, ref: null }], why: [] }) as unknown as SentenceView;

test("a sentence lags by at most one simulated second plus its reading time, at any speed", () => {
  const speeds = fc.constantFrom(0.001, 0.01, 0.25, 1, 2, 10);
  // Each pair is the number of frames for which a sentence stays true, and the playback speed during those
  // frames.
  const stretches = fc.array(fc.tuple(fc.integer({ min: 1, max: 200 }), speeds), { minLength: 1 });
  fc.assert(
    fc.property(stretches, (all) => {
      const pacer = new SentencePacer();
      let [nowUs, wallMs] = [0, 0];
      for (const [frameCount, speed] of all) {
        const newest = sentenceAt(nowUs);
        const [fromUs, fromMs] = [nowUs, wallMs];
        for (let frame = 0; frame < frameCount; frame++) {
          const shown = pacer.next(newest, nowUs, wallMs);
          const isLate = nowUs - fromUs >= 1_000_000 || wallMs - fromMs >= 1_200;
          if (isLate) expect(shown).toBe(newest);
          nowUs += FRAME_MS * 1_000 * speed;
          wallMs += FRAME_MS;
        }
      }
    }),
  );
});

test("the next sentence appears immediately after a jump or an action", () => {
  const pacer = new SentencePacer();
  const [first, second] = [sentenceAt(0), sentenceAt(1)];
  expect(pacer.next(first, 0, 0)).toBe(first);
  expect(pacer.next(second, 1, 1)).toBe(first);
  pacer.interrupt();
  expect(pacer.next(second, 2, 2)).toBe(second);
});
