/** Checks the library's parts on fresh instances, at the edges that a correct host rarely or never reaches. */
import { NO_BYTES } from "../../../base/bytes.ts";
import { index, nodeId, term } from "../../../base/ids.ts";
import type { Index, NodeId } from "../../../base/ids.ts";
import {
  confChangesFromString,
  confStateOf,
  InvariantError,
  JointConfig,
  LOCAL_APPLY_THREAD,
  MemoryStorage,
  message,
  RawNode,
} from "../../../raft/index.ts";
import type {
  ConfChangeSingle,
  ConfChangeTransition,
  Entry,
  RaftConfig,
  Snapshot,
} from "../../../raft/index.ts";
import { Inflights } from "../../../raft/inflights.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";
import { isQuorum } from "../../checkers/raft/quorum.ts";
import { countGroups, storedIndex } from "../../library/spec.ts";
import { assertMatches } from "../componentRun.ts";

const THROWS = /./;
const IDS = [1, 2, 3, 4, 5].map(nodeId);
const CONFIG = confStateOf(IDS.slice(0, 2));

export function playRaftParts(chance: Chance): void {
  for (let left = 20; left > 0; left--) checkQuorum(chance);
  for (let left = 5; left > 0; left--) checkWindow(chance);
  checkStorage();
  checkContract();
  checkLateWrite();
}

/** Compares a call's result with `expected`, or, if that is a pattern, the text of its `InvariantError`. */
function expect(what: string, call: () => unknown, expected: unknown): void {
  let actual: unknown;
  try {
    actual = call();
  } catch (error) {
    if (!(error instanceof InvariantError)) throw error;
    if (expected instanceof RegExp && expected.test(error.message)) return;
    actual = error.message;
  }
  assertMatches(what, actual, expected instanceof RegExp ? `an error like ${expected}` : expected);
}

function checkQuorum(chance: Chance): void {
  const [voters = [], votersOutgoing = []] = [2, 3].map((odds) =>
    IDS.filter(() => chance.below(odds) === 0),
  );
  const quorum = new JointConfig(voters, votersOutgoing);
  const config = { ...confStateOf(voters), votersOutgoing };
  const progress = IDS.map((id) => ({ id, match: index(chance.below(4)) }));
  const groups = IDS.map(() => chance.below(3));
  const votes = IDS.map(() => pick(chance, [true, true, false, undefined]));
  const acked = (id: NodeId): Index | undefined => progress[id - 1]!.match || undefined;
  const halves = [voters, votersOutgoing].filter((ids) => ids.length > 0);
  const stored = (by: number[] | null): number =>
    halves.length > 0 ? storedIndex(config, progress, by) : Infinity;
  const holds = (has: (id: NodeId) => boolean): boolean =>
    halves.every((ids) => isQuorum(confStateOf(ids), has));
  const mayWin = holds((id) => votes[id - 1] !== false) ? "pending" : "lost";
  const acrossGroups = halves.every((ids) => countGroups(ids, groups) > 1);
  expect(
    `the votes of ${quorum}`,
    () => quorum.voteResult((id) => votes[id - 1]),
    holds((id) => votes[id - 1] === true) ? "won" : mayWin,
  );
  expect(`the commit index of ${quorum}`, () => quorum.committedIndex(acked), stored(null));
  expect(
    `the group commit of ${quorum}`,
    () => quorum.groupCommittedIndex(acked, (id) => groups[id - 1]!),
    { index: stored(groups), acrossGroups },
  );
  // etcd's chart has one "x" for each voter that is further behind.
  const bars = quorum.voters.map((id) => {
    const behind = quorum.voters.filter((other) => (acked(other) ?? 0) < (acked(id) ?? 0));
    return acked(id) === undefined ? "?" : `${"x".repeat(behind.length)}>`;
  });
  expect(
    `the chart of ${quorum}`,
    () => quorum.describe(acked).match(/^\S+/gm),
    bars.length > 0 ? bars : ["<empty"],
  );
}

function checkWindow(chance: Chance): void {
  const limits = { maxMessages: chance.between(1, 12), maxBytes: pick(chance, [0, 9, 30]) };
  const window = new Inflights(limits);
  let sent: { last: Index; bytes: number }[] = [];
  for (let step = 1; step <= 100; step++) {
    const bytes = sent.reduce((sum, each) => sum + each.bytes, 0);
    const isFull = sent.length === limits.maxMessages || bytes >= (limits.maxBytes || Infinity);
    expect("a window", () => [window.count, window.isFull()], [sent.length, isFull]);
    if (chance.below(30) === 0) {
      window.reset();
      sent = [];
    } else if (isFull || chance.below(4) === 0) {
      const acked = sent[chance.below(3)]?.last ?? index(0);
      window.freeUpTo(acked);
      sent = sent.filter(({ last }) => last > acked);
    } else {
      sent.push({ last: index(step), bytes: pick(chance, [0, 1, 2, 4, 8]) });
      window.add(index(step), sent.at(-1)!.bytes);
    }
  }
}

const entryAt = (at: number): Entry => ({
  index: index(at),
  term: term(1),
  type: "EntryNormal",
  data: NO_BYTES,
});

