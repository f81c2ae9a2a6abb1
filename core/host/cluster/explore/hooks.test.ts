import { hasSubscribers } from "node:diagnostics_channel";
import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { exploreFaults, startCluster } from "../../cluster.ts";
import { withHooks } from "./hooks.ts";
import { runTest } from "./testRun.ts";
import type { TestRun } from "./testRun.ts";

const run = (body: () => unknown): Promise<TestRun> =>
  runTest(body, { faults: [], hangMs: Infinity, isQuiet: true, signal: undefined });

const globals = (): unknown[] => [
  { ...console },
  Object.getOwnPropertyDescriptor(process, "emit"),
  hasSubscribers("net.client.socket"),
];

/** Starts a timer, and returns a function that reports whether it still fires. */
function startTicking(): { isTicking: () => Promise<boolean>; timer: NodeJS.Timeout } {
  let ticks = 0;
  const timer = setInterval(() => ticks++, 1);
  const isTicking = async (): Promise<boolean> => {
    const before = ticks;
    // Timers fire in the order of their deadlines, however slow the machine is.
    await sleep(5);
    clearInterval(timer);
    return ticks > before;
  };
  return { isTicking, timer };
}

test("a search that fails restores the console, process.emit and the socket channel", async () => {
  const before = globals();
  let during = before;
  const search = exploreFaults(() => (during = globals()));
  await expect(search).rejects.toThrow("did not call startCluster()");
  for (const [at, value] of during.entries()) expect(value).not.toEqual(before[at]);
  expect(globals()).toEqual(before);
});

test("the hooks stay until the last of several searches ends", async () => {
  const before = globals();
  let resume = (): void => {};
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  const slow = withHooks(async () => {
    await withHooks(() => run(() => {}));
    return run(async () => {
      await resumed;
      console.log("Still captured.");
      void Promise.reject(new Error("Still caught."));
    });
  });
  await withHooks(() => run(() => sleep(5)));
  resume();
  expect(await slow).toMatchObject({
    output: ["Still captured."],
    failure: { error: { message: "Uncaught error or rejection: Still caught." } },
  });
  expect(globals()).toEqual(before);
});

test("a wrapper that other code adds during a search survives it", async () => {
  const { info } = console;
  onTestFinished(() => void (console.info = info));
  const printed: unknown[] = [];
  const original = (text: unknown): void => void printed.push(text);
  console.info = original;
  let inner = original;
  const outer = (text: unknown): void => inner(`outer ${String(text)}`);
  await withHooks(() => run(() => ([inner, console.info] = [console.info, outer])));
  console.info("text");
  expect(printed).toEqual(["outer text"]);

  // The other code restores the wrapper that it found, which the next search removes.
  console.info = inner;
  await withHooks(() => run(() => {}));
  expect(console.info).toBe(original);
});

test("the timers of a failed run stop with the search, except unreferenced ones", async () => {
  const started: ReturnType<typeof startTicking>[] = [];
  await withHooks(() =>
    run(() => {
      started.push(startTicking(), startTicking());
      started[1]!.timer.unref();
      setTimeout(() => started.push(startTicking()), 0);
      throw new Error("The run fails.");
    }).then(() => sleep(5)),
  );
  expect(await Promise.all(started.map(({ isTicking }) => isTicking()))).toEqual([
    false,
    true,
    false,
  ]);
});

test.each([
  ["keep firing if it has disconnected", true],
  ["stop if it has left a client connected", false],
])("the timers of a run that passed %s", async (_, disconnects) => {
  let ticking: ReturnType<typeof startTicking> | undefined;
  const { failure } = await withHooks(() =>
    run(async () => {
      const { brokers } = await startCluster({ brokers: 1 });
      const socket = connect(Number(brokers[0]!.split(":")[1]), "127.0.0.1");
      await once(socket.on("error", () => {}).resume(), "connect");
      ticking = startTicking();
      if (disconnects) socket.end();
    }),
  );
  expect(failure).toBeNull();
  expect(await ticking!.isTicking()).toBe(disconnects);
});
