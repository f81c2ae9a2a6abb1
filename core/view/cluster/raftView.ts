import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import type { MetadataRead } from "../../broker/consensus/metadataRead.ts";
import type { RaftStatus } from "../../raft/status.ts";
import type { WorldEvent } from "../../sim/index.ts";
import type { RaftView, MetadataReadView, RejectionView } from "../model/raft.ts";
import { nodeName } from "../narration/richText.ts";
import { isSameList } from "../reuse.ts";
import type { WorldSource } from "../source.ts";
import { longestTicks } from "./nodeView.ts";

const READS_MAX = 6;

/** The newest state that any node has applied. */
interface Applied {
  readonly index: number;
  readonly topics: readonly string[];
  /** The entry with the followed partition's last record. */
  readonly recordIndex: number;
}

/** Builds `RaftView` from the events so far. */
export class RaftFold {
  #withheld: { readonly index: number; readonly term: number } | null = null;
  #preVote: boolean | null = null;
  #checkQuorum: boolean | null = null;
  #nodeCount = 0;
  #heldLearners: readonly string[] = [];
  #rejections: RaftView["rejections"] = {};
  #deposed: RaftView["deposed"];
  #depositions: RaftView["depositions"];
  #reads: readonly MetadataReadView[] = [];
  #applied: Applied = { index: 0, topics: [], recordIndex: 0 };
  /** Keyed by node and read number. */
  readonly #openReads = new Map<
    string,
    { readonly view: MetadataReadView; readonly applied: Applied }
  >();

  observe({ id, atUs, node, event }: WorldEvent, followed: string | null): void {
    switch (event.kind) {
      case "processStarted":
        this.#nodeCount = Math.max(this.#nodeCount, node);
        return;
      case "actionTaken": {
        const { action } = event;
        if (action.kind === "setPreVote") this.#preVote = action.on;
        if (action.kind === "setCheckQuorum") this.#checkQuorum = action.on;
        if (action.kind === "addLearner")
          this.#heldLearners = [...this.#heldLearners, nodeName(this.#nodeCount + 1)];
        if (action.kind === "promote")
          this.#heldLearners = this.#heldLearners.filter((one) => one !== nodeName(action.node));
        return;
      }
      case "voteRefused": {
        const { candidate, term, preVote, reason } = event;
        const rejection = { candidate: nodeName(candidate), term, preVote, reason };
        this.#rejections = { ...this.#rejections, [nodeName(node)]: rejection };
        return;
      }
      case "raftDeclined":
        if (event.decision?.kind === "commitWithheld") this.#withheld = event.decision;
        return;
      case "voteGranted":
        return this.#dropRejections((voter) => voter === nodeName(node));
      case "roleChanged":
        if (event.to === "leader") {
          this.#deposed = undefined;
          return;
        }
        if (event.from === "leader" && event.decision?.kind === "higherTermReceived") {
          const name = nodeName(node);
          this.#depositions = {
            ...this.#depositions,
            [name]: (this.#depositions?.[name] ?? 0) + 1,
          };
          this.#deposed = {
            node: name,
            by: nodeName(nodeOfMember(event.decision.from)),
            term: event.term,
          };
        }
        return this.#dropRejections((_, { candidate }) => candidate === nodeName(node));
      case "commandApplied": {
        const { index, command, noOpReason } = event;
        if (index <= this.#applied.index || noOpReason !== null) return;
        let { topics } = this.#applied;
        if (command.kind === "createTopic") topics = [...topics, command.topic];
        if (command.kind === "deleteTopic") topics = topics.filter((one) => one !== command.topic);
        this.#applied = { ...this.#applied, index, topics };
        return;
      }
      case "recordsAppended":
        if (
          event.entry &&
          `${event.topic}-${event.partition}` === followed &&
          event.entry.index > this.#applied.recordIndex
        )
          this.#applied = { ...this.#applied, recordIndex: event.entry.index };
        return;
      case "readProgressed":
        return this.#readProgressed(id, atUs, nodeName(node), event.read);
      case "powerLost":
      case "processKilled":
      case "stopped":
        return this.#failReads(nodeName(node), atUs);
      default:
    }
  }

