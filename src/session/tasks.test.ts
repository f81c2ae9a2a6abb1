import { expect, test, vi } from "vitest";
import { TaskQueue, WorkerPool, WORKERS_MAX } from "./tasks.ts";

const TASK = { kind: "readNodeRun", text: "" } as const;

class StubWorker extends EventTarget {
  readonly postMessage = vi.fn<() => void>();
  readonly terminate = vi.fn<() => void>();

  respond(data: string): void {
    this.dispatchEvent(new MessageEvent("message", { data }));
  }
}

function setUp() {
  const workers: StubWorker[] = [];
  const log: string[] = [];
  const pool = new WorkerPool(() => {
    workers.push(new StubWorker());
    return workers.at(-1) as unknown as Worker;
  });
  const run = (...names: string[]): TaskQueue => {
    const queue = new TaskQueue(() => log.push("failed"), pool);
    for (const name of names) queue.add(TASK, (result: string) => log.push(`${name}=${result}`));
    return queue;
  };
  const terminated = () => workers.map(({ terminate }) => terminate.mock.calls.length > 0);
  return { workers, log, run, terminated };
}

test("a finished queue passes its worker on, and can no longer cancel it", () => {
  const { workers, log, run, terminated } = setUp();
  const first = run("a", "b");
  workers[0]!.respond("1");
  workers[0]!.respond("2");
  run("c");
  first.cancel();
  workers[0]!.respond("3");
  expect(log).toEqual(["a=1", "b=2", "c=3"]);
  expect(terminated()).toEqual([false]);
});

test("a canceled or failed worker is replaced, and its late results are ignored", () => {
  const { workers, log, run, terminated } = setUp();
  run("a").cancel();
  run("b", "c");
  workers[1]!.dispatchEvent(new Event("error"));
  run("d");
  for (const [at, worker] of workers.entries()) worker.respond(String(at));
  expect(log).toEqual(["failed", "d=2"]);
  expect(terminated()).toEqual([true, true, false]);
});

test("a queue stops listening to a worker that it has passed on", () => {
  const { workers, log, run } = setUp();
  const first = run("a");
  workers[0]!.respond("1");
  run("b");
  first.add(TASK, (result: string) => log.push(`c=${result}`));
  workers[0]!.respond("2");
  expect(log).toEqual(["a=1", "b=2"]);
  run("d");
  workers[0]!.dispatchEvent(new Event("error"));
  workers[1]!.respond("3");
  expect(log).toEqual(["a=1", "b=2", "failed", "c=3"]);
});

test("busy workers are not shared, and only a few stay alive afterward", () => {
  const { workers, run, terminated } = setUp();
  for (let at = 0; at < WORKERS_MAX + 2; at++) run("a");
  for (const worker of workers) worker.respond("1");
  expect(workers).toHaveLength(WORKERS_MAX + 2);
  expect(terminated().filter((is) => !is)).toHaveLength(WORKERS_MAX);
});
