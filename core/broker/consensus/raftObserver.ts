import { assert } from "../../base/assert.ts";
import { NO_INDEX, NO_NODE, NO_TERM } from "../../base/ids.ts";
import type { NodeId, Term } from "../../base/ids.ts";
import { decodeEntryData } from "../../metadata/codec.ts";
import type { Message } from "../../raft/message.ts";
import type { RawNode } from "../../raft/rawNode.ts";
import type { Ready } from "../../raft/ready.ts";
import type { Role } from "../../raft/role.ts";
import type { RaftDecision, RaftDetail, RaftEvent, RaftTrace } from "../../raft/trace.ts";
import type { BrokerConfig } from "../config.ts";
import type { BrokerEvent, RoleCause } from "../event.ts";
import { nodeOfMember } from "./memberId.ts";
import type { Outbox } from "../outbox.ts";

/** An input that Raft has handled. */
export type RaftStimulus =
  | { readonly kind: "tick" | "timeOut" | "propose" | "advance" }
  | { readonly kind: "message"; readonly message: Message };

type ObservedConfig = Pick<BrokerConfig, "raftTrace" | "onDecisions">;

/** Turns the trace of one Raft group into broker events. Created only if the host observes the group. */
export class RaftObserver implements RaftTrace {
  readonly #raft: () => RawNode;
  readonly #out: Outbox | null;
  readonly #isMetadata: boolean;
  readonly #config: ObservedConfig;
  /** The trace since the last input. */
  #decisions: RaftDecision[] = [];
  /** The last values reported, from which an event takes its `from`. */
  #role: Role = "follower";
  #term = NO_TERM;
  #lead = NO_NODE;
  #commit = NO_INDEX;
  #lastIndex = NO_INDEX;
  /** Votes and a truncation are reported with the Ready that carries them out. */
  #votes: BrokerEvent[] = [];
  #conflict: RaftDecision | undefined;

  /** `raft` is a function because the node needs its trace first. */
  constructor(
    raft: () => RawNode,
    out: Outbox | null,
    config: ObservedConfig,
    isMetadata: boolean,
  ) {
    this.#raft = raft;
    this.#out = out;
    this.#config = config;
    this.#isMetadata = isMetadata;
  }