  view({ options }: WorldSource, leader: RaftStatus | null, committedIndex: number): RaftView {
    const { index = 0, term } = this.#withheld ?? {};
    const { tickUs, electionTicks, heartbeatTicks, preVote = true, checkQuorum = true } = options;
    return {
      preVote: this.#preVote ?? preVote,
      checkQuorum: this.#checkQuorum ?? checkQuorum,
      heartbeatUs: heartbeatTicks * tickUs,
      timeoutMinUs: electionTicks * tickUs,
      timeoutMaxUs: longestTicks({ options }) * tickUs,
      heldLearners: this.#heldLearners,
      rejections: this.#rejections,
      reads: this.#reads,
      ...(this.#deposed && { deposed: this.#deposed }),
      ...(this.#depositions && { depositions: this.#depositions }),
      // A new leader may not know that its predecessor has committed the entry.
      ...(leader?.term === term && committedIndex < index && { withheldIndex: index }),
    };
  }

  #dropRejections(isOver: (voter: string, rejection: RejectionView) => boolean): void {
    const kept = Object.entries(this.#rejections).filter((entry) => !isOver(...entry));
    this.#rejections = Object.fromEntries(kept);
  }

  #readProgressed(eventId: number, atUs: number, node: string, read: MetadataRead): void {
    const { mode, state, topics = null, record, appliedIndex = 0 } = read;
    const key = `${node} ${read.number}`;
    const open = this.#openReads.get(key);
    const applied = open?.applied ?? this.#applied;
    const isOver = state === "served" || state === "failed";
    const view: MetadataReadView = {
      id: open?.view.id ?? eventId,
      node,
      mode,
      state,
      startedAtUs: open?.view.startedAtUs ?? atUs,
      endedAtUs: isOver ? atUs : null,
      confirmedBy: read.confirmedBy.map(nodeName),
      index: read.index ?? null,
      leaseLeftUs: read.leaseLeftUs ?? null,
      topics,
      ...(record !== undefined && { record }),
      isStale:
        record !== undefined
          ? appliedIndex < applied.recordIndex
          : topics !== null &&
            appliedIndex < applied.index &&
            !isSameList(topics.toSorted(), applied.topics.toSorted()),
      failure: read.failure ?? null,
    };
    if (isOver) this.#openReads.delete(key);
    else this.#openReads.set(key, { view, applied });
    if (open === undefined) this.#reads = [...this.#reads, view].slice(-READS_MAX);
    else this.#replace(view);
  }

  #failReads(node: string, endedAtUs: number): void {
    for (const [key, { view }] of this.#openReads) {
      if (view.node !== node) continue;
      this.#openReads.delete(key);
      this.#replace({ ...view, state: "failed", failure: "nodeDown", endedAtUs });
    }
  }

  #replace(view: MetadataReadView): void {
    this.#reads = this.#reads.map((one) => (one.id === view.id ? view : one));
  }
}

/** The newest configuration that any node has applied, if it is joint. */
export function jointView(statuses: readonly (RaftStatus | null)[]): Pick<RaftView, "joint"> {
  const known = statuses.filter((one) => one !== null).sort((a, b) => b.applied - a.applied);
  const { voters = [], votersOutgoing = [] } = known[0]?.confState ?? {};
  if (votersOutgoing.length === 0) return {};
  const appliedBy = known
    .filter(({ confState }) => isSameList(confState.votersOutgoing, votersOutgoing))
    .map(({ id }) => nodeName(nodeOfMember(id)));
  return { joint: { old: votersOutgoing.map(nodeName), new: voters.map(nodeName), appliedBy } };
}
