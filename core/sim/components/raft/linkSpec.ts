import { nodeName } from "../../../base/format.ts";
import type { NodeId } from "../../../base/ids.ts";
import type { MemoryStorage, Message, ProgressState, ProgressStatus } from "../../../raft/index.ts";
import { isMember, isVoter } from "../../checkers/duties/raftHost.ts";
import type { Settings } from "../../library/options.ts";
import type { NodeSpec } from "./nodeSpec.ts";
import { fits } from "./turn.ts";
import type { Differ, Turn } from "./turn.ts";

/** The least that makes an append worth sending. */
type Due = "nothing" | "entries" | "anything";

/** The leader's view of one follower. */
class Link {
  state: ProgressState = "probe";
  match = 0;
  next: number;
  paused = false;
  pendingSnapshot = 0;
  recentActive: boolean;
  requestedSnapshot = 0;
  /** The commit index that the follower has been sent and can use. */
  sentCommit = 0;

  constructor(next: number, recentActive: boolean) {
    this.next = next;
    this.recentActive = recentActive;
  }

  /** Continues after the last entry that the follower is known or assumed to have. */
  enter(state: ProgressState, last: number): void {
    Object.assign(this, { state, next: last + 1, paused: state === "snapshot" });
    this.pendingSnapshot = state === "snapshot" ? last : 0;
    if (state !== "replicate") this.sentCommit = Math.min(this.sentCommit, last);
  }
}

/** The state machine of "Progress" in etcd's design.md: what a leader sends each follower, and when. */
export class LinkSpec {
  readonly #node: NodeSpec;
  readonly #storage: MemoryStorage;
  readonly #settings: Settings;
  readonly #differ: Differ;
  #links = new Map<NodeId, Link>();

  constructor(node: NodeSpec, storage: MemoryStorage, settings: Settings, differ: Differ) {
    this.#node = node;
    this.#storage = storage;
    this.#settings = settings;
    this.#differ = differ;
  }

  check(turn: Turn): void {
    const { kind, m, before, after } = turn;
    if (after.role !== "leader") return;
    if (before.role !== "leader" || kind === "applyConfChange") this.#relink(turn);
    for (const peer of after.progress) {
      const link = this.#links.get(peer.id);
      if (link === undefined) continue;
      const isSender = m.from === peer.id && (m.term === 0 || m.term === after.term);
      const due = isSender ? this.#receive(link, turn) : "nothing";
      const isChecking = kind === "tick" && after.electionElapsedTicks === 0;
      if (isChecking && this.#settings.checkQuorum) link.recentActive = false;
      this.#checkSent(link, peer, this.#dueToAll(turn) ?? due, turn);
      const { state, match, next, paused, pendingSnapshot, recentActive } = link;
      const expected = { state, match, next, paused, pendingSnapshot, recentActive };
      if (!fits<object>(peer, expected)) this.#differ("the progress", peer, expected);
    }
  }

  /** A node that is removed and added again counts as new, unless it is still an outgoing voter. */
  #relink({ change, before, after }: Turn): void {
    const links = new Map<NodeId, Link>();
    for (const peer of after.progress) {
      const { id } = peer;
      const isRemoved =
        !after.confState.votersOutgoing.includes(id) &&
        change?.changes.some((one) => one.nodeId === id && one.type === "ConfChangeRemoveNode");
      const own = { state: "replicate", match: before.lastIndex, recentActive: true } as const;
      if (id === after.id) {
        if (!change && !fits(peer, own)) this.#differ("its own progress", peer, own);
      } else if (!change) links.set(id, new Link(before.lastIndex + 1, false));
      else links.set(id, (!isRemoved && this.#links.get(id)) || new Link(after.lastIndex, true));
    }
    this.#links = links;
  }

  #dueToAll({ kind, before, after }: Turn): Due | null {
    const isSkipped = (kind === "MsgAppResp" || kind === "stage") && !this.#sendsCommit(before);
    if (after.lastIndex > before.lastIndex) return "anything";
    if (after.commit > before.commit && !isSkipped) return "anything";
    return kind === "applyConfChange" && isVoter(after.confState, after.id) ? "entries" : null;
  }

  #sendsCommit({ pendingConfIndex, applied }: Turn["before"]): boolean {
    return !this.#settings.skipBroadcastCommit || pendingConfIndex > applied;
  }

