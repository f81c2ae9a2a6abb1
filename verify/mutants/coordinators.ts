import type { Mutant } from "./mutant.ts";

/** Bugs in transactions and in the consumer group protocol. */
export const COORDINATOR_MUTANTS: readonly Mutant[] = [
  {
    id: "init-skips-abort",
    area: "transactions",
    hunk: [
      "core/broker/transactions/transitions.ts#initProducer",
      'if (known.state === "Ongoing") return abortAndFence(known, "fence", environment);',
      "",
    ],
    harm: "A producer that restarts during a transaction leaves it without markers, so its records block readers or join the next commit.",
  },
  {
    id: "added-partitions-replaced",
    area: "transactions",
    hunk: [
      "core/broker/transactions/transitions.ts#addPartitions",
      "[...known.partitions, ...request.partitions]",
      "[...request.partitions]",
    ],
    harm: "A transaction that adds its partitions in two requests gets no marker in some of them.",
  },
  {
    id: "timeout-keeps-epoch",
    area: "transactions",
    hunk: [
      "core/broker/transactions/transitions.ts#abortAndFence",
      "prepareWithNewEpoch(known, false, cause, environment)",
      'change(known, cause, environment, { state: "PrepareAbort", version: 0 })',
    ],
    harm: "A producer whose transaction timed out is not fenced, and commits the second half of it.",
  },
  {
    id: "failed-marker-counted",
    area: "transactions",
    hunk: [
      "core/broker/transactions/markerSender.ts#isWritten",
      "errorCode === ErrorCode.NONE",
      "errorCode !== undefined",
    ],
    harm: "A marker that a former leader rejects is never sent again, so the transaction stays open in that partition.",
  },
  {
    id: "aborted-search-stops-early",
    area: "transactions",
    hunk: [
      "core/broker/replicas/transactionIndex.ts#abortedBetween",
      "aborted.stableOffset >= end",
      "aborted.lastOffset >= end",
    ],
    harm: "If two aborted transactions overlap and a fetch ends inside both, the response lists only one, so the other's records are delivered.",
  },
  {
    id: "truncation-keeps-transactions",
    area: "transactions",
    hunk: [
      "core/broker/replicas/producerStates.ts#rebuild",
      "this.transactions.rewind(start.offset, start.open);",
      "",
    ],
    harm: "A replica that truncates a transaction's only batch still treats it as open, and reports a wrong last stable offset once it leads.",
  },
  {
    id: "pending-offset-stable",
    area: "groups",
    hunk: ["core/broker/groups/offsetStore.ts#isUnstable", "this.#pending.has(key) ||", ""],
    harm: "A partition's new owner reads the old offset while the previous owner's transaction is committing, and processes its input again.",
  },
  {
    id: "revocation-assumed",
    area: "groups",
    hunk: ["core/broker/groups/consumer/member.ts#nextAssignment", "?? true", "?? false"],
    harm: "A heartbeat that omits the member's partitions counts as a revocation, so another member gets a partition that is still in use.",
  },
  {
    id: "revoking-not-owned",
    area: "groups",
    hunk: ["core/broker/groups/consumer/member.ts#ownedBy", ", ...current.revoking.keys()", ""],
    harm: "A partition is given to its next owner while the previous one is still revoking it.",
  },
  {
    id: "assignment-not-stored",
    area: "groups",
    hunk: [
      "core/broker/groups/consumer/consumerGroup.ts#setAssignment",
      'this.records.put("current", memberId, toStored(current));',
      "",
    ],
    harm: "After a failover, the coordinator does not know who owns which partition, and assigns those that are still in use.",
  },
];
