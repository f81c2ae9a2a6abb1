import { index, nodeId, NO_INDEX, NO_TERM } from "../../../base/ids.ts";
import {
  asV2,
  confStateOf,
  encodeConfChange,
  MemoryStorage,
  message,
} from "../../../raft/index.ts";
import type {
  ConfChangeV2,
  Entry,
  LightReady,
  Message,
  RaftEvent,
  RaftStatus,
  RawNode,
  Ready,
  StepResult,
} from "../../../raft/index.ts";
import { Disk } from "../../../raft/simulated/disk.ts";
import { STAGES } from "../../../raft/simulated/host.ts";
import type { Host, Stage } from "../../../raft/simulated/host.ts";
import { Member } from "../../../raft/simulated/member.ts";
import { pick, weighted } from "../../chance.ts";
import type { Chance, Weights } from "../../chance.ts";
import { FlowRules } from "../../library/flowRules.ts";
import { OPTION_CHOICES } from "../../library/optionChoices.ts";
import { settingsOf, SETTERS } from "../../library/options.ts";
import type { LibraryOptions, Settings } from "../../library/options.ts";
import { ReadyRules } from "../../library/readyRules.ts";
import type { Backlog } from "../../library/readyRules.ts";
import { RequestRules } from "../../library/requestRules.ts";
import { CALLS_KEPT } from "../../library/rules.ts";
import type { Fail } from "../../library/rules.ts";
import { isEqual } from "../../library/spec.ts";
import { DEFAULT_RUN_OPTIONS } from "../../run/runOptions.ts";
import { assertNoProblem } from "../componentRun.ts";
import { LinkSpec } from "./linkSpec.ts";
import { NodeSpec } from "./nodeSpec.ts";
import { Peers, SELF } from "./peers.ts";
import { ReadSpec } from "./readSpec.ts";
import type { Differ, Turn } from "./turn.ts";

type Move = () => void;

const MOVES = 200;
/** Stands in for the message of a turn that has none. No node ever receives this type. */
const BLANK = message("MsgCheckQuorum", SELF);
const SWITCHES = ["preVote", "checkQuorum", "skipBroadcastCommit", "groupCommit"] as const;

export function playRaftNode(chance: Chance): void {
  const choices = OPTION_CHOICES.map((row) => pick(chance, row));
  new NodeRun(Object.assign({}, DEFAULT_RUN_OPTIONS, ...choices), chance).play();
}

/**
 * Drives a fresh node with generated messages, and compares each of its steps with a specification. Without a network and
 * timers, the node meets in a few moves what a group reaches only after several faults.
 */
class NodeRun {
  readonly #chance: Chance;
  readonly #settings: Settings;
  readonly #member: Member;
  readonly #raft: RawNode;
  readonly #host: Host;
  readonly #peers: Peers;
  readonly #node: NodeSpec;
  readonly #links: LinkSpec;
  readonly #reads: ReadSpec;
  readonly #requests: RequestRules;
  readonly #flow: FlowRules;
  readonly #readys: ReadyRules;
  readonly #differ: Differ;
  #input = "its start";
  #heldStage: Stage | null = null;
  #backlog: Backlog = { wasWriting: false, wasApplying: false };
  #readCount = 0;
  /** The state after the last turn. */
  #status: RaftStatus;
  #queued: readonly Message[] = [];
  /** The output of the current turn. */
  #taken: readonly Message[] = [];
  #events: RaftEvent[] = [];

