import { expect, test } from "vitest";
import { plainText, say } from "../richText.ts";
import { sentenceView } from "./sentence.ts";
import { leader, node, request, scene } from "../../testing/scene.ts";
import { nodeId } from "../../../base/ids.ts";
import { EventContext } from "../../cluster/eventContext.ts";
import type { EventView } from "../../model/event.ts";
import { Step } from "./step.ts";

const calm = scene([node(1), leader, node(3)]);
const STATE = { what: say`A state.`, why: say`It lasts.`, subject: "leader" };

function said(of: typeof calm, events: readonly EventView[]): string {
  const step = new Step();
  for (const view of events)
    step.observe(
      { ...view, node: nodeId(view.id), event: { kind: "diskSpaceReturned" } },
      view,
      new EventContext(3),
    );
  const { eventId, what } = sentenceView(of, step, () => STATE);
  return `${eventId} ${plainText(what)}`;
}

const event = (id: number, atUs: number, importance: 1 | 2): EventView => ({
  id,
  atUs,
  what: say`Event ${id}.`,
  why: say`Because.`,
  tone: "plain",
  drama: null,
  importance,
});

test("shows the latest important event for a limited time", () => {
  const events = [event(1, 6_000_000, 2), event(2, 7_000_000, 2), event(3, 7_900_000, 1)];
  expect(said(calm, events)).toBe("2 Event 2.");
  expect(said({ ...calm, nowUs: 9_500_000 }, events)).toBe("2 Event 2.");
  expect(said({ ...calm, nowUs: 9_500_001 }, events)).toBe("0 A state.");
  expect(said(calm, [event(3, 7_900_000, 1)])).toBe("0 A state.");
});

test("a pending produce request takes precedence over older events", () => {
  const waiting = { ...calm, requests: [request] };
  expect(said(waiting, [event(1, request.sentAtUs, 2)])).toBe("0 A state.");
  expect(said(waiting, [event(1, request.sentAtUs + 1, 2)])).toBe("1 Event 1.");
  const answered = { ...calm, requests: [{ ...request, state: "ok" as const }] };
  expect(said(answered, [event(1, request.sentAtUs, 2)])).toBe("1 Event 1.");
});

test("a data loss event is not displaced by newer events", () => {
  const loss = { ...event(1, 7_000_000, 2), drama: "loss" } as const;
  const events = [loss, event(2, 7_900_000, 2)];
  expect(said({ ...calm, requests: [request] }, events)).toBe("1 Event 1.");
  expect(said({ ...calm, nowUs: 9_500_001 }, [...events, event(3, 9_500_001, 2)])).toBe(
    "1 Event 1.",
  );
});
