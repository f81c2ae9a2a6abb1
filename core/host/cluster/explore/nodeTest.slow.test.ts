import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { bundled } from "../../../../scripts/build/testBundle.ts";

const CLUSTER = await bundled("cluster");
const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));

/** Runs a node:test program until its process exits, and returns its output. */
function runProgram(program: string): { readonly status: number | null; readonly output: string } {
  const folder = mkdtempSync(join(tmpdir(), "chronik-explore-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"), "junction");
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  writeFileSync(join(folder, "service.test.ts"), program);
  const paths = { "@chronik/core/cluster": [CLUSTER] };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ compilerOptions: { paths } }));
  const options = ["--import", "tsx", "--test-reporter=tap", "service.test.ts"];
  const { status, stdout, stderr } = spawnSync(process.execPath, options, {
    cwd: folder,
    encoding: "utf8",
    timeout: 110_000,
  });
  return { status, output: stdout + stderr };
}

test("the example in docs/test-cluster.md fails as shown", () => {
  const text = readFileSync(join(ROOT, "docs/test-cluster.md"), "utf8").split("## Search")[1]!;
  const { status, output } = runProgram(/^```ts\n([^]*?)^```/m.exec(text)![1]!);
  expect(status, output).toBe(1);
  expect(output).toMatch(/^ok 1 .*\n[^]*^not ok 2 /m);
  expect(output).toContain(/^The test fails if .*/m.exec(text)![0]);
  expect(output).toContain(/await cluster\.injectFault.*/.exec(text)![0]);
});

test("a test that hangs is a finding, and its leaked consumers neither log nor keep the process alive", () => {
  const { status, output } = runProgram(`
    import { test } from "node:test";
    import { setTimeout as sleep } from "node:timers/promises";
    import { exploreFaults, startCluster } from "@chronik/core/cluster";
    import { Kafka } from "kafkajs";

    async function hangsAfterDuplicate() {
      const cluster = await startCluster({ brokers: 1, topics: { orders: {} } });
      const kafka = new Kafka({ brokers: cluster.brokers, retry: { initialRetryTime: 10, retries: 1 } });
      const consumer = kafka.consumer({ groupId: "audit", maxWaitTimeInMs: 50 });
      await consumer.subscribe({ topic: "orders" });
      await consumer.run({ eachMessage: async () => {} });
      const producer = kafka.producer();
      await producer.connect();
      await producer.send({ topic: "orders", messages: [{ value: "order" }] });
      while ((await cluster.records("orders").catch(() => [])).length !== 1) await sleep(50);
      await Promise.all([consumer.disconnect(), producer.disconnect()]);
      await cluster.stop();
    }

    test("plain", hangsAfterDuplicate);
    test("explored", async () => {
      const filter = ({ api, effect }) => api === "Produce" && effect === "dropResponse";
      const options = { filter, hangMs: 5_000, throwOnFinding: false };
      console.log((await exploreFaults(hangsAfterDuplicate, options)).message);
      await sleep(500);
    });
  `);
  expect(status, output).toBe(0);
  expect(output).toContain("The test was still running 5000 ms after the last fault.");
  expect(output).not.toContain('"level":"ERROR"');
});

test("a search removes its async hooks", () => {
  const { status, output } = runProgram(`
    import { executionAsyncId } from "node:async_hooks";
    import { exploreFaults } from "@chronik/core/cluster";

    // Promises have async ids only while a hook is enabled.
    const isHooked = async () => (await null, executionAsyncId() !== 0);
    const states = [await isHooked()];
    await exploreFaults(async () => states.push(await isHooked())).catch(() => {});
    await new Promise((resolve) => setImmediate(resolve));
    console.log([...states, await isHooked()].join());
  `);
  expect(status, output).toBe(0);
  expect(output).toContain("false,true,false");
});

test("an endless loop of promises ends its run instead of blocking the process", () => {
  const { status, output } = runProgram(`
    import { exploreFaults } from "@chronik/core/cluster";

    const fetchNothing = async () => [];
    await exploreFaults(async () => {
      for (;;) await fetchNothing();
    }).catch((error) => console.log(error.message));
  `);
  expect(status, output).toBe(0);
  expect(output).toContain("An endless loop of promises blocked the event loop for 3000 ms.");
});
