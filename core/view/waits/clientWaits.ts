/** The timers of the user's requests, of consumer groups and of transactions. */
import type { GroupView, MemberView } from "../../broker/groups/groupView.ts";
import type { ConsumerProbe } from "../../clients/clientProbe.ts";
import { clientName, partitionName } from "../cluster/eventContext.ts";
import { faultOf } from "../cluster/reach.ts";
import type { WaitView } from "../model/wait.ts";
import { nameNoun, nodeName, say } from "../narration/richText.ts";
import type { WorldSource } from "../source.ts";
import { timerUntil } from "./timers.ts";
import type { Scene, Timekeeper } from "./timers.ts";

/** The timeout of the user's last request, if a fault keeps it from succeeding. `isStalled` means that nothing can commit. */
export function requestWaits(world: WorldSource, scene: Scene, isStalled: boolean): WaitView[] {
  const operation = world.history.operations.at(-1);
  if (operation?.state !== "running") return [];
  const request = world.history.requests.findLast((one) => one.operation === operation.id);
  if (request === undefined) return [];
  const { record, kind, startedAtUs } = operation;
  const target = record && scene.partitions[partitionName(record.topic, record.partition)];
  const node = nodeName(request.node);
  const common = {
    kind: "request",
    node,
    subject: record ? `record:${operation.id}` : `request:${request.id}`,
  } as const;
  const { clientRequestTimeoutUs, clientDeliveryTimeoutUs, clientCreateTimeoutUs } = world.options;
  const heldUs = request.endedAtUs === null ? heldUntil(scene, node, target?.name) : null;
  if (heldUs !== null) {
    const untilUs = Math.min(heldUs, request.sentAtUs + clientRequestTimeoutUs);
    return [
      {
        ...common,
        timer: timerUntil(untilUs, untilUs - request.sentAtUs),
        label: say`The request times out in`,
        what: say`The client waits for a response from ${nameNoun(node)}.`,
        why: say`Without a response, a client learns of a fault only from a timeout.`,
      },
    ];
  }
  const isRetrying = world.nowUs > startedAtUs + world.options.clientRetryBackoffUs;
  const isRejected = target !== undefined && (target.offline || target.belowMinIsr);
  const isServed = target !== undefined && target.leaderAlive && !isRejected;
  if (!isRetrying || isServed || !(isStalled || isRejected)) return [];
  const timeoutUs =
    kind === "produce" || kind === "consume" ? clientDeliveryTimeoutUs : clientCreateTimeoutUs;
  return [
    {
      ...common,
      timer: timerUntil(startedAtUs + timeoutUs, timeoutUs),
      label: say`The client's retries time out in`,
      what: say`The client is retrying its request.`,
      why: say`A client retries a failed request until its timeout expires.`,
    },
  ];
}

/** Null unless a fault keeps the node from responding before then. */
function heldUntil(scene: Scene, node: string, partition: string | undefined): number | null {
  const { isPaused, hasPower } = scene.nodes[node] ?? {};
  if (isPaused || hasPower === false) return Infinity;
  const held = scene.pending.find((one) => one.node === node && one.partition === partition);
  const isAway = (name: string): boolean =>
    scene.nodes[name] !== undefined && faultOf(scene, scene.nodes[name], node) !== null;
  return held?.awaitedNodes.some(isAway) ? held.deadlineUs : null;
}

export function groupWaits(world: WorldSource, coordinator: Timekeeper): WaitView[] {
  return [...coordinator.broker.groups].flatMap((group) => {
    const consumers = world.clients.filter(
      (one): one is ConsumerProbe => one.kind === "consumer" && one.group === group.groupId,
    );
    return [
      ...rebalanceDelay(world, group, coordinator),
      ...lostMembers(world, group, consumers, coordinator),
      ...nextHeartbeats(group, consumers),
    ].map((wait) => ({
      ...wait,
      node: coordinator.name,
      subject: `group:${group.groupId.replaceAll(":", "")}`,
    }));
  });
}

type GroupWait = Omit<WaitView, "node" | "subject">;

