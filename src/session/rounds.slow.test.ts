import { expect, test } from "vitest";
import type { ActionBody } from "@chronik/core/sim";
import { scriptedRun } from "@chronik/core/sim/actions";
import { byHand } from "@chronik/core/sim/paperScripts";
import { flightProgress, INBOX_FRACTION } from "../../ui/scenes/marks/flightProgress.ts";
import { SLIDES } from "../lessons/lectures/slides.ts";
import { applyPatch } from "./patch.ts";
import { SessionPage } from "./sessionPage.ts";

const raftGroup = "orders-0";

function opened(...steps: string[]): SessionPage {
  const { run, endsAtUs } = scriptedRun(byHand(3, ...steps));
  const page = new SessionPage();
  page.ask({ kind: "open", run, viewAtUs: endsAtUs, followed: raftGroup });
  return page;
}

function roundsOf({ frame, world }: SessionPage) {
  let view = world;
  return (frame.rounds ?? []).map(({ patch, ...round }) => {
    view = applyPatch(view, patch);
    const trips = view.flights
      .filter(({ heldAtUs }) => heldAtUs === null)
      .map((flight) => ({
        flight,
        from: flightProgress(flight, view.nowUs, Infinity)!.fraction,
        to: +(flightProgress(flight, round.endUs, Infinity)?.fraction ?? 1).toFixed(3),
      }));
    return { ...round, view, trips };
  });
}

const PLACES: Record<number, string> = {
  0: "sender",
  0.5: "middle",
  [INBOX_FRACTION]: "inbox",
  1: "receiver",
};

/** Each round as the nodes' terms and roles, followed by its messages. */
function step(page: SessionPage, action: ActionBody): string[][] {
  page.ask({ kind: "act", action, settles: true });
  return roundsOf(page).map(({ view, trips }) => [
    Object.values(view.nodes)
      .map(({ role, term }) => role[0]! + term)
      .join(" "),
    ...trips
      .map(({ flight, from, to }) =>
        flight.lostAtUs === null
          ? `${flight.from}>${flight.to} ${PLACES[from]} to ${PLACES[to]}`
          : `${flight.from}>${flight.to} lost at ${PLACES[to]}`,
      )
      .sort(),
  ]);
}

test("draws a message after its sender has changed, and before its receiver does", () => {
  const page = opened();
  expect(step(page, { kind: "timeOut", node: 1, raftGroup })).toEqual([
    ["c1 f0 f0", "n1>n2 sender to inbox", "n1>n3 sender to inbox"],
  ]);
  expect(step(page, { kind: "deliverInbox", raftGroup, node: 2 })).toEqual([
    ["c1 f0 f0", "n1>n2 inbox to receiver"],
    ["c1 f1 f0", "n2>n1 sender to inbox"],
  ]);
});

test("stops a message where it is lost, and then crosses it out", () => {
  const page = opened("cut n3");
  expect(step(page, { kind: "timeOut", node: 1, raftGroup })).toEqual([
    ["c1 f0 f0", "n1>n2 sender to inbox", "n1>n3 sender to middle"],
    ["c1 f0 f0", "n1>n3 lost at middle"],
  ]);
  expect(step(page, { kind: "dropInbox", raftGroup })).toEqual([
    ["c1 f0 f0", "n1>n2 lost at inbox"],
  ]);
});

test("divides a delivery until quiet into rounds, so that no response travels with its request", () => {
  const page = opened("kill n3", `timeOut n1 raftGroup=${raftGroup}`);
  expect(step(page, { kind: "deliverInbox", raftGroup, untilQuiet: true }).slice(0, 3)).toEqual([
    ["c1 f0 f0", "n1>n2 inbox to receiver", "n1>n3 inbox to receiver"],
    ["c1 f1 f0", "n1>n3 lost at receiver", "n2>n1 sender to receiver"],
    ["l1 f1 f0", "n1>n2 sender to receiver", "n1>n3 sender to receiver"],
  ]);
});

const pointOf = (at: number) => {
  const { run, atUs, script } = SLIDES[at]!;
  const movesFromUs = SLIDES[at]!.at === "result" ? SLIDES[at - 1]!.atUs : undefined;
  return { run, atUs, script, ...(movesFromUs !== undefined && { movesFromUs }) };
};

function openedAt(at: number): SessionPage {
  const { run, atUs, script } = SLIDES[at]!;
  const page = new SessionPage();
  page.ask({ kind: "open", run, viewAtUs: atUs, script, followed: raftGroup });
  return page;
}

test("draws the deliveries of every step of the lectures, and each message only moves on", () => {
  const page = openedAt(0);
  for (const [at, slide] of SLIDES.entries()) {
    if (slide.at !== "result") continue;
    const name = `${slide.chapter.name} ${slide.name}`;
    page.ask({ kind: "reach", ...pointOf(at) });
    const trips = roundsOf(page).flatMap((round) => round.trips);
    if (slide.step.act.script.includes("deliver")) expect.soft(trips, name).not.toEqual([]);
    const [first] = roundsOf(page);
    if (first?.trips.length === 0 && !first.hasTimers)
      expect
        .soft(first.view.nowUs, `${name} starts idle`)
        .toBeGreaterThan(SLIDES[at - 1]!.atUs + 1);
    const covered = new Map<number, number>();
    for (const { flight, from, to } of trips) {
      expect.soft(from, name).toBe(covered.get(flight.id) ?? from);
      covered.set(flight.id, to);
    }
  }
});

test("shows a prepared slide without simulating, and it equals the slide's link", () => {
  const at = SLIDES.findIndex(({ chapter }) => chapter.name === "safety");
  const page = openedAt(at);
  page.ask({ kind: "prepare", slides: [at + 1, at - 1].map(pointOf) });
  // The table requests these details once it is on screen.
  const lookAt = { kind: "lookAt", what: { partition: raftGroup } } as const;
  page.ask(lookAt);
  for (const to of [at + 1, at - 1]) {
    const count = page.messages.length;
    page.send({ kind: "reach", ...pointOf(to) });
    page.slice();
    expect(page.messages.slice(count)).toMatchObject([{ kind: "frame", exact: true }]);
    const linked = openedAt(to);
    linked.ask(lookAt);
    expect(page.frame.traceHash).toBe(linked.frame.traceHash);
    // A finished write has the term of the first view that listed it.
    expect({ ...page.world, writes: [] }).toEqual({ ...linked.world, writes: [] });
  }
});
