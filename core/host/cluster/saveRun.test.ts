import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { createWorld } from "../../world/world.ts";
import { threeBrokers } from "../../sim/index.ts";
import { FILE_ACTIONS_MAX, FILE_BYTES_MAX } from "../../base/runFileLimits.ts";
import { saveRun } from "./saveRun.ts";
import type { SaveOptions } from "./saveRun.ts";

const folder = mkdtempSync(join(tmpdir(), "chronik-save-"));
afterAll(() => rmSync(folder, { recursive: true }));

const world = createWorld(threeBrokers(7));
world.runUntil(4_000_100);
world.act({ kind: "kill", node: 1 });
world.runUntil(5_000_000);
world.act({ kind: "diskFault", node: 2, fault: "slow", on: true });
world.runUntil(6_000_000);

async function captionWith(options: SaveOptions): Promise<unknown> {
  const file = join(folder, "run.jsonl");
  await saveRun(world, file, options);
  const [head = ""] = readFileSync(file, "utf8").split("\n");
  return (JSON.parse(head) as { caption?: string }).caption;
}

test('the "at" option prefixes the caption with the time of the given action', async () => {
  expect(await captionWith({})).toBe(undefined);
  expect(await captionWith({ caption: "lost", at: "kill" })).toBe("At 4.001 s: lost");
  expect(await captionWith({ at: "slowDisk" })).toBe("At 5.000 s: slowDisk");
});

test('the "at" option rejects an action that is not in the run', async () => {
  const saving = captionWith({ at: "cut" });
  await expect(saving).rejects.toThrow('This run has no "cut" action.');
});

const POWER_ON = { atUs: 1, kind: "powerOn" } as const;

test.each([
  ["actions", Array.from({ length: FILE_ACTIONS_MAX + 1 }, () => POWER_ON), "100,001 actions"],
  [
    "bytes",
    [{ atUs: 1, kind: "send", socket: 1, frame: "A".repeat(FILE_BYTES_MAX) } as const],
    "65 MiB",
  ],
])("saving a run with too many %s for the page warns", async (_, actions, size) => {
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const file = join(folder, "large.jsonl");
  await saveRun(world, file);
  expect(warn).not.toHaveBeenCalled();
  const large = { run: { ...world.run, actions }, nowUs: 1, traceHash: () => "" };
  await saveRun(large, file);
  expect(warn.mock.lastCall?.[0]).toContain(`The page cannot open ${file}: it has ${size}`);
});

test.skipIf(process.platform === "win32")("only its owner can read a new run file", async () => {
  const file = join(folder, "private.jsonl");
  await saveRun(world, file);
  expect(statSync(file).mode & 0o777).toBe(0o600);
});