/** Only the first rebalance of a group continues after all members have joined. */
function rebalanceDelay(world: WorldSource, group: GroupView, by: Timekeeper): GroupWait[] {
  const hasAll = [...group.members.values()].every(({ joining }) => joining !== null);
  if (group.state !== "preparingRebalance" || group.members.size === 0 || !hasAll) return [];
  const timer = by.timer(group.phaseDeadlineUs, world.options.groupInitialRebalanceDelayMs * 1_000);
  // A later rebalance has a longer deadline, which matters only to members that have yet to join.
  if (timer.startedAtUs > world.nowUs + world.options.tickUs) return [];
  return [
    {
      kind: "rebalanceDelay",
      timer,
      label: say`The rebalance delay ends in`,
      what: say`Group ${group.groupId} waits for more members.`,
      why: say`A group delays its first rebalance, so that consumers that start together need only one.`,
    },
  ];
}

/** The members whose consumers have crashed, of which the coordinator knows nothing yet. */
function lostMembers(
  { clients }: WorldSource,
  group: GroupView,
  consumers: readonly ConsumerProbe[],
  by: Timekeeper,
): GroupWait[] {
  return [...group.members.values()]
    .filter(
      (member) =>
        (member.joining ?? member.syncing) === null &&
        !consumers.some((one) => attends(one, member)) &&
        !clients.some((one) => one.kind === "guest" && one.clientId === member.clientId),
    )
    .map(({ clientId, sessionDeadlineUs, sessionTimeoutMs }) => ({
      kind: "memberSession",
      timer: by.timer(sessionDeadlineUs, sessionTimeoutMs * 1_000),
      label: say`${clientId}'s session expires in`,
      what: say`Group ${group.groupId} waits for ${clientId}'s session to expire.`,
      why: say`A member keeps its partitions until it leaves the group, or its session expires.`,
    }));
}

/** Whether a consumer is the member, is taking it out of the group, or is about to replace it. */
function attends(consumer: ConsumerProbe, member: MemberView): boolean {
  const { state, client, memberId, tuning } = consumer;
  if (member.groupInstanceId !== null && tuning?.instanceId === member.groupInstanceId)
    return state !== "failed";
  if (state === "left") return member.clientId === clientName(client);
  return state !== "restarting" && memberId === member.memberId;
}

function nextHeartbeats(group: GroupView, consumers: readonly ConsumerProbe[]): GroupWait[] {
  const rebalancing = group.type === "consumer" ? "completingRebalance" : "preparingRebalance";
  if (group.state !== rebalancing) return [];
  return consumers.flatMap(({ client, state, heartbeat, isRebalanceDue }) =>
    state === "stable" && !isRebalanceDue && heartbeat !== undefined
      ? {
          kind: "memberHeartbeat",
          timer: timerUntil(heartbeat.atUs, heartbeat.afterUs),
          label: say`${clientName(client)}'s next heartbeat is due in`,
          what: say`Group ${group.groupId} waits for ${clientName(client)}'s next heartbeat.`,
          why: say`A member learns of a rebalance from the response to its heartbeat.`,
        }
      : [],
  );
}

/** The open transactions whose producers have crashed. A producer that is running can still end its own. */
export function transactionWaits({ clients }: WorldSource, coordinator: Timekeeper): WaitView[] {
  const mayEnd = (id: string): boolean =>
    clients.some(
      (one) =>
        one.kind === "guest" ||
        (one.kind === "consumer" && one.transactionalId === id) ||
        (one.kind === "producer" && one.transactional?.transactionalId === id),
    );
  return (coordinator.broker.deadlines ?? []).flatMap((deadline) =>
    deadline.kind !== "transaction" || mayEnd(deadline.transactionalId)
      ? []
      : {
          kind: "transaction",
          node: coordinator.name,
          timer: coordinator.timer(deadline.atUs, deadline.timeoutUs),
          label: say`The transaction times out in`,
          what: say`Transaction ${deadline.transactionalId} waits for its timeout.`,
          why: say`Its producer is gone, and only a new producer or the timeout can abort it.`,
          subject: `transaction:${deadline.transactionalId.replaceAll(":", "")}`,
        },
  );
}
