import { afterEach, describe, expect, test, vi } from "vitest";
import type { Index } from "../../core/base/ids.ts";
import { scaled } from "../../core/base/testScale.contract.ts";
import { RawNode } from "../../core/raft/index.ts";
import type { Entry } from "../../core/raft/index.ts";
import { Inflights } from "../../core/raft/inflights.ts";
import { RaftLog } from "../../core/raft/log/log.ts";
import { Progress } from "../../core/raft/progress.ts";
import { Raft } from "../../core/raft/raft.ts";
import { judge, shrink } from "../../core/explore/index.ts";
import type { Finding } from "../../core/explore/index.ts";
import { DEFAULT_RUN_OPTIONS } from "../../core/machines/options/runOptions.ts";
import { explorerOf } from "../explore/profiles/profiles.ts";
import type { Method } from "./calls.ts";
import { BARE_NODES, LibraryWorld } from "./libraryWorld.ts";
import type { LibraryOptions } from "./options.ts";

afterEach(() => void vi.restoreAllMocks());

function find(options: Partial<LibraryOptions>, runs: number): Finding | null {
  const explorer = explorerOf({ profile: "library", seed: 1, options });
  let finding: Finding | null = null;
  while (finding === null && explorer.runs < runs) finding = explorer.next();
  return finding;
}

const ELECTION_RULES = { preVote: true, checkQuorum: true };
const SMALL_WINDOW = { maxSizePerMsgBytes: 0, maxInflightMessages: 2 };

test.each<Partial<LibraryOptions>>([
  { nodeCount: 3, usesExtensions: true },
  { nodeCount: 5, ...SMALL_WINDOW },
  { nodeCount: 5, commitInVotes: true, preVote: true },
  { batchAppend: true, skipBroadcastCommit: true, maxInflightBytes: 1 << 20 },
  { spareCount: 3, ...ELECTION_RULES },
  { spareCount: 3, stepDownOnRemoval: true, ...SMALL_WINDOW },
  { storageWrites: "async", maxCommittedSizePerReadyBytes: 1, usesExtensions: true },
  { storageWrites: "async", spareCount: 3, commitInVotes: true, ...ELECTION_RULES },
  { storageWrites: "pipelined", maxCommittedSizePerReadyBytes: 1, usesExtensions: true },
  { storageWrites: "pipelined", spareCount: 3, ...ELECTION_RULES },
])("a search with %j finds no violation, and every host keeps the contract", (options) => {
  const all = { nodeCount: 3, contractChecker: true, reordersMessages: true, ...options };
  expect(find(all, scaled(120))?.verdict).toBeUndefined();
});

test.each<[Partial<LibraryOptions>, Method]>([
  [{}, { method: "offerSnapshot" }],
  [{ disableConfChangeValidation: true }, { method: "change", changes: "l2" }],
])("with %j, a follower's rejected call %j leaves the run replayable", (options, call) => {
  const all = { ...DEFAULT_RUN_OPTIONS, ...options };
  const world = new LibraryWorld({ seed: 1, options: all, actions: [] });
  world.act({ kind: "timeOut", node: 1 });
  world.runUntil(800_000);
  expect(world.act({ kind: "call", node: 2, ...call }).ok).toBe(false);
  world.act({ kind: "call", node: 1, method: "propose", sizes: [1] });
  world.runUntil(1_600_000);
  expect(judge(world.run, 1_600_000, {}, BARE_NODES).traceHash).toBe(world.traceHash());
  expect(world.processes[1]!.disk.durable.snapshot().metadata.index).toBe(0);
});

test("a node that restarts with `applied` beyond its stored commit index hands that index out", () => {
  const world = new LibraryWorld({ seed: 1, options: DEFAULT_RUN_OPTIONS, actions: [] });
  world.act({ kind: "timeOut", node: 1 });
  world.runUntil(800_000);
  world.act({ kind: "call", node: 2, method: "save" });
  world.act({ kind: "powerCut" });
  expect(world.processes[1]!.disk.durable.initialState().hardState?.commit).toBe(0);
  world.act({ kind: "restart", node: 2 });
  expect(judge(world.run, 900_000, {}, BARE_NODES).verdict).toBeNull();
});

