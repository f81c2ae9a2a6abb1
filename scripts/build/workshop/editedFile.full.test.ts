import { join } from "node:path";
import { runInThisContext } from "node:vm";
import { build } from "vite";
import type { Rolldown } from "vite";
import { expect, test } from "vitest";
import type { judge } from "../../../core/explore/index.ts";
import type { Run } from "../../../core/run/run.ts";
import { DEFAULT_RUN_OPTIONS } from "../../../core/machines/options/runOptions.ts";
import { editOf } from "../../../core/workshop/index.ts";
import type { Hunk } from "../../../core/workshop/index.ts";
import { findRegion } from "./findRegion.ts";
import { loadEngine } from "./loadEngine.ts";
import { sourcesOf } from "./regionSources.ts";
import { ROOT } from "./sourceFile.ts";

/** One of each kind: function, method, private method, getter and arrow constant. */
const HUNKS: readonly Hunk[] = [
  ["core/raft/election.ts#grantsVote", "return canVote &&", "return r.id !== 2 && canVote &&"],
  ["core/raft/raft.ts#Raft.broadcastsCommit", "!this.skipBroadcastCommit ||", ""],
  [
    "core/broker/consensus/readyLoop.ts##sendMessages",
    "of ready.messages)",
    "of ready.messages.toReversed())",
  ],
  [
    "core/broker/consensus/readyLoop.ts#isActiveLeader",
    'return this.raft.role === "leader"',
    'return this.#clock.nowUs > 2_200_000 && this.raft.role === "leader"',
  ],
  [
    "core/raft/message.ts#isConfChange",
    '!== "EntryNormal";',
    '!== "EntryNormal" || entry.index > 1;',
  ],
];

/** Tested apart, because the hunks above halt the run before the restart. */
const GENERATOR_HUNKS: readonly Hunk[] = [
  ["core/wal/recoverWal.ts#readWal", "if (live[0]?.segment !==", "if (live[0]?.segment ==="],
];

const RUN = {
  seed: 1,
  options: DEFAULT_RUN_OPTIONS,
  actions: [
    { kind: "timeOut", node: 1, atUs: 100_000 },
    { kind: "kill", node: 3, atUs: 2_500_000 },
    { kind: "restart", node: 3, atUs: 2_600_000 },
  ],
} as unknown as Run;
const UNTIL_US = 3_000_000;

/** Builds the core without the engine, from files to which the hunks have been applied. */
async function judgeOfEditedFiles(hunks: readonly Hunk[]): Promise<typeof judge> {
  const files = new Map<string, string>();
  for (const [region, oldText, newText] of hunks) {
    const { path, text } = findRegion(region).file;
    const parts = (files.get(path) ?? text).split(oldText);
    expect(parts).toHaveLength(2);
    files.set(path, parts.join(newText));
  }
  const [{ output }] = (await build({
    configFile: false,
    logLevel: "warn",
    plugins: [{ name: "edit", enforce: "pre", load: (id) => files.get(join(id)) }],
    build: {
      write: false,
      minify: false,
      lib: { entry: join(ROOT, "core/explore/judge.ts"), formats: ["iife"], name: "core" },
      rolldownOptions: { checks: { bundlerTimings: false }, output: { strict: true } },
    },
  })) as [Rolldown.RolldownOutput];
  return runInThisContext(`(() => { ${output[0].code}\n return core.judge; })()`);
}

test.each([[HUNKS], [GENERATOR_HUNKS]])(
  "swapping gives the trace of edited files (%#)",
  async (hunks) => {
    const regions = [...HUNKS, ...GENERATOR_HUNKS].map(([region]) => region);
    const engine = await loadEngine(regions);
    const outcomeOf = (applied: readonly Hunk[]): ReturnType<typeof judge> => {
      expect(engine.applyEdit(editOf(applied, sourcesOf(regions)))).toBeNull();
      return engine.judge(RUN, UNTIL_US);
    };
    const swapped = outcomeOf(hunks);
    expect(swapped).toEqual((await judgeOfEditedFiles(hunks))(RUN, UNTIL_US));
    // The comparison proves something about a hunk only if that hunk changes the trace.
    for (const hunk of hunks) {
      const { traceHash } = outcomeOf(hunks.filter((other) => other !== hunk));
      expect.soft(traceHash, hunk[0]).not.toBe(swapped.traceHash);
    }
  },
);