  constructor(options: LibraryOptions, chance: Chance) {
    const fail: Fail = (_rule, text) => assertNoProblem(`after ${this.#input}, the node`, text);
    const settings: Settings = {
      ...settingsOf(SELF, options),
      commitInVotes: chance.below(2) === 0,
      // Batching changes the messages of earlier turns, and the run proposes illegal changes.
      batchAppend: false,
      disableConfChangeValidation: false,
    };
    const config = confStateOf(
      pick(chance, [[2], [1, 2], [1, 2, 3], [1, 2, 3], [1, 2, 3, 4]]).map(nodeId),
    );
    const trace = { event: (event: RaftEvent) => void this.#events.push(event) };
    const member = new Member(new Disk(new MemoryStorage(config)), {
      config: { ...settings, random: chance.below, trace },
      isChecked: false,
      choose: chance.below,
      took: (ready) => this.#took(ready),
      send: (messages) => messages.forEach((m) => this.#readys.sending(m)),
      changed: (before, change) => {
        this.#requests.changedConfig(before, change, member.confState);
        this.#check("applyConfChange", BLANK, "ok", asV2(change));
      },
    });
    member.restart();
    const raft = member.running;
    this.#differ = (what, actual, expected) =>
      fail(CALLS_KEPT, `had ${what} ${JSON.stringify(actual)}, not ${JSON.stringify(expected)}`);
    this.#chance = chance;
    this.#settings = settings;
    this.#member = member;
    this.#raft = raft;
    this.#host = member.host!;
    this.#status = raft.status();
    this.#node = new NodeSpec(raft, settings, this.#differ);
    this.#links = new LinkSpec(this.#node, member.storage, settings, this.#differ);
    this.#reads = new ReadSpec(raft, this.#differ);
    this.#requests = new RequestRules(raft, settings, fail);
    this.#flow = new FlowRules(raft, member.storage, settings, fail);
    this.#readys = new ReadyRules(raft, settings, fail);
    this.#peers = new Peers(this.#node, config, chance);
  }

  play(): void {
    const chance = this.#chance;
    const moves = this.#moves();
    for (let left = MOVES; left > 0; left--) {
      weighted(chance, moves[this.#raft.role])();
      this.#checkLog();
      if (chance.below(12) === 0) this.#heldStage = pick(chance, [...STAGES, null, null, null]);
      if (chance.below(3) === 0) this.#work(pick(chance, [1, 2, 3, 20, 20]));
    }
  }

  #moves(): Record<RawNode["role"], Weights<Move>> {
    const [chance, raft, peers] = [this.#chance, this.#raft, this.#peers];
    const follow = (mustElect: boolean) => () =>
      this.#step(peers.fromLeader(this.#status, mustElect));
    const ballot = (type: Message["type"]) => () => this.#step(peers.ballot(this.#status, type));
    const respond = (): void => this.#step(peers.response(this.#status, this.#reads.contexts));
    const campaign = (): void => this.#call("MsgHup", () => raft.campaign());
    const request = (): void => this.#call("call", () => this.#requests.requestSnapshot());
    const propose = (): void => {
      const entries = Array.from({ length: pick(chance, [1, 1, 2, 4]) }, () =>
        entryOf(pick(chance, [[], [1], [1], [1, 2, 3]])),
      );
      this.#step({ ...message("MsgProp", SELF), from: peers.any(), entries });
    };
    const others = [
      ballot("MsgVote"),
      ballot("MsgPreVote"),
      ballot("MsgVoteResp"),
      ballot("MsgPreVoteResp"),
      follow(true),
      campaign,
      propose,
      respond,
      () => this.#step(peers.blank(this.#status, "MsgTimeoutNow")),
      () =>
        this.#step({
          ...peers.blank(this.#status, "MsgReadIndexResp"),
          index: raft.commit,
          entries: Array.from({ length: pick(chance, [0, 1, 1, 2]) }, () => entryOf([0])),
        }),
      () => this.#call("MsgForgetLeader", () => raft.forgetLeader()),
      request,
      () => this.#direct(),
    ];
    const common: Weights<Move> = [
      [() => pick(chance, others)(), 6],
      [() => this.#call("tick", () => raft.tick()), 5],
      [() => this.#read(), 2],
      [() => this.#compact(), 2],
      [() => this.#configure(), 2],
    ];
    // Each run favors other moves, because some states need a burst of one kind.
    const skewed = (...moves: Weights<Move>): Weights<Move> =>
      [...common, ...moves].map(([move, weight]) => [move, weight * pick(chance, [1, 1, 1, 5])]);
    const work = (): void => this.#work(20);
    return {
      follower: skewed(
        [follow(false), 20],
        [follow(true), 4],
        [campaign, 3],
        [request, 1],
        [ballot("MsgVote"), 2],
      ),
      preCandidate: skewed([ballot("MsgPreVoteResp"), 24], [work, 8]),
      candidate: skewed([ballot("MsgVoteResp"), 24], [work, 8]),
      leader: skewed(
        [respond, 36],
        [propose, 10],
        [() => this.#change(), 5],
        [() => this.#direct(), 7],
        [() => this.#replicate(), 4],
      ),
    };
  }

  #step(m: Message, call = (): StepResult => this.#raft.step(m), change?: ConfChangeV2): void {
    let result: StepResult = "ok";
    this.#input = `a ${m.type}`;
    this.#requests.handling(m, () => (result = call()));
    this.#check(m.type, m, result, change);
  }

  #call(kind: Turn["kind"], call: () => unknown, m: Message = BLANK): void {
    this.#input = `a ${kind}`;
    call();
    this.#check(kind, m, "ok");
  }

  #read(): void {
    const entries = [entryOf([++this.#readCount])];
    const from = pick(this.#chance, [SELF, this.#peers.any()]);
    const m = { ...message("MsgReadIndex", SELF), from, entries };
    const isCall = from === SELF && this.#chance.below(2) === 0;
    this.#step(m, isCall ? () => this.#raft.readIndex(entries[0]!.data) : undefined);
  }

  /** A transfer may follow, whose target the change may then remove. */
  #change(): void {
    const change = this.#peers.change(this.#status.confState);
    const entries = [{ ...entryOf([]), ...encodeConfChange(change) }];
    const m = { ...message("MsgProp", SELF), from: SELF, entries };
    this.#step(m, () => this.#raft.proposeConfChange(change), change);
    const from = pick(this.#chance, [...change.changes, undefined, undefined])?.nodeId;
    if (from !== undefined) this.#step({ ...message("MsgTransferLeader", SELF), from });
    if (this.#chance.below(2) === 0) this.#replicate();
  }

  /** Most followers acknowledge the end of the log, and the host catches up. */
  #replicate(): void {
    const { progress, lastIndex, term } = this.#status;
    for (const { id: from } of progress) {
      const at = index(lastIndex - pick(this.#chance, [0, 0, 0, 1]));
      if (from !== SELF) this.#step({ ...message("MsgAppResp", SELF), from, term, index: at });
    }
    this.#work(20);
  }

  /** Makes a call that concerns a follower. */
  #direct(): void {
    const raft = this.#raft;
    const from = this.#peers.any();
    const m = { ...BLANK, from, reject: this.#chance.below(2) === 0 };
    pick(this.#chance, [
      () =>
        this.#step({
          ...message("MsgTransferLeader", SELF),
          from: pick(this.#chance, [from, SELF]),
        }),
      () => this.#call("MsgUnreachable", () => raft.reportUnreachable(from), m),
      () =>
        this.#call(
          "MsgSnapStatus",
          () => raft.reportSnapshot(from, m.reject ? "failed" : "finished"),
          m,
        ),
      () => this.#call("MsgBeat", () => raft.ping()),
    ])();
  }

  #compact(): void {
    this.#member.snapshot();
    this.#member.compact(pick(this.#chance, [0, 0, 1, 9]));
    this.#status = this.#raft.status();
    this.#flow.called(false);
  }

  #configure(): void {
    const [chance, raft, settings] = [this.#chance, this.#raft, this.#settings];
    const option = pick(chance, SWITCHES);
    const ticks = chance.between(1, 4);
    if (option !== "checkQuorum" || settings.readOnly !== "leaseBased") {
      const isOn = (settings[option] = chance.below(option === "groupCommit" ? 3 : 2) === 0);
      this.#call("call", () => raft[SETTERS[option]](isOn));
      this.#flow.called(option === "groupCommit");
    }
    if (settings.groupCommit)
      this.#assignGroups([1, 2, 3, 4, 5].map(() => pick(chance, [0, 1, 1, 2])));
    settings.maxCommittedSizePerReadyBytes = pick(chance, [1, 24, 25, 50, 1_000, 1_000]);
    raft.setMaxCommittedSizePerReadyBytes(settings.maxCommittedSizePerReadyBytes);
    raft.setRandomizedElectionTimeoutTicks(ticks);
    this.#status = { ...this.#status, randomizedElectionTimeoutTicks: ticks };
  }

  #assignGroups(groups: readonly number[]): void {
    const assigned = groups.map((group, at) => [nodeId(at + 1), group] as const);
    this.#flow.groups = groups;
    this.#raft.clearCommitGroups();
    this.#call("call", () =>
      this.#raft.assignCommitGroups(assigned.filter(([, group]) => group > 0)),
    );
    this.#flow.called(true);
  }

  /** Runs up to `count` stages of the host, in any order. */
  #work(count: number): void {
    const host = this.#host;
    const mode = this.#settings.storageWrites ?? "sync";
    for (let left = count; left > 0; left--) {
      const waiting = STAGES.filter((stage) => host.workAt(stage) !== "none");
      if (waiting.length === 0) {
        this.#requests.mayBeRestoring = false;
        this.#node.idle(this.#status);
        return this.#readys.idle(this.#member.storage);
      }
      const free = waiting.filter((stage) => stage !== this.#heldStage);
      if (free.length === 0) return;
      const stage = pick(this.#chance, free);
      this.#input = `the stage "${stage}"`;
      this.#backlog = { wasWriting: !host.isIdle, wasApplying: this.#isApplying };
      host.run(stage);
      const isReport =
        stage === "advance" ||
        (mode !== "sync" && stage === "sync") ||
        (mode === "pipelined" && stage === "write");
      if (isReport) this.#check("stage", BLANK, "ok");
      if (stage === "write") this.#checkLog();
    }
  }

  get #isApplying(): boolean {
    return this.#host.workAt("apply") !== "none" || this.#host.workAt("advance") !== "none";
  }

  #took(ready: Ready | LightReady): void {
    this.#node.applying = ready.committedEntries.at(-1)?.index ?? this.#node.applying;
    if (!("number" in ready)) {
      this.#taken = ready.messages;
      return this.#readys.tookLight(ready);
    }
    this.#readys.took(ready, this.#backlog);
    this.#reads.took(ready.readStates);
    if (ready.snapshot !== null) this.#requests.requestedSnapshot = 0;
  }

  #check(kind: Turn["kind"], m: Message, result: StepResult, change?: ConfChangeV2): void {
    const before = this.#status;
    const after = (this.#status = this.#raft.status());
    const queued = this.#raft.queuedMessages;
    const sent = this.#taken.concat(queued).filter((each) => !this.#queued.includes(each));
    const turn = { kind, m, change, result, before, after, sent, events: this.#events };
    this.#requests.stepped(kind === "MsgProp", this.#isApplying);
    if (m.type === kind) this.#flow.stepped(m);
    else this.#flow.called(false, this.#taken);
    for (const spec of [this.#node, this.#links, this.#reads]) spec.check(turn);
    [this.#queued, this.#taken, this.#events] = [queued, [], []];
    // A snapshot or a membership change loses commit groups.
    if (after.confState.voters !== before.confState.voters && this.#flow.groups.length > 0)
      this.#assignGroups(this.#flow.groups);
  }

  /** Reads a random range, which may span compacted, stored and unstable entries. */
  #checkLog(): void {
    const { log } = this.#node;
    const { firstIndex } = this.#status;
    const lo = index(this.#chance.between(Math.max(0, firstIndex - 2), log.length));
    const hi = index(this.#chance.between(lo, log.length));
    const expect = (actual: unknown, expected: unknown, isCompacted: boolean): void => {
      if (!(isCompacted && actual === "compacted") && !isEqual(actual, expected))
        this.#differ(`the log from ${lo} to ${hi}`, actual, expected);
    };
    expect(this.#raft.termAt(lo), log[lo]?.term ?? "unavailable", lo < firstIndex - 1);
    expect(this.#raft.entries(lo, hi), log.slice(lo, hi), lo < firstIndex);
  }
}

function entryOf(bytes: readonly number[]): Entry {
  return { term: NO_TERM, index: NO_INDEX, type: "EntryNormal", data: Uint8Array.from(bytes) };
}
