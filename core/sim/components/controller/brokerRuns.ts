/** Drives a broker's side of the membership. Each result continues "a broker would". */
import { NO_NODE, nodeId } from "../../../base/ids.ts";
import { Generations } from "../../../broker/consensus/generations.ts";
import type { MetadataState } from "../../../broker/consensus/metadataState.ts";
import { metadataPeers } from "../../../broker/consensus/raftMetadataLog.ts";
import { BrokerLifecycle } from "../../../broker/controller/brokerLifecycle.ts";
import type { BrokerConfig, PeerMessage } from "../../../broker/index.ts";
import { Outbox } from "../../../broker/outbox.ts";
import { EMPTY_METADATA } from "../../../metadata/index.ts";
import type { ClusterMetadata, NodeMetadata, PartitionMetadata } from "../../../metadata/index.ts";
import type { Message } from "../../../raft/index.ts";
import { pick } from "../../chance.ts";
import type { Chance } from "../../chance.ts";

const STEP_COUNT = 24;
const STATES = ["member", "joining", "removed"] as const;

/** The metadata of a cluster with only this node. */
const withNode = (of: Partial<NodeMetadata>): ClusterMetadata => ({
  ...EMPTY_METADATA,
  nodes: new Map([[of.node!, of as NodeMetadata]]),
});

/** A broker that is not the controller must send exactly the requests that are due. */
export function wrongLifecycle(base: BrokerConfig, chance: Chance): string | null {
  const { peers, tickUs, brokerHeartbeatIntervalUs } = base;
  const id = nodeId(peers.length + chance.below(2));
  const others = peers.filter((peer) => peer !== id);
  const out = new Outbox(false, 0);
  out.generation = chance.below(2);
  const isNew = out.generation > 0 || !peers.includes(id);
  let canWrite = true;
  let hasProposed = false;
  const clock = { nowUs: 0 };
  const state = { metadata: EMPTY_METADATA };
  const metadataLog = { leader: NO_NODE, propose: () => !(hasProposed = true) };
  const partitions = {
    incarnation: 1,
    ledBeforeRestart: new Map([["a-0", {} as PartitionMetadata]]),
  };
  const context = { config: { ...base, id }, clock, out, state, metadataLog, partitions };
  const lifecycle = new BrokerLifecycle(context as never, null!, () => canWrite);
  let sentAtUs = -Infinity;
  for (let left = STEP_COUNT; left > 0; left--) {
    const { leader: before } = metadataLog;
    const step = pick(chance, ["tick", "tick", "tick", "elect", "apply"]);
    canWrite = chance.below(6) > 0;
    hasProposed = false;
    if (step === "elect") metadataLog.leader = pick(chance, [NO_NODE, ...others]);
    if (step === "apply") {
      const incarnation = partitions.incarnation + chance.between(-1, 1) * 2 ** 32;
      state.metadata = withNode({
        node: id,
        state: pick(chance, STATES),
        incarnation,
        brokerEpoch: 1,
      });
    }
    const known = state.metadata.nodes.get(id);
    const isOvertaken = known !== undefined && known.incarnation > partitions.incarnation;
    const incarnationMin = isOvertaken ? known.incarnation + 1 : partitions.incarnation;
    if (step === "tick") {
      clock.nowUs += tickUs;
      lifecycle.tick();
    }
    lifecycle.run();

    const { leader } = metadataLog;
    const isDue = step === "tick" && clock.nowUs - sentAtUs >= brokerHeartbeatIntervalUs;
    const mustBeat = (isDue || leader !== before) && leader !== NO_NODE && canWrite;
    const mustJoin = isDue && isNew && known?.state !== "member";
    const due = [
      ...(mustBeat ? [`the heartbeat of n${id} to n${leader}`] : []),
      ...(mustJoin ? others.map((peer) => `the join request of n${id} to n${peer}`) : []),
    ];
    const sent = out.take().flatMap((output) => {
      if (output.kind !== "send" || output.message.kind !== "request") return [];
      const { request } = output.message;
      if (request.api === "join") return `the join request of n${request.node} to n${output.to}`;
      return request.api === "brokerHeartbeat" && request.incarnation >= incarnationMin
        ? `the heartbeat of n${request.brokerId} to n${output.to}`
        : "an outdated request";
    });
    if (sent.sort().join() !== due.join())
      return `send [${sent.join(", ")}] instead of [${due.join(", ")}]`;
    if (due.length > 0) sentAtUs = clock.nowUs;
    if (hasProposed !== (known?.incarnation === partitions.incarnation))
      return `request its next leader epochs ${hasProposed ? "before" : "only long after"} its registration`;
  }
  return null;
}

/** A broker must ignore replaced disks, and send a removed node nothing but responses to its new disk. */
export function wrongGenerations(chance: Chance): string | null {
  const [self, peer, own] = [nodeId(1), nodeId(2), chance.below(3)];
  const state = { metadata: EMPTY_METADATA };
  const generations = new Generations(self, own, state as MetadataState);
  const peers = metadataPeers(generations, new Outbox(false, 0));
  let [agreed, heard] = [0, 0];
  for (let left = STEP_COUNT; left > 0; left--) {
    if (chance.below(3) === 0) agreed++;
    const isRemoved = agreed > 0 && chance.below(2) === 0;
    state.metadata = withNode({
      node: peer,
      generation: agreed,
      state: isRemoved ? "removed" : "member",
    });
    const latest = Math.max(agreed, heard);
    const [generation, toGeneration] = [
      Math.max(0, latest + chance.between(-1, 1)),
      chance.below(3),
    ];
    const kind = pick(chance, ["raft", "request", "response"]);
    const isStale =
      kind !== "response" && (generation < latest || (kind === "raft" && toGeneration < own));
    if (generations.isStale(peer, { kind, generation, toGeneration } as PeerMessage) !== isStale)
      return `${isStale ? "accept" : "ignore"} a ${kind} message from disk ${generation} of ${latest} to disk ${toGeneration} of ${own}`;
    if (kind !== "response" && generation >= latest) heard = generation;
    const type = pick(chance, ["MsgApp", "MsgVote", "MsgAppResp", "MsgVoteResp"]);
    const isReachable = !isRemoved || (type.endsWith("Resp") && heard >= agreed);
    if (peers.isReachable(peer, { type } as Message) !== isReachable)
      return `${isReachable ? "withhold" : "send"} a ${type} for disk ${agreed}, having heard from disk ${heard}`;
  }
  return null;
}
