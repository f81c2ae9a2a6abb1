import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { beforeEach, expect, test, vi } from "vitest";
import { buildOnce, shareBuilds } from "./buildOnce.mjs";

beforeEach(() => {
  vi.stubEnv("CHRONIK_TEST_BUILDS", mkdtempSync(join(shareBuilds(), "test-")));
  return () => void vi.unstubAllEnvs();
});

test("concurrent and later callers get the finished result of one build", async () => {
  const build = vi.fn<(folder: string) => Promise<void>>(async (folder) => {
    await setImmediate();
    writeFileSync(join(folder, "result"), "");
  });
  const listed = async (): Promise<string[]> => readdirSync(await buildOnce("sample", build));
  const results = [...(await Promise.all([listed(), listed()])), await listed()];
  expect(results).toEqual([["result"], ["result"], ["result"]]);
  expect(build).toHaveBeenCalledOnce();
});

test("every caller gets the error of a failed build", async () => {
  const message = "Could not build the broken sample: Error: no space";
  const failed = buildOnce("broken sample", () => Promise.reject(new Error("no space")));
  await expect(failed).rejects.toThrow(message);
  await expect(buildOnce("broken sample", () => {})).rejects.toThrow(message);
});

test("a caller does not wait for a build whose process has exited", async () => {
  const program = `import { buildOnce } from "./buildOnce.mjs";
  await buildOnce("abandoned sample", () => process.exit(1));`;
  const args = ["--input-type=module", "--eval", program];
  spawnSync(process.execPath, args, { cwd: import.meta.dirname });
  await expect(buildOnce("abandoned sample", () => {})).rejects.toThrow("its process exited");
});
