import { equalBytes, NO_BYTES } from "../../base/bytes.ts";
import type { NodeId } from "../../base/ids.ts";
import type { Message, RaftStatus, RawNode } from "../../raft/index.ts";
import { memberName } from "../raft/quorum.ts";
import { RAFT_ON_TIME } from "../rules.ts";
import { ElectionDuties } from "./electionDuties.ts";
import { LeaderDuties } from "./leaderDuties.ts";
import { isFromLeader, isMember } from "./raftHost.ts";
import type { Fail, Inputs, Owe, RaftHost, SharedStage, Turn } from "./raftHost.ts";

/** A message that a node must send before it is idle. */
interface Owed {
  readonly to: NodeId;
  readonly what: string;
  readonly fits: (message: Message) => boolean;
}

/**
 * Checks that one incarnation of a Raft node does what Figure 2 of the Raft paper requires of it. A change of
 * state is due in the step that causes it, and a message before the node is idle, so no deadline has to pass.
 */
export class RaftDuties {
  readonly inputs: Inputs = { message: null, isCertain: true, isTick: false, isCommand: false };
  readonly #raft: RawNode;
  readonly #host: RaftHost;
  readonly #fail: Fail;
  readonly #election: ElectionDuties;
  #leader: LeaderDuties | null = null;
  #status: RaftStatus;
  #owed: Owed[] = [];
  /** Whether the log had the entry that precedes those of the append in the current step. */
  #hadPrevious = false;
  /** A host passes a change of this setting on by its next tick. */
  #hasPreVote = false;
  /** False from a step that changed something until the node has been checked while idle. */
  #isSettled = true;
  /** True in a step in which the host withholds a tick, but may still start a leadership transfer. */
  isTickSkipped = false;

  /** `transfers` is shared by the group; see `ElectionDuties`. */
  constructor(raft: RawNode, host: RaftHost, transfers: Set<string>, fail: Fail) {
    this.#raft = raft;
    this.#host = host;
    this.#fail = fail;
    this.#status = raft.status();
    this.#election = new ElectionDuties(raft, host, transfers, this.#owe, fail);
  }

  readonly #owe: Owe = (to, what, fits) => void this.#owed.push({ to, what, fits });