  #receive(link: Link, turn: Turn): Due {
    const { kind, m, before, after } = turn;
    const { state, match } = link;
    if (kind === "MsgAppResp" || kind === "MsgHeartbeatResp") link.recentActive = true;
    if (kind === "MsgAppResp")
      return m.reject ? this.#reject(link, turn) : this.#accept(link, turn);
    if (kind === "MsgHeartbeatResp") link.paused = state === "snapshot";
    if (kind === "MsgUnreachable" && state === "replicate") link.enter("probe", match);
    if (kind === "MsgSnapStatus" && state === "snapshot") {
      link.enter("probe", Math.max(match, m.reject ? 0 : link.pendingSnapshot));
      Object.assign(link, { paused: true, requestedSnapshot: 0 });
    }
    const isBehind = match < after.lastIndex;
    const isTransferee = after.leadTransferee === m.from && before.leadTransferee !== m.from;
    const isDue =
      kind === "MsgHeartbeatResp" ? isBehind || state === "probe" : isTransferee && isBehind;
    return isDue ? "anything" : "nothing";
  }

  #reject(link: Link, { m, after }: Turn): Due {
    const { state, match, next } = link;
    const { index: at, rejectHint, logTerm, requestSnapshot = 0 } = m;
    if (state === "replicate") {
      if (at < match + (requestSnapshot > 0 ? 0 : 1)) return "nothing";
      link.enter("probe", match);
    } else if (requestSnapshot === 0) {
      if (at !== next - 1) return "nothing";
      // An entry may match unless its term is known, and higher than any that the follower has up to the hint.
      const hint = this.#node.log.findLastIndex(
        ({ index, term }) =>
          index <= rejectHint && (logTerm === 0 || term <= logTerm || index < after.firstIndex - 1),
      );
      link.next = 1 + Math.max(match, Math.min(at - 1, hint));
      link.sentCommit = Math.min(link.sentCommit, link.next - 1);
    }
    link.requestedSnapshot ||= requestSnapshot;
    link.paused = state === "snapshot";
    return "anything";
  }

  #accept(link: Link, { m, before, after, sent }: Turn): Due {
    const { state, match, pendingSnapshot, requestedSnapshot } = link;
    const isAwaited =
      state === "probe"
        ? m.index === match
        : state === "snapshot" && requestedSnapshot > 0 && m.index >= pendingSnapshot;
    if (m.index <= match && !isAwaited) return "nothing";
    if (m.index > match)
      Object.assign(link, { match: m.index, next: Math.max(link.next, m.index + 1) });
    if (state === "replicate") link.paused = false;
    else if (state === "probe" || link.match + 1 >= after.firstIndex) {
      link.enter("replicate", link.match);
      if (state === "snapshot") link.requestedSnapshot = 0;
    }
    const mustCall = after.leadTransferee === m.from && link.match === after.lastIndex;
    if (mustCall !== sent.some(({ type }) => type === "MsgTimeoutNow"))
      this.#differ("the messages", sent, mustCall ? "a MsgTimeoutNow" : "no MsgTimeoutNow");
    const lacksCommit = link.sentCommit < Math.min(after.commit, link.next - 1);
    return lacksCommit && this.#sendsCommit(before) ? "anything" : "entries";
  }

  #checkSent(link: Link, peer: ProgressStatus, due: Due, { kind, after, sent }: Turn): void {
    const own = sent.filter(({ to }) => to === peer.id);
    const carriers = own.filter(({ type }) => type === "MsgApp" || type === "MsgSnap");
    const expected =
      due === "nothing" || link.paused ? undefined : this.#next(link, peer, due, after);
    // A stage may report several writes, each of which commits entries.
    const isRepeated = kind !== "stage" && carriers.some((m, at) => at > 0 && !m.entries.length);
    if (carriers[0]?.type !== expected || isRepeated)
      this.#differ(`the messages to ${nodeName(peer.id)}`, carriers, expected ?? "none");
    for (const m of own) {
      const commit = m.type === "MsgApp" ? after.commit : Math.min(link.match, after.commit);
      const isWrong = m.type === "MsgApp" && m.index !== link.next - 1;
      if (
        isWrong ||
        (kind !== "stage" && /^Msg(App|Heartbeat)$/.test(m.type) && m.commit !== commit)
      )
        this.#differ("the message", m, { index: link.next - 1, commit });
      this.#record(link, m, peer.inflightFull);
    }
    const mustBeat = kind === "MsgBeat" || (kind === "tick" && after.heartbeatElapsedTicks === 0);
    if ((mustBeat || kind === "tick") && own.length !== Number(mustBeat))
      this.#differ(`the heartbeats to ${nodeName(peer.id)}`, own, Number(mustBeat));
  }

  /** The type of the first message that the follower is due, if any. */
  #next(
    link: Link,
    { id, inflightFull, next }: ProgressStatus,
    due: Due,
    { firstIndex, lastIndex }: Turn["after"],
  ): Message["type"] | undefined {
    if (link.requestedSnapshot > 0 || link.next < firstIndex) {
      const { index, confState } = this.#storage.snapshot().metadata;
      const isUsable = index >= link.requestedSnapshot && isMember(confState, id);
      return link.recentActive && isUsable ? "MsgSnap" : undefined;
    }
    const wasFull = inflightFull && next === link.next;
    return due === "anything" || (link.next <= lastIndex && !wasFull) ? "MsgApp" : undefined;
  }

  #record(link: Link, { type, entries, commit, snapshot }: Message, isFull: boolean): void {
    if (snapshot !== null) {
      link.sentCommit = snapshot.metadata.index;
      link.enter("snapshot", snapshot.metadata.index);
    }
    if (type === "MsgApp" || type === "MsgHeartbeat") link.sentCommit = commit;
    if (type !== "MsgApp") return;
    link.paused = link.state === "probe" ? entries.length > 0 : isFull;
    if (link.state === "replicate") link.next += entries.length;
  }
}
