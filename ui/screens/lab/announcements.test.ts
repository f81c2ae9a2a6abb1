import type { SentenceView } from "@chronik/core/view";
import { expect, test } from "vitest";
import type { PageState } from "../../page.ts";
import { Announcements } from "./announcements.ts";

const headline = (eventId: number, what: string, why = "Reason."): SentenceView => ({
  eventId,
  what: [{ text: what, ref: null }],
  why: [{ text: why, ref: null }],
});

const MOVED = headline(5, "orders-0 has moved.");
const WAITING = headline(0, "The client is waiting.");

/** The page at a time after action 1, whose results are an ISR's change and a move at 1 s. */
function page(seconds: number, sentence: SentenceView, actionId = 1): PageState {
  const results = [
    { id: 4, atUs: 1e6, what: [{ text: "n4 joined the ISR." }] },
    { id: 5, atUs: 1e6, what: MOVED.what },
  ];
  const lines = [{ id: actionId }, ...(actionId === 1 ? results : [])];
  const world = { nowUs: seconds * 1e6, sentence, raft: {}, timeline: { lines } };
  return { sentence, world, playback: { mode: "live" } } as unknown as PageState;
}

/** The texts that the live region takes, in order. */
function heard(...pages: readonly PageState[]): readonly string[] {
  const announcements = new Announcements();
  const texts = pages.map((one) => announcements.next(one));
  return texts.filter((text, at) => text !== texts[at - 1]);
}

test("reads a result that is only in the timeline, once it has settled", () => {
  expect(heard(page(1.1, MOVED), page(1.2, MOVED), page(2, MOVED), page(3, MOVED))).toEqual([
    "orders-0 has moved. Reason.",
    "n4 joined the ISR.",
  ]);
});

test("does not read a result again when the headline returns to it, or restates it", () => {
  const restated = headline(0, "orders-0 has moved.", "Another reason.");
  expect(heard(page(2, MOVED), page(3, WAITING), page(4, MOVED), page(5, restated))).toEqual([
    "orders-0 has moved. Reason. n4 joined the ISR.",
    "The client is waiting. Reason.",
  ]);
});

test("reads a headline again after another action or a rewind", () => {
  const before = [page(2, WAITING), page(3, MOVED)];
  const again = "The client is waiting. Reason.";
  expect(heard(...before, page(4, WAITING, 9)).at(-1)).toBe(again);
  expect(heard(...before, page(1, WAITING)).at(-1)).toBe(again);
});

test("reads a result that grows when it starts and when it has settled, not at every count", () => {
  const grown = (id: number, seconds: number, nowSeconds = seconds): PageState => {
    const sentence = headline(id, `n2 joined ${id} ISRs.`);
    const lines = [{ id: 1 }, { id, atUs: seconds * 1e6, key: "joined", what: sentence.what }];
    const world = { nowUs: nowSeconds * 1e6, sentence, raft: {}, timeline: { lines } };
    return { sentence, world, playback: { mode: "live" } } as unknown as PageState;
  };
  expect(heard(grown(2, 1), grown(14, 1.2), grown(36, 1.4), grown(36, 1.4, 2))).toEqual([
    "n2 joined 2 ISRs. Reason.",
    "n2 joined 36 ISRs.",
  ]);
});
