import { NO_BYTES } from "../../base/bytes.ts";
import { index } from "../../base/ids.ts";
import type { NodeId } from "../../base/ids.ts";
import { applyToTables } from "../../metadata/applyCommand.ts";
import { isReassigning } from "../../metadata/index.ts";
import type { ClusterMetadata, NodeMetadata } from "../../metadata/index.ts";
import { isObserver } from "../../metadata/majority.ts";
import type { ConfChangeType } from "../../raft/index.ts";
import { ErrorCode } from "../../wire/errorCode.ts";
import type { JoinRequest, JoinResponse } from "../../wire/index.ts";
import { Proposer } from "../consensus/proposer.ts";
import type { ReadyLoop } from "../consensus/readyLoop.ts";
import type { BrokerContext } from "../context.ts";
import { commandsIn } from "../identity/loggedCommands.ts";
import type { Origin } from "../outbox.ts";
import { done, proposing, rejected, waiting } from "./change.ts";
import type { Change } from "./change.ts";
import type { Controller } from "./controller.ts";
import { dependentPartition, lostMajority } from "./removalObstacle.ts";

/** A standalone node rejects every join request. */
export function refuseJoin({ out }: BrokerContext, origin: Origin): void {
  out.respond(origin, { api: "join", errorCode: ErrorCode.INVALID_REQUEST });
}

/**
 * Adds and removes cluster nodes. A node whose disk was replaced has lost its votes and acknowledgments, so
 * it is first removed from all ISRs and from the voters. It then joins as a learner, like a new node, and is
 * promoted once it has caught up. An observer then becomes a member without a promotion. Each step is derived from the committed state, so a new controller picks up
 * where the previous one left off.
 */
export class Members {
  readonly #context: BrokerContext;
  readonly #readyLoop: ReadyLoop;
  readonly #controller: Controller;
  readonly #proposer: Proposer;
  /** The time of each unknown node's last join request. */
  readonly #joinRequests = new Map<NodeId, number>();

  constructor(context: BrokerContext, readyLoop: ReadyLoop, controller: Controller) {
    const { metadataLog, clock, config } = context;
    this.#context = context;
    this.#readyLoop = readyLoop;
    this.#controller = controller;
    this.#proposer = new Proposer(metadataLog, clock, config.proposalRetryUs);
  }