  receiving(message: Message, isCertain: boolean): void {
    // Raft ignores the responses of nodes that have left.
    if (message.type.endsWith("Resp") && !isMember(this.#status.confState, message.from)) return;
    this.inputs.message = message;
    this.inputs.isCertain = isCertain;
    this.#hadPrevious =
      message.type === "MsgApp" && this.#raft.termAt(message.index) === message.logTerm;
  }

  stepped(): void {
    const { message, isCertain, isTick, isCommand } = this.inputs;
    const before = this.#status;
    const hasInput = message !== null || isTick || isCommand || this.isTickSkipped;
    if (!hasInput && this.#isSettled && !hasChanged(before, this.#raft)) return;
    const after = (this.#status = this.#raft.status());
    const turn = { message, isCertain, isTick, isCommand, before, after };
    if (isTick || isCommand) this.#hasPreVote = this.#host.preVote;
    if (after.term !== before.term) this.#owed = [];
    this.#election.stepped(turn);
    if (message !== null && isCertain && isFromLeader(message)) this.#follow(message, turn);
    this.#leader?.stepped(turn, this.#isSettled);
    if (after.role !== "leader") this.#leader = null;
    else if (this.#leader === null || after.term !== before.term)
      this.#leader = new LeaderDuties(this.#raft, after, this.#host, this.#owe, this.#fail);
    this.#isSettled = false;
  }

  sending(to: NodeId, message: Message): void {
    // A message may fit several goals, and nothing tells which of them it was meant for.
    if (this.#owed.length > 0)
      this.#owed = this.#owed.filter((owed) => owed.to !== to || !owed.fits(message));
    this.#election.sending(to, message, this.inputs);
    if (message.term === this.#status.term) this.#leader?.sending(to, message);
  }

  /** `peer` is the broker at the other end. */
  sharedHeartbeat(stage: SharedStage, peer: NodeId): void {
    if (stage === "received") this.#election.heardFromLeader();
    else this.#leader?.sharedHeartbeat(stage, peer);
  }

  /** Called once the messages of a step have left. */
  released(): void {
    const { inputs } = this;
    inputs.message = null;
    inputs.isTick = inputs.isCommand = this.isTickSkipped = false;
    if (this.#isSettled) return;
    if (!this.#host.isIdle) return this.#checkReadyTaken();
    this.#isSettled = true;
    const { applied, commit, term } = this.#status;
    for (const { to, what } of this.#owed.splice(0)) {
      if (this.#host.reaches(to)) this.#late(`owes ${memberName(to)} ${what}`, { term });
    }
    if (applied < commit)
      this.#late(`has not applied the committed entry ${applied + 1}`, { position: applied + 1 });
    this.#election.idle(this.#status);
    this.#leader?.idle(this.#status);
  }

  /** A leader is exempt, because its host may propose after the loop has run. */
  #checkReadyTaken(): void {
    const { role, term } = this.#status;
    if (role === "leader" || this.#host.canTakeReady !== true) return;
    const owed = this.#owed.find(({ to }) => this.#host.reaches(to));
    if (owed === undefined) return;
    const text = `owes ${memberName(owed.to)} ${owed.what}, but leaves its Ready waiting for no reason`;
    this.#fail(RAFT_ON_TIME, text, { term });
  }

  #follow(message: Message, { before, after }: Turn): void {
    const { type, from, term, commit, context } = message;
    if (term < before.term) {
      // A leader ignores this node's vote requests, or never gets any, so only a response lets it rejoin.
      const { checkQuorum, preVote } = this.#host;
      if (type !== "MsgSnap" && (checkQuorum || (preVote && this.#hasPreVote)))
        this.#owe(from, `a response with term ${before.term}`, (sent) => sent.term >= before.term);
    } else if (after.role !== "follower" || after.lead !== from) {
      const text = `did not follow ${memberName(from)} after a message from that leader of term ${term}`;
      this.#fail(RAFT_ON_TIME, text, { term });
    } else if (type === "MsgApp") {
      this.#append(message, before);
    } else if (type === "MsgSnap") {
      this.#install(message, before);
    } else {
      this.#requireCommit(commit);
      const echoes = (sent: Message): boolean =>
        sent.type === "MsgHeartbeatResp" &&
        equalBytes(sent.context ?? NO_BYTES, context ?? NO_BYTES);
      this.#owe(from, "a response to its heartbeat", echoes);
    }
  }

  #append({ from, index: previous, entries, commit }: Message, before: RaftStatus): void {
    // An append that starts among the committed entries is outdated, and the leader will send the rest again.
    if (previous < before.commit) return this.#oweAcknowledgment(from, previous);
    if (this.#hadPrevious) {
      this.#requireCommit(Math.min(commit, previous + entries.length));
      return this.#oweAcknowledgment(from, previous + entries.length);
    }
    const raft = this.#raft;
    const { lastIndex } = before;
    const lastTerm = raft.termAt(lastIndex);
    const isUsable = ({ rejectHint: hint, logTerm }: Message): boolean => {
      const isSameLog = raft.termAt(lastIndex) === lastTerm && hint >= raft.firstIndex;
      if (isSameLog && logTerm !== 0 && logTerm !== raft.termAt(hint)) return false;
      return hint >= before.commit && hint <= Math.min(previous, lastIndex);
    };
    this.#owe(
      from,
      `a rejection of its append after entry ${previous}, with a true hint`,
      (sent) =>
        sent.type === "MsgAppResp" && sent.reject && sent.index === previous && isUsable(sent),
    );
  }

  #install({ from, snapshot }: Message, { id, applied, commit }: RaftStatus): void {
    const { index: at, confState } = snapshot!.metadata;
    // A snapshot may have to wait for a membership change that is being applied.
    const isUsable = at <= commit || (applied === commit && isMember(confState, id));
    if (isUsable) this.#requireCommit(at);
    this.#oweAcknowledgment(from, isUsable ? at : 0);
  }

  #oweAcknowledgment(to: NodeId, at: number): void {
    this.#owe(
      to,
      `an acknowledgment of entry ${at}`,
      (sent) => sent.type === "MsgAppResp" && !sent.reject && sent.index >= at,
    );
  }

  #requireCommit(at: number): void {
    if (this.#raft.commit >= at) return;
    const text = `kept commit index ${this.#raft.commit} after its leader had reported entry ${at} as committed`;
    this.#fail(RAFT_ON_TIME, text, { position: at });
  }

  #late(text: string, site: Parameters<Fail>[2]): void {
    this.#fail(RAFT_ON_TIME, `is idle, but ${text}`, site);
  }
}

function hasChanged(before: RaftStatus, raft: RawNode): boolean {
  return (
    before.term !== raft.term ||
    before.role !== raft.role ||
    before.commit !== raft.commit ||
    before.applied !== raft.applied ||
    before.lastIndex !== raft.lastIndex
  );
}
