import { MessageChannel } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import { RemoteCalls } from "./remoteCalls.ts";

/** Returns `local` as the other end of a channel sees it. */
function connect<Api>(local: Api): { readonly remote: Api; readonly calls: RemoteCalls } {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  const [server, calls] = [new RemoteCalls(port1), new RemoteCalls(port2)];
  port1.on("message", (message) => server.receive(message));
  port2.on("message", (message) => calls.receive(message));
  return { remote: calls.decode(structuredClone(server.encode(local))) as Api, calls };
}

test("passes Buffers, dates and missing values in both directions", async () => {
  const { remote } = connect({ echo: async (value: unknown) => value });
  const value = [{ key: null, value: Buffer.from("xpaid").subarray(1), at: new Date(5) }, Infinity];
  expect(await remote.echo(value)).toStrictEqual(value);
});

test("turns functions in arguments and results into async functions", async () => {
  const { remote, calls } = connect({
    count: async ({ match }: { match: (value: number) => boolean | Promise<boolean> }) => {
      const matches = await Promise.all([1, 2, 3].map(async (value) => match(value)));
      return { hits: async () => matches.filter(Boolean).length };
    },
  });
  const handle = await remote.count({ match: (value) => value > 1 });
  expect(await handle.hits()).toBe(2);
  expect(calls.isIdle).toBe(true);
});

test("keeps an error's type and properties, and reports a value that cannot be cloned", async () => {
  const { remote } = connect({
    fail: () => Promise.reject(Object.assign(new RangeError("No port."), { code: "EADDRINUSE" })),
    leak: async () => Symbol("local"),
  });
  await expect(remote.fail()).rejects.toMatchObject({ name: "RangeError", code: "EADDRINUSE" });
  await expect(remote.leak()).rejects.toThrow("could not be cloned");
});

test("rejects pending and later calls once the other thread has failed", async () => {
  const { remote, calls } = connect({ hang: () => new Promise(() => {}) });
  const pending = remote.hang();
  calls.fail(new Error("Exited."));
  await expect(pending).rejects.toThrow("Exited.");
  await expect(remote.hang()).rejects.toThrow("Exited.");
});
