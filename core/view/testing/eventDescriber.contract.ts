import { index, leaderEpoch, nodeId, partitionEpoch, term } from "../../base/index.ts";
import type { VoteRefusal } from "../../broker/event.ts";
import type { BrokerEvent } from "../../broker/index.ts";
import type { PartitionChange, PartitionMetadata } from "../../metadata/index.ts";
import type { SimulationEvent, RequestRecord } from "../../sim/index.ts";
import { Ledger } from "../../world/ledger.ts";
import { brokerEventView } from "../narration/events/brokerEventView.ts";
import { eventView } from "../narration/events/eventView.ts";
import type { DescribeEvent } from "../narration/events/eventView.ts";
import { plainText } from "../narration/richText.ts";
import { EventContext } from "../cluster/eventContext.ts";

export const ORDERS_ID = "00000000000000000000000000000001";

export const ORDERS_0: PartitionMetadata = {
  topic: "orders",
  partition: 0,
  replicas: [1, 2, 3].map(nodeId),
  addingReplicas: [],
  removingReplicas: [],
  group: 0,
  leader: nodeId(1),
  leaderEpoch: leaderEpoch(0),
  isr: [1, 2, 3].map(nodeId),
  partitionEpoch: partitionEpoch(0),
};

/** Describes a sequence of events, each in the context of the earlier ones. */
export class EventDescriber {
  readonly #ledger = new Ledger();
  readonly context = Object.assign(new EventContext(3), { ledger: this.#ledger });
  readonly requests: RequestRecord[] = [];
  #id = 0;

  readonly #describeMore: DescribeEvent = (event, context) =>
    brokerEventView(event, context, this.requests);

  /** By default, each event is later than the previous one. */
  describe(
    node: number,
    event: BrokerEvent | SimulationEvent,
    atUs = 1_000 * this.#id,
  ): string | null {
    const world = { id: ++this.#id, atUs, node: nodeId(node), event };
    this.#ledger.happened(world);
    const view = eventView(world, this.context, this.#describeMore);
    this.context.observe(world);
    return view === null
      ? null
      : `${view.importance} ${view.tone}: ${plainText(view.what)} ${plainText(view.why)}`;
  }

  refs(node: number, event: BrokerEvent | SimulationEvent): (string | null)[] {
    const world = { id: ++this.#id, atUs: 0, node: nodeId(node), event };
    const view = eventView(world, this.context, this.#describeMore);
    return (view?.what ?? []).map(({ ref }) => ref).filter((ref) => ref !== null);
  }

  static started(): EventDescriber {
    const describer = new EventDescriber();
    for (const node of [1, 2, 3])
      describer.describe(node, { kind: "processStarted", incarnation: 1 });
    return describer;
  }

  /** n2 is the leader in term 3 with n1's vote; orders-0 is replicated on all nodes and led by n1. */
  static running(): EventDescriber {
    const describer = EventDescriber.started();
    describer.describe(2, role("follower", "preCandidate", 2, "electionTimeout"));
    describer.describe(2, role("preCandidate", "candidate", 3, "preVoteWon"));
    describer.describe(1, vote("voteGranted", 2, 3));
    describer.describe(2, role("candidate", "leader", 3, "electionWon"));
    const { topic, partition, replicas } = ORDERS_0;
    const created = { topicId: ORDERS_ID, before: null, after: ORDERS_0 };
    describer.describe(
      2,
      applied(1, { kind: "assignPartition", topic, partition, replicas }, created),
    );
    return describer;
  }
}

export type Of<Kind> = Extract<BrokerEvent, { kind: Kind }>;

export const role = (
  from: Of<"roleChanged">["from"],
  to: Of<"roleChanged">["to"],
  inTerm: number,
  cause: Of<"roleChanged">["cause"],
): BrokerEvent => ({ kind: "roleChanged", from, to, term: term(inTerm), cause });

export const vote = (kind: "voteGranted", candidate: number, inTerm: number): BrokerEvent => ({
  kind,
  candidate: nodeId(candidate),
  term: term(inTerm),
  preVote: false,
});

export const applied = (
  at: number,
  command: Of<"commandApplied">["command"],
  ...changes: readonly PartitionChange[]
): BrokerEvent => ({
  kind: "commandApplied",
  index: index(at),
  command,
  noOpReason: null,
  changes,
});

/** A rejection by n1, which has voted for n2 in term 3. */
export const refuse = (candidate: number, inTerm: number, reason: VoteRefusal): BrokerEvent => ({
  kind: "voteRefused",
  decision: {
    kind: "voteRejected",
    reason,
    node: 1,
    from: candidate,
    messageTerm: inTerm,
    term: 3,
    vote: 2,
    candidateIndex: 4,
    candidateTerm: 1,
    lastIndex: 5,
    lastTerm: 2,
  } as never,
  candidate: nodeId(candidate),
  term: term(inTerm),
  preVote: false,
  reason,
});