const snapshotAt = (at: number): Snapshot => ({
  metadata: { index: index(at), term: term(1), confState: CONFIG },
  data: NO_BYTES,
});

function checkStorage(): void {
  const storage = new MemoryStorage();
  storage.setConfState(CONFIG);
  expect("a stored configuration", () => storage.initialState().confState, CONFIG);
  expect("a read of an empty log", () => storage.entries(index(1), index(1), 0), "unavailable");
  for (const at of [0, 2])
    expect("a first snapshot", () => storage.applySnapshot(snapshotAt(at)), "ok");
  storage.append([3, 4, 5].map(entryAt));
  expect("a compaction", () => storage.compact(index(4)), "ok");
  expect(
    "a snapshot of a compacted entry",
    () => storage.createSnapshot(index(3), NO_BYTES),
    "compacted",
  );
  expect("an append after a gap", () => storage.append([entryAt(7)]), THROWS);
  expect("a read beyond the log", () => storage.entries(index(5), index(7), 0), THROWS);
  expect("a snapshot beyond the log", () => storage.createSnapshot(index(6), NO_BYTES), THROWS);
  expect("a compaction beyond the log", () => storage.compact(index(6)), THROWS);
}

/** A node with a snapshot at index 2 and entries up to 4, of which `commit` are committed. */
function start(options: Partial<RaftConfig> = {}, commit = 3): RawNode {
  const storage = new MemoryStorage();
  storage.applySnapshot(snapshotAt(2));
  storage.append([3, 4].map(entryAt));
  storage.setHardState({ term: term(1), vote: nodeId(0), commit: index(commit) });
  const limits = {
    electionTicks: 2,
    heartbeatTicks: 1,
    maxSizePerMsgBytes: 0,
    maxInflightMessages: 1,
  };
  return new RawNode({ id: nodeId(1), storage, random: () => 0, ...limits, ...options });
}

/** A host or disk that breaks the contract gets an `InvariantError`, with etcd's text where that is promised. */
function checkContract(): void {
  const fromLeader = { ...message("MsgApp", nodeId(1)), from: nodeId(2), term: term(2) };
  expect("a commit index beyond the log", () => start({}, 5), THROWS);
  for (const at of [1, 4])
    expect(`the applied index ${at}`, () => start({ applied: index(at) }), THROWS);
  expect("a read beyond the log", () => start().entries(index(3), index(6), 0), THROWS);
  const unstored = {
    entries: { ...fromLeader, index: index(4), logTerm: term(1), entries: [entryAt(5)] },
    snapshot: { ...fromLeader, type: "MsgSnap", snapshot: snapshotAt(5) },
  } as const;
  for (const [part, m] of Object.entries(unstored)) {
    const node = start();
    node.step(m);
    expect(`an advance without the ${part}`, () => node.advance(node.ready()), new RegExp(part));
  }
  const pipelined = start({ storageWrites: "pipelined" });
  pipelined.advanceAppend(pipelined.ready());
  for (const at of [3, 3, 2, 4])
    expect(
      `applying entry ${at}`,
      () => pipelined.advanceApplyTo(index(at)),
      at === 3 ? undefined : THROWS,
    );
  const report = { ...message("MsgStorageApplyResp", nodeId(1)), from: LOCAL_APPLY_THREAD };
  expect("an empty report", () => start({ storageWrites: "async" }).step(report), "ok");
  expect("a report without threads", () => start().step(report), "stepLocalMessage");
  const apply = (node: RawNode, transition: ConfChangeTransition, text: string) => () => {
    const changes = confChangesFromString(text) as ConfChangeSingle[];
    return node.applyConfChange({ transition, changes, context: NO_BYTES });
  };
  const [joint, empty] = [start(), start({ storage: new MemoryStorage() })];
  apply(joint, "jointExplicit", "v3")();
  expect(
    "a simple change while joint",
    apply(joint, "auto", "v4"),
    /simple config change in joint/,
  );
  expect("a second joint change", apply(joint, "auto", "v4 v5"), /config is already joint/);
  expect("leaving while not joint", apply(start(), "auto", ""), /can't leave a non-joint config/);
  expect("removing all voters", apply(start(), "auto", "r1 r2"), /removed all voters/);
  expect("a joint change without voters", apply(empty, "auto", "v1 v2"), /zero-voter config/);
}

/** The ABA problem: an entry is replaced and comes back before its first write is reported. */
function checkLateWrite(): void {
  const storage = new MemoryStorage(CONFIG);
  const node = start({ storage, storageWrites: "async" });
  const writes = [1, 2, 1].map((entryTerm, at) => {
    const entries = [{ ...entryAt(1), term: term(entryTerm) }];
    node.step({ ...message("MsgApp", node.id), from: nodeId(2), term: term(at + 1), entries });
    return node.ready().messages.find(({ type }) => type === "MsgStorageAppend")!;
  });
  for (const { entries, responses } of writes) {
    storage.append(entries);
    for (const m of responses) if (m.to === node.id) node.step(m);
    expect("the term of an entry that has come back", () => node.termAt(index(1)), 1);
  }
}