describe("on faulty code", () => {
  /** Makes the calls on n1 once it leads, and returns the violated invariant. */
  function ruleAfter(
    options: Partial<LibraryOptions>,
    calls: readonly Method[],
  ): string | undefined {
    const all = { ...DEFAULT_RUN_OPTIONS, checkProgress: true, ...options };
    const world = new LibraryWorld({ seed: 1, options: all, actions: [] });
    world.act({ kind: "timeOut", node: 1 });
    world.runUntil(800_000);
    for (const call of calls) world.act({ kind: "call", node: 1, ...call });
    world.runUntil(20_000_000);
    return world.violation?.rule;
  }

  const PROPOSE: Method = { method: "propose", sizes: [1] };

  test.each<[string, () => void, Partial<LibraryOptions>, readonly Method[]]>([
    [
      "Size limits are kept",
      () => vi.spyOn(Inflights.prototype, "isFull").mockReturnValue(false),
      { maxInflightMessages: 1 },
      [PROPOSE],
    ],
    [
      "Size limits are kept",
      () =>
        vi.spyOn(RaftLog.prototype, "nextCommittedEntries").mockImplementation(function (
          this: RaftLog,
        ) {
          return this.hasNextCommittedEntries()
            ? (this.slice(
                (this.applying + 1) as Index,
                (this.committed + 1) as Index,
                Infinity,
              ) as Entry[])
            : [];
        }),
      { maxCommittedSizePerReadyBytes: 1 },
      [{ method: "propose", sizes: [1, 1] }],
    ],
    [
      "Readys are complete",
      () => vi.spyOn(RawNode.prototype, "advanceApply").mockReturnValue(),
      { storageWrites: "pipelined", usesExtensions: true },
      [],
    ],
    [
      "Calls and options work as documented",
      () => vi.spyOn(Raft.prototype, "broadcastsCommit").mockReturnValue(true),
      { skipBroadcastCommit: true },
      [PROPOSE],
    ],
    [
      "Calls and options work as documented",
      () => vi.spyOn(RawNode.prototype, "checkGroupCommitConsistent").mockReturnValue(true),
      { usesExtensions: true },
      [PROPOSE],
    ],
    [
      "Invalid input is rejected",
      () => vi.spyOn(RawNode.prototype, "malformedReason", "get").mockReturnValue(null),
      { sendsBadInput: true },
      [{ method: "badInput", seed: 1 }],
    ],
    [
      "Entries are committed and applied",
      () => vi.spyOn(Progress.prototype, "isPaused").mockReturnValue(true),
      { usesExtensions: true },
      [],
    ],
  ])('a planted bug violates "%s"', (rule, plant, options, calls) => {
    expect(ruleAfter(options, calls)).toBeUndefined();
    plant();
    expect(ruleAfter(options, calls)).toBe(rule);
  });

  test("offered entries expose a follower that acknowledges its stale suffix", () => {
    const play = (): string | undefined => {
      const world = new LibraryWorld({ seed: 1, options: DEFAULT_RUN_OPTIONS, actions: [] });
      world.act({ kind: "timeOut", node: 1 });
      world.runUntil(800_000);
      world.act({ kind: "cut", nodes: [1] });
      world.act({ kind: "call", node: 1, ...PROPOSE });
      world.runUntil(10_000_000);
      world.act({ kind: "heal" });
      for (const node of [2, 3])
        world.act({ kind: "call", node, method: "offerEntries", back: 100, count: 1 });
      world.runUntil(11_000_000);
      return world.violation?.text;
    };
    expect(play()).toBeUndefined();
    const send = Reflect.get(Raft.prototype, "send");
    vi.spyOn(Raft.prototype, "send").mockImplementation(function (this: Raft, m) {
      if (m.type === "MsgAppResp" && !m.reject) m.index = this.log.lastIndex();
      send.call(this, m);
    });
    expect(play()).toMatch(/n1 acknowledged entry 2/);
  });

  test("a finding is shrunk to a run that replays, and that the shipped code passes", () => {
    vi.spyOn(RaftLog.prototype, "isUpToDate").mockReturnValue(false);
    const finding = find({}, 1)!;
    const { run, verdict } = [...shrink(finding)].at(-1)!;
    expect(run.world).toBe("library");
    expect(judge(run, verdict.atUs, {}, BARE_NODES).verdict).toEqual(verdict);
    vi.restoreAllMocks();
    expect(judge(run, verdict.atUs, {}, BARE_NODES).verdict).toBeNull();
  });
});
