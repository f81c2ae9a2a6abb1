import { NO_BYTES } from "../../../base/bytes.ts";
import { index, NO_INDEX, NO_NODE, NO_TERM, term } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import type { Draft, Entry, Message, RaftStatus, RawNode, Role } from "../../../raft/index.ts";
import { isFromLeader, isMember, isVoter } from "../../checkers/duties/raftHost.ts";
import { isQuorum } from "../../checkers/raft/quorum.ts";
import type { Settings } from "../../library/options.ts";
import { changed, isChange, isEqual, isLeased, sorted } from "../../library/spec.ts";
import { fits } from "./turn.ts";
import type { Differ, Turn } from "./turn.ts";

const NO_VOTES = { granted: [], rejected: [] };

const isCampaigning = (role: Role): boolean => role === "candidate" || role === "preCandidate";

/** Figure 2 of the Raft paper with etcd's additions: the status, log, responses and events after each input. */
export class NodeSpec {
  /** The node's log by index, including the compacted entries. */
  log: readonly Entry[] = [{ index: NO_INDEX, term: NO_TERM, type: "EntryNormal", data: NO_BYTES }];
  /** The log of each term's leader. */
  readonly logs = new Map<number, readonly Entry[]>();
  /** The last entry that was handed out to apply. */
  applying = 0;
  /** True from the restoring of a snapshot until the host is idle again. */
  mayBeRestoring = false;
  readonly #raft: RawNode;
  readonly #settings: Settings;
  readonly #differ: Differ;
  #requestedSnapshot = NO_INDEX;
  // The expected outcome of the current turn.
  #status: Draft<RaftStatus>;
  #sent: Partial<Message>[] = [];
  #event: object | null = null;

  constructor(raft: RawNode, settings: Settings, differ: Differ) {
    this.#raft = raft;
    this.#settings = settings;
    this.#differ = differ;
    this.#status = raft.status();
  }