  run(): void {
    if (this.#controller.isActive) {
      for (const node of this.#context.state.metadata.nodes.values()) this.#changeMembership(node);
    } else {
      this.#proposer.forgetAll();
      if (this.#joinRequests.size > 0) this.#joinRequests.clear();
    }
  }

  /**
   * Handles a join request. A removed node is admitted if it has the expected disk. A new node
   * waits until an administrator adds it (`addition`).
   */
  join(origin: Origin, request: JoinRequest): void {
    const { out, state, clock } = this.#context;
    if (request.lostDisk !== undefined) this.#controller.diskLost(request.node);
    if (!this.#controller.isActive) {
      return out.respond(origin, { api: "join", errorCode: ErrorCode.NOT_CONTROLLER });
    }
    if (request.lostDisk !== undefined) {
      return out.respond(origin, { api: "join", ...this.#replaceDisk(request) });
    }
    const { node, address, generation } = request;
    const known = state.metadata.nodes.get(node);
    if (known === undefined) {
      if (generation === 0) this.#joinRequests.set(node, clock.nowUs);
    } else if (
      known.state === "removed" &&
      known.generation === generation &&
      this.#roleOf(node) === "none"
    ) {
      const command = { kind: "admitNode", node, address, generation } as const;
      this.#proposer.propose(`admission ${node}`, command, known);
    }
    out.respond(origin, { api: "join", errorCode: ErrorCode.NONE });
  }

  /** Takes the next step to remove a lost disk. The node repeats its request until it gets the next generation. */
  #replaceDisk({ node, lostDisk }: JoinRequest): Omit<JoinResponse, "api"> {
    const { metadata } = this.#context.state;
    const known = metadata.nodes.get(node);
    if (known === undefined) return { errorCode: ErrorCode.NOT_CONTROLLER };
    if (known.state === "removed" && known.isReplacing !== true && lostDisk !== "empty") {
      const errorMessage = `Broker ${node} was removed from the cluster. Stop it, or start it with an empty data directory to rejoin.`;
      return { errorCode: ErrorCode.STALE_BROKER_EPOCH, errorMessage };
    }
    const step = this.removal(node, true)(metadata);
    if (step.kind !== "waiting") return { errorCode: ErrorCode.NONE, generation: known.generation };
    for (const { purpose, command, basis } of step.proposals) {
      this.#proposer.propose(purpose, command, basis);
    }
    // Transient obstacles need no action from the operator, so they are not reported.
    const obstacle =
      this.#controller.isAlive(node) || known.state === "removed"
        ? null
        : this.#obstacle(metadata, node, true);
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: obstacle ?? "The controller is removing the old disk.",
    };
  }

  /** Adds a new node. The change is done once the node has caught up with the metadata and is a member. */
  addition(node: NodeId, address: string): Change {
    return ({ nodes }) => {
      const known = nodes.get(node);
      const isHeldLearner = this.#isHeld(node) && this.#roleOf(node) === "learner";
      if (known !== undefined && (known.state === "member" || isHeldLearner))
        return done(facts({ node, generation: known.generation }));
      if (known?.state === "joining")
        return waiting(`Node ${node} is still a ${this.#roleOf(node)}.`);
      if (known !== undefined) return waiting(`Start node ${node} with an empty disk.`);
      const { clock, config } = this.#context;
      const requestedAtUs = this.#joinRequests.get(node) ?? Number.NEGATIVE_INFINITY;
      if (clock.nowUs - requestedAtUs > config.brokerSessionTimeoutUs) {
        return waiting(`Node ${node} has not sent a join request. Start it with an empty disk.`);
      }
      const command = { kind: "admitNode", node, address, generation: 0 } as const;
      return proposing(
        `Node ${node} has not been admitted yet.`,
        `admission ${node}`,
        command,
        null,
      );
    };
  }

  /** Removes a node that is down. The change is done once the node has left all ISRs and the voters. */
  removal(node: NodeId, isReplacing = false): Change {
    return (metadata) => {
      const known = metadata.nodes.get(node);
      if (known === undefined) {
        return rejected(ErrorCode.INVALID_REQUEST, `Node ${node} does not exist.`);
      }
      if (known.state === "removed") {
        const role = this.#roleOf(node);
        if (role !== "none") return waiting(`Node ${node} is still a ${role}.`);
        const { generation, address } = known;
        if (isReplacing || known.isReplacing !== true || !this.#controller.isUpgrading(metadata))
          return done(facts({ node, generation }));
        // The node holds the metadata version back, and only its admission ends a replacement in every release.
        const command = { kind: "admitNode", node, address, generation } as const;
        return proposing(
          `Node ${node} is still replacing its disk.`,
          `admission ${node}`,
          command,
          known,
        );
      }
      const obstacle = this.#obstacle(metadata, node, isReplacing);
      if (obstacle !== null) return waiting(obstacle);
      const generation = known.generation + 1;
      const keepsReassignments =
        isReplacing && [...metadata.partitions.values()].some(isReassigning);
      const command = {
        kind: "removeNode",
        node,
        generation,
        ...(isReplacing && { isReplacing }),
        ...(keepsReassignments && { keepsReassignments }),
      } as const;
      return proposing(`Node ${node} has not been removed yet.`, `removal ${node}`, command, known);
    };
  }

  /** Proposes the next Raft membership change that a node's committed state requires. */
  #changeMembership(nodeMetadata: NodeMetadata): void {
    const { node, state } = nodeMetadata;
    if (state === "member") return;
    const role = this.#roleOf(node);
    if (state === "removed") {
      if (role !== "none") this.#change("ConfChangeRemoveNode", nodeMetadata);
    } else if (role === "none") {
      this.#change("ConfChangeAddLearnerNode", nodeMetadata);
    } else if (role === "learner") {
      if (this.#isHeld(node) || !this.#hasCaughtUp(node)) return;
      const isLeaving = this.#expectedMetadata().nodes.get(node)?.state === "removed";
      if (isLeaving) return;
      if (isObserver(this.#context.config, node)) this.#makeMember(nodeMetadata);
      else this.#change("ConfChangeAddNode", nodeMetadata);
    } else {
      this.#makeMember(nodeMetadata);
    }
  }

  #makeMember(nodeMetadata: NodeMetadata): void {
    const { node, address, generation } = nodeMetadata;
    this.#proposer.propose(
      `member ${node}`,
      { kind: "addNode", node, address, generation },
      nodeMetadata,
    );
  }

  #roleOf(node: NodeId): "voter" | "learner" | "none" {
    const { voters, learners } = this.#readyLoop.confState;
    if (voters.includes(node)) return "voter";
    return learners.includes(node) ? "learner" : "none";
  }

  #isHeld(node: NodeId): boolean {
    return this.#context.config.controls?.heldLearners.has(node) ?? false;
  }

  /** Whether the node has all committed entries, so that it would not delay commits as a voter. */
  #hasCaughtUp(node: NodeId): boolean {
    const { progress, commit } = this.#readyLoop.raft.status();
    return progress.some(
      ({ id, match, state }) => id === node && state === "replicate" && match >= commit,
    );
  }

  #change(type: ConfChangeType, { node, generation }: NodeMetadata): void {
    const changes = [{ type, nodeId: node }];
    this.#proposer.attempt(`${type} ${node}.${generation}`, () =>
      this.#readyLoop.proposeConfChange({ transition: "auto", changes, context: NO_BYTES }),
    );
  }

  /** Why a node cannot be removed now; null if it can. */
  #obstacle(metadata: ClusterMetadata, node: NodeId, isReplacing: boolean): string | null {
    const isAlive = (id: NodeId): boolean => this.#controller.isAlive(id);
    const expected = this.#expectedMetadata();
    const { voters, learners } = this.#readyLoop.confState;
    const { applied, pendingConfIndex } = this.#readyLoop.raft.status();
    const isLeaving = (id: NodeId): boolean =>
      id === node || expected.nodes.get(id)?.state === "removed";
    const mayVote = (id: NodeId): boolean => !isObserver(this.#context.config, id);
    // The pending change may promote a learner that will never vote.
    const promoted = pendingConfIndex > applied ? learners.filter(isLeaving).filter(mayVote) : [];
    return (
      lostMajority(expected, mayVote(node) ? [...voters, ...promoted] : null, node, isAlive) ??
      (isAlive(node)
        ? `Node ${node} is still running. Stop it first.`
        : dependentPartition(metadata, node, isReplacing))
    );
  }

  /** The metadata after the removals and new partitions that are still in the log, which a new proposal would follow. */
  #expectedMetadata(): ClusterMetadata {
    const { raft } = this.#readyLoop;
    const { state } = this.#context;
    const entries = raft.entries(index(state.appliedIndex + 1), index(raft.lastIndex + 1));
    return commandsIn(entries)
      .filter(({ kind }) => kind === "removeNode" || kind === "assignPartition")
      .reduce((before, command) => applyToTables(before, command).state, state.metadata);
  }
}

function facts(of: { readonly node: NodeId; readonly generation: number }) {
  return [
    { name: "node", value: `n${of.node}` },
    { name: "generation", value: of.generation },
  ];
}