  event(event: RaftEvent): void {
    if (this.#isMetadata) this.#config.raftTrace?.event(event);
    this.#decisions.push(event);
    if (event.kind !== "started") return;
    this.#decisions = [];
    this.#term = event.term;
    this.#commit = event.commit;
    this.#lastIndex = event.lastIndex;
  }

  detail(detail: RaftDetail): void {
    if (this.#isMetadata) this.#config.raftTrace?.detail?.(detail);
    this.#decisions.push(detail);
  }

  /** Reports what Raft decided outside any input, as for a read, so that it is not attributed to `message`. */
  before(message: Message | null = null): void {
    if (message !== null) this.after(ADVANCE);
  }

  after(stimulus: RaftStimulus): void {
    const decisions = this.#decisions;
    if (decisions.length === 0) return;
    this.#decisions = [];
    if (stimulus.kind === "message") this.#config.onDecisions?.(decisions);
    const out = this.#out;
    if (out === null) return;
    let trigger: RaftDecision | undefined;
    for (const decision of decisions) {
      if (TRIGGERS.has(decision.kind)) trigger = decision;
      const role = ROLES[decision.kind];
      if (role === undefined || !("term" in decision)) this.#report(decision);
      else this.#became(role, decision.term, trigger, stimulus);
    }
    // Code from the Workshop may assign these two without a trace.
    const { term, lead, commit, id } = this.#raft();
    if (lead !== this.#lead && lead !== NO_NODE && lead !== id) {
      out.event({ kind: "leaderLearned", leader: nodeOfMember(lead), term });
    }
    if (commit > this.#commit) {
      const decision = decisions.findLast(({ kind }) => kind === "commitAdvanced");
      out.event({ kind: "committed", from: this.#commit, to: commit, decision });
    }
    this.#lead = lead;
    this.#commit = commit;
  }

  #became(to: Role, term: Term, decision: RaftDecision | undefined, stimulus: RaftStimulus): void {
    const from = this.#role;
    if (term > this.#term) {
      this.#out?.event({ kind: "termRaised", from: this.#term, to: term, decision });
      // The same node may lead the new term, which is news too.
      this.#lead = NO_NODE;
    }
    this.#term = term;
    this.#role = to;
    if (from === "follower" && to === "follower") return;
    const cause = roleCause(from, to, decision, stimulus);
    if (from === to) this.#out?.event({ kind: "campaignRepeated", role: to, term, cause });
    else this.#out?.event({ kind: "roleChanged", from, to, term, cause, decision });
  }

  #report(decision: RaftDecision): void {
    switch (decision.kind) {
      case "voteCast":
        return void this.#votes.push({ kind: "voteGranted", ...ballotOf(decision) });
      case "voteRejected": {
        const { reason } = decision;
        assert(reason !== "lowerPriority", "brokers have no election priority");
        return void this.#votes.push({ kind: "voteRefused", ...ballotOf(decision), reason });
      }
      case "voteIgnored":
        return this.#out?.event({
          kind: "voteRefused",
          ...ballotOf(decision),
          reason: "leaderStillHeard",
        });
      case "lowerTermIgnored":
        if (decision.type !== "MsgVote") return;
        return this.#out?.event({
          kind: "voteRefused",
          ...ballotOf(decision),
          reason: "staleTerm",
        });
      case "conflictFound":
        this.#conflict = decision;
        return;
      case "appendRejected":
      case "commitWithheld":
        return this.#out?.event({ kind: "raftDeclined", decision });
      default:
    }
  }

  /** Emits events for the entries that a Ready appends or overwrites, and for its vote responses. */
  readyTaken(ready: Ready): void {
    const out = this.#out;
    if (out === null) return;
    const { number, entries, snapshot, mustSync } = ready;
    const { role, term } = this.#raft();
    if (snapshot !== null) this.#lastIndex = snapshot.metadata.index;
    const fromIndex = entries[0]?.index;
    if (fromIndex !== undefined && fromIndex <= this.#lastIndex) {
      out.event({
        kind: "logTruncated",
        fromIndex,
        toIndex: this.#lastIndex,
        decision: this.#conflict,
      });
    }
    this.#conflict = undefined;
    this.#lastIndex = entries.at(-1)?.index ?? this.#lastIndex;
    for (const entry of entries) {
      if (role !== "leader" || entry.term !== term) continue;
      const { index, type: entryType, data } = entry;
      const isCommand = this.#isMetadata && entryType === "EntryNormal" && data.length > 0;
      const decoded = isCommand ? decodeEntryData(data) : null;
      const command = decoded?.ok === true ? decoded.command : null;
      out.event({
        kind: "entryProposed",
        index,
        term,
        entryType,
        command,
        ...(!this.#isMetadata && { data }),
      });
    }
    for (const vote of this.#votes.splice(0)) out.event(vote);
    out.event({
      kind: "readyTaken",
      number,
      entryCount: entries.length,
      mustSync,
      ...(mustSync && { ready }),
    });
  }
}

const ADVANCE: RaftStimulus = { kind: "advance" };

const ROLES: Partial<Record<RaftDecision["kind"], Role>> = {
  becameFollower: "follower",
  becamePreCandidate: "preCandidate",
  becameCandidate: "candidate",
  becameLeader: "leader",
};

/** The decisions that lead to a new role. Without one, a campaign was started by a timeout. */
const TRIGGERS: ReadonlySet<RaftDecision["kind"]> = new Set([
  "higherTermReceived",
  "leaderFound",
  "lostQuorum",
  "timeoutNowReceived",
  "votesCounted",
]);

const FROM_LEADER: ReadonlySet<Message["type"]> = new Set(["MsgApp", "MsgHeartbeat", "MsgSnap"]);

function roleCause(
  from: Role,
  to: Role,
  trigger: RaftDecision | undefined,
  stimulus: RaftStimulus,
): RoleCause {
  switch (trigger?.kind) {
    case "higherTermReceived":
      return from !== "leader" && FROM_LEADER.has(trigger.type) ? "leaderFound" : "higherTerm";
    case "leaderFound":
      return "leaderFound";
    case "lostQuorum":
      return "quorumLost";
    case "timeoutNowReceived":
      return "askedToTakeOver";
    default:
      if (to === "follower") return "electionLost";
      if (trigger !== undefined) return to === "leader" ? "electionWon" : "preVoteWon";
      return stimulus.kind === "timeOut" ? "askedToTimeOut" : "electionTimeout";
  }
}

function ballotOf(
  decision: Extract<RaftDecision, { messageTerm: Term; from: NodeId }>,
): Omit<Extract<BrokerEvent, { kind: "voteGranted" }>, "kind"> {
  const { from, messageTerm: term, type } = decision;
  return { candidate: nodeOfMember(from), term, preVote: type === "MsgPreVote", decision };
}
