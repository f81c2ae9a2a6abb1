import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { threeBrokers } from "@chronik/core/sim";
import type { Action, Run } from "@chronik/core/sim";
import { formatRun } from "@chronik/core/sim/actions";
import { BaseWorld } from "../../core/world/baseWorld.ts";
import { playDisabledReason } from "../../ui/controls/time/playButton.ts";
import { openPage } from "../session/sessionPage.ts";
import { formatLink } from "../share/link.ts";
import { HERE } from "../share/origin.ts";
import { app, copied, frames, nowUs, openTabForEachTest, start } from "../testing/runningApp.ts";

const PRODUCER: Action = {
  atUs: 4_000_000,
  kind: "startProducer",
  client: 2,
  topic: "orders",
  acks: -1,
  idempotent: true,
  keyCount: 10,
  recordsPerSecond: 20,
  valueBytes: 5_000,
};
const RUN: Run = { ...threeBrokers(7), actions: [...threeBrokers(7).actions, PRODUCER] };
const HOUR_US = 3_600_000_000;

openTabForEachTest();

// Every byte counts 200 times, so that a run of a few seconds fills the budget.
beforeEach(() => {
  const measure = Reflect.get(BaseWorld.prototype, "measureBytes");
  vi.spyOn(BaseWorld.prototype, "measureBytes").mockImplementation(function (this: BaseWorld) {
    return 200 * measure.call(this);
  });
});

afterEach(() => void vi.restoreAllMocks());

const state = () => app.store.pending();

async function openLink(viewAtUs: number): Promise<void> {
  const link = await formatLink({ run: RUN, viewAtUs, origin: HERE, scenario: "", caption: "" });
  await start(link.ok ? link.value : link.problem.title);
  frames(3);
}

test("a run stops at the same time whether it is played, skipped or opened", () => {
  const { frame } = openPage(RUN, HOUR_US);
  expect(frame).toMatchObject({ isFull: true, halted: true, inPast: false, endUs: frame.nowUs });
  const end = { nowUs: frame.nowUs, traceHash: frame.traceHash, isFull: true };
  const page = openPage(RUN, 4_000_000);
  while (!page.frame.halted) page.ask({ kind: "advance", toUs: page.frame.nowUs + 777_777 });
  expect(page.frame).toMatchObject(end);
  page.ask({ kind: "act", action: { kind: "kill", node: 1 } });
  expect(page.frame.notice).toMatchObject({ message: expect.stringContaining("memory limit") });
  page.ask({ kind: "seek", toUs: 4_500_000 });
  expect(page.frame).toMatchObject({ nowUs: 4_500_000, halted: false });
  page.ask({ kind: "runFor", spanUs: HOUR_US });
  expect(page.frame).toMatchObject(end);
});

test("a run continues if its producer stops before the limit", () => {
  const page = openPage(RUN, HOUR_US);
  const { endUs } = page.frame;
  page.ask({ kind: "seek", toUs: 4_500_000 });
  page.ask({ kind: "act", action: { kind: "stopClient", client: 2, crash: false } });
  page.ask({ kind: "runFor", spanUs: endUs });
  expect(page.frame).toMatchObject({ nowUs: 4_500_000 + endUs, halted: false });
});

test("the page says why a run has stopped, and its link opens at that time", async () => {
  await openLink(HOUR_US);
  const endUs = nowUs();
  expect(state().problem?.title).toContain("memory limit of 400 MB");
  expect(playDisabledReason(state())).toContain("memory limit");
  app.dispatch({ kind: "dismissProblem" });
  app.dispatch({ kind: "play" });
  frames(20);
  expect([state().playback.mode, nowUs()]).toEqual(["paused", endUs]);
  expect(state().toast?.detail).toContain("memory limit");
  app.dispatch({ kind: "share", what: "link" });
  await expect.poll(() => copied.length).toBe(1);
  const { search, hash } = new URL(copied[0]!);
  await start(search + hash);
  frames(3);
  expect(nowUs()).toBe(endUs);
});

/** Serves the stream of a live cluster that is at 4 s. */
function liveCluster() {
  let signal!: AbortSignal;
  let stream!: ReadableStreamDefaultController<Uint8Array>;
  const body = new ReadableStream<Uint8Array>({ start: (one) => void (stream = one) });
  vi.stubGlobal("fetch", (_: string, request: RequestInit) => {
    signal = request.signal!;
    return Promise.resolve(new Response(body));
  });
  const write = (text: string) => stream.enqueue(new TextEncoder().encode(text));
  write(`${formatRun(RUN, { viewAtUs: 0 })}{"nowUs":4000000}\n`);
  return { write, isAttached: () => !signal.aborted };
}

test("the page leaves a live cluster whose run has filled the budget", async () => {
  const cluster = liveCluster();
  await start("?live=token");
  cluster.write(`{"nowUs":${HOUR_US}}\n`);
  await expect.poll(() => (frames(3), cluster.isAttached()), { timeout: 20_000 }).toBe(false);
  expect(state().problem?.detail).toContain("The cluster keeps running");
  expect(state().playback).toMatchObject({ mode: "paused", endUs: nowUs() });
});

test("a page that does not play leaves a live cluster once the actions alone fill the budget", async () => {
  const cluster = liveCluster();
  await start("?live=token");
  app.dispatch({ kind: "pause" });
  const send = JSON.stringify({ atUs: 5e6, kind: "send", socket: 1, frame: "A".repeat(1e6) });
  for (let count = 0; count < 201; count++) cluster.write(`${send}\n{"nowUs":5000000}\n`);
  await expect.poll(cluster.isAttached, { timeout: 20_000 }).toBe(false);
});
