/** Workshop links, drafts and solution files are stored data that calls internal names. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, assert, describe, expect, onTestFinished, test } from "vitest";
import { DEFAULT_RUN_OPTIONS } from "../../../core/sim/run/runOptions.ts";
import { regionsOf, TASKS } from "../../../core/workshop/index.ts";
import type { Edit } from "../../../core/workshop/index.ts";
import { Drafts } from "../../../src/workshop/drafts.ts";
import { parseEditLink } from "../../../src/workshop/editLink.ts";
import { readReleases } from "../../../scripts/build/releases.mjs";
import { ALIASES } from "../../../scripts/build/workshop/aliases.ts";
import type { Alias } from "../../../scripts/build/workshop/aliases.ts";
import { loadEngine } from "../../../scripts/build/workshop/loadEngine.ts";
import { CoreTypes } from "./coreTypes.ts";
import { lostNames } from "./offeredNames.ts";
import type { OfferedNames } from "./offeredNames.ts";

const WITHOUT_WORKSHOP = ["0.1.0", "0.2.0"];

const read = (release: string, file: string): string =>
  readFileSync(join(import.meta.dirname, "..", release, "workshop", file), "utf8");

function typesWith(aliases: readonly Alias[]): CoreTypes {
  const core = new CoreTypes(aliases);
  onTestFinished(() => core.close());
  return core;
}

test("stored code can still use every name that an earlier release offered", () => {
  const core = typesWith(ALIASES);
  const releases = Object.keys(readReleases()).filter((each) => !WITHOUT_WORKSHOP.includes(each));
  const lost = releases.flatMap((release) =>
    lostNames(JSON.parse(read(release, "names.json")) as OfferedNames, core),
  );
  expect([...core.aliasErrors(), ...lost].join("\n")).toBe("");
});

test("a lost task, function, parameter or name is reported, unless it has an alias", () => {
  const core = typesWith([
    ["core/raft/log/log.ts", "const aliased = 1;"],
    ["core/raft/log/log.ts#RaftLog", "get #aliased(): number { return this.misspelled; }"],
  ]);
  const [moved, renamed, reordered] = [
    "core/raft/oldFile.ts#maybeAppend",
    "core/raft/log/log.ts#oldName",
    "core/raft/log/log.ts#isUpToDate",
  ] as const;
  const offered: OfferedNames = {
    tasks: {
      "old-task": [],
      "grant-a-vote": [renamed],
      "up-to-date-check": [reordered],
      "append-entries": [moved],
    },
    regions: {
      [reordered]: { parameters: ["lastTerm", "lastIndex"], names: 0 },
      [moved]: { parameters: ["m"], names: 0 },
    },
    shapes: [
      "aliased arguments[0]:1 oldImport this:2",
      "entries:3",
      "#aliased #oldField matchesTerm:5",
      "<Array>:4",
      "oldMember term",
      "(index) =>",
    ],
  };
  const advice = "Restore it, or add an alias to scripts/build/workshop/aliases.ts.";
  expect(lostNames(offered, core)).toEqual([
    "Task old-task no longer exists. Restore its ID.",
    "Task grant-a-vote no longer edits oldName. Keep that function and its name; it may move to another file.",
    `The parameters of ${reordered} were (lastTerm, lastIndex), but are (lastIndex, lastTerm). Keep their names and order, and add new ones at the end.`,
    ...["m.entries<Array>.oldMember", "oldImport", "this.#oldField"].map(
      (name) => `Stored code in core/raft/log/log.ts can no longer use ${name}. ${advice}`,
    ),
    "Stored code in core/raft/log/log.ts can no longer call this.matchesTerm(index). Restore the parameters, or rename the function and add an alias to scripts/build/workshop/aliases.ts.",
  ]);
  expect(core.aliasErrors()).toEqual([expect.stringContaining("'misspelled' does not exist")]);
});

describe("the code that users of 0.3.0 stored", async () => {
  const engine = await loadEngine();
  afterEach(() => void engine.applyEdit({}));

  const links = read("0.3.0", "links.txt").trim().split("\n");
  const items = JSON.parse(read("0.3.0", "localStorage.json")) as Readonly<Record<string, string>>;
  const drafts = new Drafts(() => ({ getItem: (key) => items[key] ?? null, setItem: () => {} }));
  const taskOf = (id: string) => TASKS.find((task) => task.id === id)!;

  describe.each(
    links
      .map((link) => new URL(link))
      .map(({ searchParams, hash }) => ({ id: searchParams.get("workshop")!, hash })),
  )("$id", ({ id, hash }) => {
    const starter: Edit = Object.fromEntries(regionsOf(taskOf(id)).map((region) => [region, ""]));

    test("the link compiles", async () => {
      const edit = await parseEditLink(hash, starter);
      assert(edit.ok, "the link is readable");
      expect(engine.applyEdit(edit.value)).toBeNull();
    });

    test("the draft, which is correct, survives a run", () => {
      const { edit } = drafts.readUnseen(id, starter);
      assert(edit !== undefined, "the draft is readable");
      expect(drafts.isPassed(id)).toBe(taskOf(id).kind === "exercise");
      expect(engine.applyEdit(edit)).toBeNull();
      const run = { seed: 1, options: DEFAULT_RUN_OPTIONS, actions: [] };
      expect(engine.judge(run, 2_500_000).verdict).toBeNull();
    });
  });

  test("a solution file compiles", () => {
    const [region] = regionsOf(taskOf("truncate-a-follower"));
    expect(engine.applyEdit({ [region!]: read("0.3.0", "truncate-a-follower.txt") })).toBeNull();
  });
});
