import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "vite";
import { afterAll, beforeAll, expect, it } from "vitest";
import { scriptedRun } from "../../core/sim/actions/index.ts";
import { operator } from "../../core/sim/chaos/operator/profile.ts";
import { playSeed } from "../../core/sim/chaos/randomRuns.ts";
import { replay } from "../../core/sim/createWorld.ts";
import { SCENARIOS } from "../../core/sim/scenarios.ts";
import type { Run, World } from "../../core/sim/index.ts";
import { playStory } from "../../core/sim/stories.ts";
import { firstVisit } from "../../src/lessons/firstVisit.ts";
import { chunksNeededBy } from "../../src/session/neededChunks.ts";
import type { Command } from "../../src/session/protocol.ts";
import type * as deferredModule from "../../src/session/deferred.ts";
import type * as sessionModule from "../../src/session/session.ts";
import type * as simulationModule from "../../src/session/simulation.ts";
import { defaultOpening } from "../../src/share/opening.ts";
import { deferredModules } from "./deferredModules.ts";

type Bundle = typeof simulationModule & typeof sessionModule & typeof deferredModule;

const ROOT = join(import.meta.dirname, "../..");
const folder = mkdtempSync(join(tmpdir(), "chronik-deferred-"));
let bundle: Bundle;

beforeAll(async () => {
  const entry = join(folder, "entry.js");
  const exports = ["simulation", "session", "deferred"].map(
    (name) => `export * from ${JSON.stringify(join(ROOT, `src/session/${name}.ts`))};`,
  );
  writeFileSync(entry, exports.join("\n"));
  await build({
    configFile: false,
    logLevel: "error",
    root: ROOT,
    publicDir: false,
    plugins: [deferredModules(ROOT)],
    resolve: { alias: { "@chronik/core": join(ROOT, "core") } },
    build: {
      outDir: join(folder, "out"),
      minify: false,
      lib: { entry, formats: ["es"], fileName: () => "worker.mjs" },
      rolldownOptions: { output: { chunkFileNames: "[hash].mjs" } },
    },
  });
  bundle = await import(pathToFileURL(join(folder, "out/worker.mjs")).href);
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

function chunksOf(run: Run): readonly string[] {
  return chunksNeededBy({ kind: "open", run, viewAtUs: null });
}

function played(story: string): World {
  const text = readFileSync(join(ROOT, `core/stories/broker/${story}.story.txt`), "utf8");
  const run = playStory(text).run!;
  return replay(run, run.actions.at(-1)!.atUs + 500_000);
}

function hashInBundle({ run, nowUs }: World): string {
  const world = bundle.createWorld(run, () => {});
  world.runUntil(nowUs);
  return world.traceHash();
}

/** Shows a run's first ten seconds, as the page would, and returns the time that the session reached. */
function showInBundle(run: Run): number {
  const session = new bundle.Session(() => {});
  const commands: Command[] = [
    { kind: "open", run, viewAtUs: 0 },
    { kind: "lookAt", what: { partition: "orders-0", drawn: "orders" } },
  ];
  for (let toUs = 100_000; toUs <= 10_000_000; toUs += 100_000)
    commands.push({ kind: "advance", toUs });
  for (const [at, command] of commands.entries()) {
    session.receive({ id: at + 1, command });
    while (session.work(() => false));
  }
  return session.nowUs;
}

// The tests share the bundle, and each loads more of it.
it("opens the Lab and the first visit without any chunk", () => {
  const runs = [defaultOpening().run, scriptedRun(firstVisit.script).run];
  expect(runs.flatMap(chunksOf)).toEqual([]);
  expect(runs.map(showInBundle)).toEqual([10_000_000, 10_000_000]);
});

it("loads the codecs before it creates a topic that compresses", () => {
  const sizes = { partitionCount: 1, replicationFactor: 1, minInsyncReplicas: 1 };
  const configs = "compression.type=lz4";
  const action = { kind: "createTopic", topic: "orders", ...sizes, configs } as const;
  expect(chunksNeededBy({ kind: "act", action })).toContain("rare");
});

it("opens no built-in scenario with the rare chunk", () => {
  expect(SCENARIOS.filter((it) => chunksOf(it.run(it.seed)).includes("rare"))).toEqual([]);
});

it.each([
  ["common", () => [played("groupMemberKilled"), played("compaction")]],
  ["rare", () => [played("transactionCommit"), playSeed(operator, 1, ["isr"]).world]],
] as const)("replays the runs that need the %s chunk once it has loaded", async (chunk, play) => {
  const worlds = play();
  for (const world of worlds) {
    expect(chunksOf(world.run).at(-1)).toBe(chunk);
    expect(() => hashInBundle(world)).toThrow("was called before loadDeferred()");
  }
  await bundle.loadDeferred(chunk);
  expect(worlds.map(hashInBundle)).toEqual(worlds.map((world) => world.traceHash()));
});
