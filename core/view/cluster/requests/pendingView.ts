import type { PendingProduce, PendingProducePartition } from "../../../broker/index.ts";
import type { PendingView } from "../../model/clients.ts";
import { nodeName, offsetRange } from "../../narration/richText.ts";
import type { BrokerSource, ProcessSource } from "../../source.ts";

/** Lists pending produce requests and what each of their partitions is waiting for. */
export function pendingViews(processes: readonly ProcessSource[]): readonly PendingView[] {
  return processes.flatMap(({ node, state, broker, clock }) => {
    if (state !== "running" || broker === null) return [];
    return broker.pendingProduces.flatMap((pending) =>
      pending.partitions
        .filter(({ errorCode }) => errorCode === null)
        .map((one) => {
          const deadlineUs = clock.worldUs(pending.deadlineUs);
          return pendingView(nodeName(node), broker, { ...pending, deadlineUs }, one);
        }),
    );
  });
}

function pendingView(
  node: string,
  broker: BrokerSource,
  { acks, deadlineUs }: PendingProduce,
  one: PendingProducePartition,
): PendingView {
  const { key, baseOffset, waits } = one;
  const lastOffset = waits.kind === "replicas" ? waits.lastOffset : null;
  const what = lastOffset === null ? "the record" : offsetRange(baseOffset, lastOffset);
  const { nodes = [], other } = awaited(broker, acks, one);
  const awaitedNodes = nodes.map(nodeName);
  return {
    id: `${node}:${key}:${what}:${deadlineUs}`,
    node,
    partition: key,
    acks: acks === 1 ? "1" : "all",
    what,
    isRange: lastOffset !== null && lastOffset !== baseOffset,
    deadlineUs,
    waitsFor: other === undefined ? awaitedNodes : [other, ...awaitedNodes],
    awaitedNodes,
  };
}

/** The nodes that a request waits for, and a name for anything else. */
interface Awaited {
  readonly nodes?: readonly number[];
  readonly other?: string;
}

function awaited(
  broker: BrokerSource,
  acks: 1 | -1,
  { key, waits }: PendingProducePartition,
): Awaited {
  switch (waits.kind) {
    case "nothing":
      return {};
    case "coordinator":
      return { other: "the transaction coordinator" };
    case "group":
      return { other: "a majority of its Raft group" };
    case "leader":
      return { nodes: [waits.leader] };
    case "replicas":
      return laggingReplicas(broker, acks, key, waits.lastOffset);
  }
}

/** acks=1 waits for the leader's disk; acks=all also waits for every lagging replica in the maximal ISR. */
function laggingReplicas(
  broker: BrokerSource,
  acks: 1 | -1,
  key: string,
  lastOffset: number,
): Awaited {
  const led = broker.led.get(key);
  if (led === undefined) return {};
  const nodes: number[] = [];
  for (const [follower, { logEndOffset }] of acks === 1 ? [] : led.followers) {
    if (logEndOffset <= lastOffset && led.isInMaximalIsr(follower)) nodes.push(follower);
  }
  return led.log.durableEndOffset <= lastOffset ? { nodes, other: "its own disk" } : { nodes };
}
