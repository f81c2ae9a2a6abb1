import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import { testPort } from "./testing/testPorts.ts";

test("starts from the sources, as npm run cluster does", async () => {
  const port = testPort("sources");
  const program = ["--import", "tsx", join(import.meta.dirname, "chronik.ts")];
  const dev = spawn(process.execPath, [...program, "dev", "--brokers", "1", "--port", `${port}`]);
  onTestFinished(() => void dev.kill("SIGKILL"));
  const exited = once(dev, "exit");
  const lines: string[] = [];
  for await (const line of createInterface({ input: dev.stdout })) {
    lines.push(line);
    if (line === "Press Ctrl+C to stop.") dev.kill("SIGINT");
  }
  expect(lines[0]).toBe(`Kafka runs at 127.0.0.1:${port}`);
  expect(await exited).toEqual([0, null]);
});
