/** A node follows the scripted leaders of several Raft groups, while its disk fills up and its power fails. */
import { NO_BYTES } from "../../../base/bytes.ts";
import { index, nodeId, term } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import type { WalStorage } from "../../../broker/storage/walStorage.ts";
import { confStateOf, encodeConfChange } from "../../../raft/index.ts";
import type { ConfChangeType, Entry } from "../../../raft/index.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance, Weights } from "../../chance.ts";
import { assertMatches } from "../componentRun.ts";
import { CONFIG, ScratchMember, ScratchNode, STATE } from "./scratchNode.ts";

const STEP_COUNT = 150;
const LEADER = 2;
const LEARNER = nodeId(4);

/** An entry, and the learners after it. */
type Logged = Entry & { readonly learners: readonly NodeId[] };

const change = (type: ConfChangeType, node: NodeId): Pick<Entry, "type" | "data"> =>
  encodeConfChange({ id: 0, type, nodeId: node, context: NO_BYTES });

class ScriptedLeader {
  term = term(2);
  commit = index(CONFIG.peers.length);
  ackedIndex = 0;
  readonly log: Logged[] = CONFIG.peers.map((peer, at) => {
    const place = { term: term(1), index: index(at + 1) };
    return { ...place, ...change("ConfChangeAddNode", peer), learners: [] };
  });

  /** Appends and commits entries, sometimes as a successor that lacks the uncommitted ones. */
  #advance(chance: Chance): void {
    const { log } = this;
    if (chance.below(2) === 0) {
      this.term++;
      log.length = this.commit;
      this.ackedIndex = Math.min(this.ackedIndex, this.commit);
    }
    for (let left = chance.between(1, 4); left > 0; left--) {
      const { learners } = log.at(-1)!;
      const place = { term: this.term, index: index(log.length + 1) };
      if (chance.below(6) > 0)
        log.push({ ...place, type: "EntryNormal", data: NO_BYTES, learners });
      else if (learners.length > 0)
        log.push({ ...place, ...change("ConfChangeRemoveNode", LEARNER), learners: [] });
      else
        log.push({ ...place, ...change("ConfChangeAddLearnerNode", LEARNER), learners: [LEARNER] });
    }
    this.commit = index(pick(chance, [this.commit, this.commit + 1, log.length]));
  }

  sendEntries(member: ScratchMember, chance: Chance): void {
    this.#advance(chance);
    const { commit: after } = member.loop.raft;
    const { log, commit } = this;
    const fields = { index: after, logTerm: term(log[after - 1]?.term ?? 0), commit };
    member.receive("MsgApp", LEADER, { ...fields, term: this.term, entries: log.slice(after) });
  }

  sendSnapshot(member: ScratchMember, chance: Chance): void {
    this.#advance(chance);
    const last = this.log[this.commit - 1]!;
    const confState = { ...confStateOf(CONFIG.peers), learners: last.learners };
    const metadata = { index: last.index, term: last.term, confState };
    member.receive("MsgSnap", LEADER, { term: this.term, snapshot: { metadata, data: STATE } });
  }

  observe({ sent, loop, appliedIndex }: ScratchMember): void {
    for (const one of sent.splice(0))
      if (one.term === this.term && !one.reject) this.ackedIndex = one.index;
    const due = this.log[appliedIndex - 1]?.learners.length ?? 0;
    assertMatches("the number of learners", loop.confState.learners.length, due);
  }

  checkRecovered(storage: WalStorage): void {
    const { metadata } = storage.snapshot();
    const kept = index(Math.max(this.ackedIndex, metadata.index));
    const due = term(this.log[kept - 1]?.term ?? 0);
    assertMatches(`the recovered term of acknowledged entry ${kept}`, storage.term(kept), due);
    const lastTerm = Number(storage.term(storage.lastIndex()));
    assertMatches("the recovered log's last term", lastTerm, Math.max(lastTerm, metadata.term));
    const { hardState, confState } = storage.initialState();
    const voterCount = storage.group === 0 ? CONFIG.peers.length : 0;
    if (metadata.index === 0)
      assertMatches("the number of initial voters", confState.voters.length, voterCount);
    const isPartial = hardState === null && lastTerm === 1;
    assertMatches("the report of a partial bootstrap", storage.isPartlyBootstrapped, isPartial);
  }
}

export function playFollower(chance: Chance): void {
  const leaders = new Map(
    pick(chance, [
      [0, 1],
      [0, 1, 2],
    ]).map((group) => [group, new ScriptedLeader()]),
  );
  let node = new ScratchNode(new Map());
  let nextGroup = leaders.size;

  const open = (group: number): void => {
    const isNew = !node.store.has(group);
    const storage = node.store.storageOf(group);
    leaders.get(group)!.checkRecovered(storage);
    if (storage.isPartlyBootstrapped || (isNew && chance.below(2) === 0)) {
      storage.bootstrap(CONFIG.peers);
      node.dueSequence = node.wal.lastSequence;
      leaders.get(group)!.checkRecovered(storage);
    }
    node.members.set(group, new ScratchMember(node, group, chance));
  };
  const replaceGroup = ({ loop: { storage }, snapshots }: ScratchMember): void => {
    if (storage.group === 0) return;
    node.store.drop(storage.group, snapshots);
    for (const groups of [leaders, node.members]) groups.delete(storage.group);
    node.marked(node.wal.lastSequence);
    if (chance.below(2) === 0) node.settle();
    leaders.set(nextGroup, new ScriptedLeader());
    open(nextGroup++);
  };
  const restart = (): void => {
    if (chance.below(2) === 0) node.writeSnapshot(true);
    node.losePower(chance);
    node = new ScratchNode(node.files);
    for (const group of node.store.groups) if (!leaders.has(group)) node.store.drop(group, null);
    for (const group of leaders.keys()) open(group);
  };
  const tick = (): void => {
    node.awaitsTick = false;
    for (const member of node.members.values()) member.tickSnapshots();
  };
  const steps: Weights<(member: ScratchMember, leader: ScriptedLeader) => unknown> = [
    [(member, leader) => leader.sendEntries(member, chance), 12],
    [(member, leader) => leader.sendSnapshot(member, chance), pick(chance, [2, 8])],
    [(member) => member.takeSnapshot(), pick(chance, [1, 6])],
    [
      (member) => member.requestSnapshot(index(member.snapshotIndex + chance.below(2))),
      pick(chance, [0, 3]),
    ],
    [() => node.writeWal(), pick(chance, [8, 20])],
    [() => node.writeSnapshot(chance.below(3) > 0), 10],
    [() => node.settle(), 3],
    [tick, 7],
    [replaceGroup, 2],
    [restart, 3],
  ];

  for (const group of leaders.keys()) open(group);
  for (let left = STEP_COUNT; left > 0; left--) {
    const [group, leader] = pick(chance, [...leaders]);
    weighted(chance, steps)(node.members.get(group)!, leader);
    node.run();
    for (const [each, member] of node.members) leaders.get(each)!.observe(member);
  }
}
