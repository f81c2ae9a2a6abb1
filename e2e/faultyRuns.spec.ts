import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "./cluster.ts";
import { bundled } from "../scripts/build/testBundle.ts";

/** `npm run bench -- replays` checks a hundred of these runs in Node.js. */
for (const seed of [1, 2, 3]) {
  test(`run ${seed} with real clients and faults has the same trace in Chromium`, async ({
    cluster,
    page,
  }, testInfo) => {
    const file = testInfo.outputPath("run.jsonl");
    const program = [await bundled("testing/troubledRun"), `${seed}`, file];
    const saved = JSON.parse(execFileSync(process.execPath, program, { encoding: "utf8" }));
    // The page opens at the time given in the caption.
    const [head = "", ...actions] = readFileSync(file, "utf8").split("\n");
    const caption = `At ${saved.atUs / 1_000_000} s: the run was saved`;
    writeFileSync(file, [JSON.stringify({ ...JSON.parse(head), caption }), ...actions].join("\n"));
    await cluster.open("?seed=1&paused=1");
    await cluster.openFile(file);
    await expect(page.getByRole("region", { name: "What happened" })).toContainText(caption);
    await page.getByRole("button", { name: "Open the Lab" }).click();
    await expect.poll(() => cluster.hash()).toBe(saved.traceHash);
  });
}