  check(turn: Turn): void {
    const { kind, m, result, before, after, sent, events } = turn;
    const { applied, progress } = after;
    const status = (this.#status = { ...before, applied, progress });
    this.#sent = [];
    this.#event = null;
    if (result !== "stepPeerNotFound" && this.#acceptsTerm(m)) this.#react(turn);
    if (status.role === "leader") this.#lead(turn);
    status.lastIndex = index(this.log.length - 1);
    // A timeout of 0 means that the node has drawn a new one.
    status.randomizedElectionTimeoutTicks ||= after.randomizedElectionTimeoutTicks;
    if (!isEqual(after, status)) this.#differ("the status", after, status);
    const isRight =
      sent.length === this.#sent.length && this.#sent.every((one, at) => fits(sent[at]!, one));
    if (!isRight && status.role !== "leader") this.#differ("the messages", sent, this.#sent);
    if (this.#event !== null && !events.some((event) => fits(event, this.#event!)))
      this.#differ("the events", events, this.#event);
    if (result.endsWith("Dropped") && !/Prop|Read/.test(kind))
      this.#differ("the result", result, "ok");
  }

  /** Called when the host has reported all writes, so that the node's own vote and entries count. */
  idle({ id, role, votes, progress, lastIndex }: RaftStatus): void {
    const own = progress.find((peer) => peer.id === id && peer.state === "replicate");
    this.mayBeRestoring = false;
    if (own && own.match !== lastIndex) this.#differ("its own match index", own.match, lastIndex);
    if (isCampaigning(role) && !votes.granted.includes(id)) this.#differ("the votes", votes, id);
  }

  #acceptsTerm(m: Message): boolean {
    const { type, from: to } = m;
    const status = this.#status;
    const { preVote, checkQuorum } = this.#settings;
    if (m.term === NO_TERM || m.term === status.term) return true;
    if (m.term < status.term) {
      if (type === "MsgPreVote")
        this.#sent.push({ type: "MsgPreVoteResp", to, term: status.term, reject: true });
      if ((type === "MsgApp" || type === "MsgHeartbeat") && (preVote || checkQuorum))
        this.#sent.push({ type: "MsgAppResp", to, term: status.term });
      return false;
    }
    if (type.endsWith("Vote") && isLeased(m, status, this.#settings)) return false;
    if (type === "MsgPreVote" || (type === "MsgPreVoteResp" && !m.reject)) return true;
    Object.assign(status, { term: m.term, vote: NO_NODE });
    this.#become("follower");
    return true;
  }

  #react(turn: Turn): void {
    const { kind, m, after, sent } = turn;
    const status = this.#status;
    const { id, role } = status;
    if (isFromLeader(m)) return this.#follow(m);
    switch (kind) {
      case "tick":
        return this.#tick(turn);
      case "MsgHup":
        return this.#stand(turn, this.#settings.preVote);
      case "MsgTimeoutNow":
        return role === "follower" ? this.#stand(turn, false) : undefined;
      case "MsgVote":
      case "MsgPreVote":
        return this.#vote(turn);
      case "MsgVoteResp":
      case "MsgPreVoteResp":
        if (role !== (kind === "MsgVoteResp" ? "candidate" : "preCandidate")) return;
        this.#count(m.from, m.reject);
        return this.#learn(m);
      case "stage": {
        // The node's own vote arrives with the write of one of its Readys.
        const hasVote = after.role !== role || !isEqual(after.votes, status.votes);
        return hasVote && isCampaigning(role) ? this.#count(id, false) : undefined;
      }
      case "applyConfChange":
        Object.assign(status, { confState: after.confState, leadTransferee: after.leadTransferee });
        return after.role === role ? undefined : this.#become("follower");
      case "MsgForgetLeader":
        if (role === "follower" && this.#settings.readOnly !== "leaseBased") status.lead = NO_NODE;
        return;
      default:
        // `RequestRules` checks which requests are forwarded or made.
        if (role !== "follower" || kind.endsWith("Resp")) return;
        this.#sent = sent.map(({ type }) => (/Prop|Read/.test(type) ? { term: NO_TERM } : {}));
        this.#requestedSnapshot = sent[0]?.requestSnapshot ?? this.#requestedSnapshot;
    }
  }

  #become(role: Role): void {
    const status = this.#status;
    Object.assign(status, { role, lead: role === "leader" ? status.id : NO_NODE, votes: NO_VOTES });
    if (role === "preCandidate") return;
    status.electionElapsedTicks = status.heartbeatElapsedTicks = 0;
    status.randomizedElectionTimeoutTicks = 0;
    status.leadTransferee = NO_NODE;
    status.pendingConfIndex = role === "leader" ? status.lastIndex : NO_INDEX;
    if (role !== "follower") this.#requestedSnapshot = NO_INDEX;
  }

  #tick(turn: Turn): void {
    const status = this.#status;
    const { electionTicks, heartbeatTicks, checkQuorum, preVote } = this.#settings;
    const ticks = ++status.electionElapsedTicks;
    if (status.role !== "leader") {
      if (ticks < status.randomizedElectionTimeoutTicks || !this.#isPromotable(turn)) return;
      status.electionElapsedTicks = 0;
      return this.#stand(turn, preVote);
    }
    status.heartbeatElapsedTicks = (status.heartbeatElapsedTicks + 1) % heartbeatTicks;
    if (ticks < electionTicks) return;
    Object.assign(status, { electionElapsedTicks: 0, leadTransferee: NO_NODE });
    const isActive = (voter: NodeId): boolean =>
      turn.before.progress.some(({ id, recentActive }) => id === voter && recentActive);
    if (checkQuorum && !isQuorum(status.confState, isActive)) this.#become("follower");
  }

  #isPromotable({ kind, after, events }: Turn): boolean {
    const { id, confState, applied, firstIndex } = this.#status;
    if (!isVoter(confState, id) || applied < firstIndex - 1) return false;
    if (!this.mayBeRestoring) return true;
    // The status does not show a pending snapshot that ends at the applied index.
    if (kind === "tick") return after.electionElapsedTicks === 0;
    return !events.some((event) => event.kind === "campaignUnpromotable");
  }

  #stand(turn: Turn, isPreVote = false): void {
    const { role, commit } = this.#status;
    if (role !== "leader" && this.#isPromotable(turn) && !this.#hasUnappliedChange(commit))
      this.#campaign(isPreVote);
  }

  #campaign(isPreVote: boolean): void {
    const status = this.#status;
    const { id, confState, lastIndex } = status;
    const request = { term: term(status.term + 1), index: lastIndex, logTerm: this.#lastTerm };
    this.#become(isPreVote ? "preCandidate" : "candidate");
    if (!isPreVote) Object.assign(status, { term: request.term, vote: id });
    for (const to of sorted(new Set([...confState.voters, ...confState.votersOutgoing])))
      if (to !== id)
        this.#sent.push({ type: isPreVote ? "MsgPreVote" : "MsgVote", to, ...request });
  }

  /** `RequestRules` checks whether the vote is granted. */
  #vote({ m, sent }: Turn): void {
    const status = this.#status;
    const { type, from } = m;
    const isGranted = sent[0]?.reject === false;
    const candidate = { type, from, candidateTerm: m.logTerm, candidateIndex: m.index };
    const own = { lastTerm: this.#lastTerm, lastIndex: status.lastIndex, vote: status.vote };
    const kind = isGranted ? "voteCast" : "voteRejected";
    this.#event = { kind, ...candidate, ...own, term: status.term };
    if (!isGranted && status.term === NO_TERM) return;
    const response = type === "MsgVote" ? "MsgVoteResp" : "MsgPreVoteResp";
    this.#sent.push({ type: response, to: from, term: isGranted ? m.term : status.term });
    if (!isGranted) this.#learn(m);
    else if (type === "MsgVote") Object.assign(status, { vote: from, electionElapsedTicks: 0 });
  }

  #count(from: NodeId, isRejected: boolean): void {
    const { votes, role, confState } = this.#status;
    const isFirst = !votes.granted.includes(from) && !votes.rejected.includes(from);
    const granted = sorted(votes.granted.concat(isFirst && !isRejected ? from : []));
    const rejected = sorted(votes.rejected.concat(isFirst && isRejected ? from : []));
    const count = (ids: NodeId[]): number => ids.filter((id) => isVoter(confState, id)).length;
    this.#status.votes = { granted, rejected };
    this.#event = { kind: "votesCounted", granted: count(granted), rejected: count(rejected) };
    if (!isQuorum(confState, (id) => !rejected.includes(id))) return this.#become("follower");
    if (!isQuorum(confState, (id) => granted.includes(id))) return;
    if (role === "preCandidate") this.#campaign(false);
    else this.#become("leader");
  }

  #learn({ commit, commitTerm }: Message): void {
    const status = this.#status;
    const isNews = commit > status.commit && this.log[commit]?.term === (commitTerm ?? -1);
    if (!isNews || status.role === "leader") return;
    status.commit = commit;
    if (status.role !== "follower" && this.#hasUnappliedChange(commit)) this.#become("follower");
  }

  #follow(m: Message): void {
    const status = this.#status;
    const { from: to, index: previous, logTerm, entries } = m;
    const { log } = this;
    const respond = (fields: Partial<Message>): void =>
      void this.#sent.push({ type: "MsgAppResp", to, term: m.term, reject: false, ...fields });
    if (status.role !== "follower") this.#become("follower");
    Object.assign(status, { lead: to, electionElapsedTicks: 0 });
    if (m.type === "MsgHeartbeat") status.commit = index(Math.max(status.commit, m.commit));
    if (m.type === "MsgSnap") {
      this.#install(m);
      respond({ index: status.commit });
    } else if (this.#requestedSnapshot > 0) {
      const end = { rejectHint: status.lastIndex, logTerm: this.#lastTerm };
      respond({
        reject: true,
        index: status.commit,
        requestSnapshot: this.#requestedSnapshot,
        ...end,
      });
    } else if (m.type === "MsgHeartbeat") respond({ type: "MsgHeartbeatResp", context: m.context });
    else if (previous < status.commit) respond({ index: status.commit });
    else if (log[previous]?.term === logTerm) {
      const end = index(previous + entries.length);
      const source = this.logs.get(m.term)!;
      if (log[end]?.term !== source[end]!.term) this.log = source.slice(0, end + 1);
      status.commit = index(Math.max(status.commit, Math.min(m.commit, end)));
      respond({ index: end });
    } else {
      const hint = log.findLast((entry) => entry.index <= previous && entry.term <= logTerm)!;
      respond({ reject: true, index: previous, rejectHint: hint.index, logTerm: hint.term });
    }
  }

  #install(m: Message): void {
    const status = this.#status;
    const { index: at, term: lastTerm, confState } = m.snapshot!.metadata;
    const isRequested = this.#requestedSnapshot > 0 && at >= this.#requestedSnapshot;
    if (at < status.commit + (isRequested ? 0 : 1) || !isMember(confState, status.id)) return;
    if (this.#hasUnappliedChange(this.applying)) return;
    status.commit = at;
    if (!isRequested && this.log[at]?.term === lastTerm) return;
    this.log = this.logs.get(m.term)!.slice(0, at + 1);
    Object.assign(status, { confState, firstIndex: at + 1 });
    this.#requestedSnapshot = NO_INDEX;
    this.mayBeRestoring = true;
    this.#event = { kind: "snapshotRestored", snapshotIndex: at };
  }

  /** Adopts the commits, entries and transfers that `FlowRules` and `RequestRules` have checked. */
  #lead({ kind, change, result, before, after, events }: Turn): void {
    const status = this.#status;
    if (kind === "MsgAppResp" || !kind.startsWith("Msg")) status.commit = after.commit;
    if (kind === "MsgTransferLeader" && after.leadTransferee !== before.leadTransferee) {
      status.leadTransferee = after.leadTransferee;
      if (after.leadTransferee !== NO_NODE) status.electionElapsedTicks = 0;
    }
    const hasAppended = after.lastIndex > before.lastIndex;
    if (!hasAppended && events.some((event) => event.kind === "autoLeaveProposed"))
      this.#event = { kind: "autoLeaveDropped" };
    if (!hasAppended) return;
    const added = this.#raft.entries(index(before.lastIndex + 1), index(after.lastIndex + 1));
    this.log = this.log.concat(added as readonly Entry[]);
    this.logs.set(status.term, this.log);
    const pendingIndex = status.pendingConfIndex;
    status.pendingConfIndex = (added as Entry[]).findLast(isChange)?.index ?? pendingIndex;
    if (change === undefined || result !== "ok") return;
    const { applied, confState } = before;
    const isJoint = confState.votersOutgoing.length > 0;
    if (pendingIndex > applied)
      this.#event = { refusal: { kind: "unapplied", pendingIndex, applied } };
    else if (isJoint === change.changes.length > 0)
      this.#event = { refusal: { kind: isJoint ? "joint" : "notJoint" } };
    else if (changed(confState, change) === null) this.#event = { kind: "confChangeIgnored" };
  }

  #hasUnappliedChange(last: number): boolean {
    const { applied, firstIndex } = this.#status;
    return this.log.slice(Math.max(applied + 1, firstIndex), last + 1).some(isChange);
  }

  get #lastTerm(): Entry["term"] {
    return this.log.at(-1)!.term;
  }
}
