/**
 * Runs the full baselines of earlier releases. Each has a directory with `api.mjs`, `check.mjs`, and the links and run
 * files that the release stored.
 */
import { readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { replay } from "@chronik/core/sim/clients";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { describeExternalData } from "../../core/base/externalData.contract.ts";
import { root } from "../../scripts/install.mjs";
import { UserFolder } from "../package/userFolder.ts";
import { openStoredRun } from "./storedRuns.ts";

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });

describeExternalData("the baselines of earlier releases", "CHRONIK_BASELINES", (directory) => {
  const user = new UserFolder();
  const installed = join(user.path, "installed");
  const node = (...args: readonly string[]): void => void user.run(process.execPath, args, root);

  beforeAll(() => node("verify/compat/installPackages.mjs", installed));
  afterAll(() => user.remove());

  describe.each(readdirSync(directory))("%s", (release) => {
    const baseline = resolve(directory, release);

    test("programs written for it keep working", () =>
      node("verify/compat/apiBaseline.mjs", join(baseline, "api.mjs"), installed));

    // Traces may differ after a fix to a broker or a client.
    test("its stored data opens", () => node(join(baseline, "check.mjs"), installed, "--readable"));

    // The packages lack the page's reader, so check.mjs cannot try it on an installed directory.
    const runs = ["stored/links", "stored/runs"].flatMap((folder) =>
      readdirSync(join(baseline, folder)).map((name) => `${folder}/${name}`),
    );
    test.each(runs)("%s opens and replays", async (file) => {
      const { run, viewAtUs } = await openStoredRun(join(baseline, file));
      expect(() => replay(run, viewAtUs ?? 10_000_000)).not.toThrow();
    });
  });
});
