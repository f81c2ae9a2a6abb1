import { assert } from "../base/assert.ts";
import { nodeName } from "../base/format.ts";
import { nodeId } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import { isMessage } from "../replicate/packet.ts";
import type { Notice, Packet } from "../replicate/packet.ts";
import type { Roster } from "../replicate/roster.ts";
import type { ActionBody } from "../actions/actions.ts";
import type { Rule } from "../invariants/checker.ts";
import { linkRemedies } from "../explore/faults/remedies.ts";
import type { Remedy } from "../explore/faults/remedies.ts";
import type { Call, SimRun } from "../explore/faults/simWorld.ts";
import { isHeld } from "../machines/network/messageSelector.ts";
import type { Flight, Payload } from "../machines/network/network.ts";
import { NodeWorld } from "../explore/nodeWorld.ts";
import { electionUs } from "../machines/options/runOptions.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import { Clients } from "./clients.ts";
import { MemberNode } from "./memberNode.ts";
import type { Life, Surroundings } from "./memberNode.ts";
import { Replicas } from "./replicas.ts";
import { CALLS_FINISH, CHANGE_KEPT, MEMBER_RULES } from "./rules.ts";
import type { Workload } from "./workload.ts";

export type MemberCall = Call &
  /** See `Workload.draw`. */
  (
    | { readonly method: "request"; readonly draw: number }
    /** Aborts the node's oldest or newest unfinished call. */
    | { readonly method: "abort"; readonly isOldest: boolean }
    /** `peer` joins through the node, is removed by it, or is made the leader by it. */
    | { readonly method: "join" | "remove" | "transfer"; readonly peer: number }
    /** Ends all faults, after which no action applies. */
    | { readonly method: "finish" }
  );

/** The nodes besides the founders, which may join. */
const SPARE_COUNT = 2;
const RECOVERY_ELECTION_TIMEOUTS = 40;

/** The logic of `replicate()`, with any state machine. */
export class MemberWorld extends NodeWorld<MemberCall> implements Surroundings {
  readonly options: RunOptions;
  readonly processes: readonly MemberNode[];
  readonly rules: readonly Rule[] = MEMBER_RULES;
  readonly founders: readonly string[];
  readonly clients = new Clients(this.report);
  readonly replicas: Replicas;
  #isFinishing = false;
  readonly #askedToLeave = new Set<MemberNode>();

  constructor(run: SimRun, workloadOf: (world: MemberWorld) => Workload) {
    super({ world: "member", ...run });
    this.options = run.options;
    this.replicas = new Replicas(workloadOf(this), this.report, (it) => this.clients.applied(it));
    const { nodeCount } = this.options;
    const nodes = Array.from({ length: nodeCount + SPARE_COUNT }, (_, at) => nodeId(at + 1));
    this.founders = nodes.slice(0, nodeCount).map(nodeName);
    this.processes = nodes.map((node) => new MemberNode(node, this));
    this.apply({ kind: "powerOn" });
  }

  get isSettled(): boolean {
    return this.#goal() === null;
  }

  /** The roster of the running member that is furthest ahead. */
  get roster(): Roster | undefined {
    const states = this.processes.flatMap(({ life }) => life?.member.state ?? []);
    return states.sort((a, b) => b.applied - a.applied)[0]?.roster;
  }

  *remedies(): Iterable<Remedy> {
    for (const { node, id, life, paused, isRetired } of this.processes) {
      for (const action of linkRemedies(node, this.faults)) yield { node, action };
      if (life === null && id !== null && !isRetired)
        yield { node, action: { kind: "restart", node } };
      if (paused !== null) yield { node, action: { kind: "resume", node } };
    }
  }

  send(from: MemberNode, to: NodeId, packet: Packet): void {
    assert(typeof packet === "string" || isMessage(packet), "a replica's state is always copied");
    const recipient = this.processes.find(({ id }) => id === to);
    if (recipient === undefined) return this.#sent(from, packet, false);
    const payload: Payload =
      typeof packet === "string"
        ? { kind: "program", body: { type: packet } }
        : { kind: "raft", group: 0, message: packet, generation: 0, toGeneration: 0 };
    this.transmit(this.network.node(from.node), this.network.node(recipient.node), payload, false);
  }

  retired(node: MemberNode): void {
    if (!this.#askedToLeave.has(node))
      this.report(CHANGE_KEPT, `${node.address} stopped, although nobody removed it.`, {});
  }

  protected ended({ from, to, payload }: Flight, hasArrived: boolean): void {
    if (payload.kind !== "raft" && payload.kind !== "program") return;
    const packet = payload.kind === "raft" ? payload.message : (payload.body.type as Notice);
    const sender = this.processes[from.id - 1]!;
    if (hasArrived)
      this.processes[to.id - 1]!.step(({ member }) => {
        member.peers.connected(sender.id!, member.config.version);
        member.receive(sender.id!, packet);
      });
    this.#sent(sender, packet, hasArrived);
  }

  protected override apply(action: ActionBody | MemberCall): boolean {
    if (this.#isFinishing) return false;
    if (action.kind !== "call") return super.apply(action);
    if (action.method === "finish") return this.#finish();
    const node = this.processes[action.node - 1];
    if (node?.life == null || node.paused !== null) return false;
    node.step((life) => {
      if (action.method === "abort") this.#abort(node, action.isOldest);
      else if (action.method === "request")
        this.clients.request(node, life, this.replicas, action.draw);
      else this.#change(node, life, action.method, this.processes[action.peer - 1] ?? node);
    });
    return true;
  }

  #sent(sender: MemberNode, packet: Packet, hasArrived: boolean): void {
    if (!isMessage(packet) || packet.type !== "MsgSnap") return;
    const outcome = hasArrived ? "finished" : "failed";
    const { life } = sender;
    this.startTimer(this.options.latencyMaxUs, () =>
      sender.step(({ member }) => member.node.reportSnapshot(packet.to, outcome), life),
    );
  }

  #abort(node: MemberNode, isOldest: boolean): void {
    const own = [...this.clients.open].filter(([, each]) => each.node === node);
    own.at(isOldest ? 0 : -1)?.[0].fail({ code: "ABORTED", message: "The call was aborted." });
  }

  #change(node: MemberNode, { calls }: Life, method: string, peer: MemberNode): void {
    const { address } = peer;
    const call = (resolve?: (result: unknown) => void): ReturnType<Clients["call"]> =>
      this.clients.call(node, "change", `${method} ${address}`, resolve);
    if (method === "transfer") calls.transferLeadership(address, call());
    else if (method === "remove") {
      this.#askedToLeave.add(peer);
      // The operator may shut a member down for good as soon as its removal is reported.
      const shutDown = (): void => {
        if (this.seed % 2 === 0 || peer === node || peer.id === null) return;
        peer.isRetired = true;
        this.startTimer(1, () => peer.act({ kind: "kill", node: peer.node }));
      };
      calls.removeMember(address, call(shutDown));
    } else if (peer.id === null) {
      const start = (id: unknown): void => {
        peer.id ??= id as NodeId;
        this.startTimer(1, () => peer.act({ kind: "restart", node: peer.node }));
      };
      calls.admit(address, call(start));
    }
  }

  #finish(): boolean {
    for (const { action } of this.remedies()) super.apply(action);
    for (const { id } of this.flights().filter(isHeld))
      super.apply({ kind: "releaseMessage", message: id });
    this.#isFinishing = true;
    this.startTimer(RECOVERY_ELECTION_TIMEOUTS * electionUs(this.options), () => {
      const goal = this.#goal();
      if (goal !== null) this.report(CALLS_FINISH, goal, {});
    });
    return true;
  }

  /** A removed node cannot learn of its removal once all members that it knows are gone, so its calls time out. */
  #isStranded({ id, life }: MemberNode): boolean {
    const isRemoved = (member: NodeId): boolean => this.roster?.isRemoved(member) === true;
    return isRemoved(id!) && life!.member.state.roster.seats.every((seat) => isRemoved(seat.id));
  }

  /** The progress that the cluster still owes, or null. */
  #goal(): string | null {
    const open = [...this.clients.open.values()].find(({ node }) => !this.#isStranded(node));
    if (open !== undefined) return `${open.node.address}'s "${open.text}" has not finished.`;
    const seats = this.roster?.seats ?? [];
    if (!this.processes.some(({ life }) => life?.member.node.role === "leader"))
      return "There is no leader.";
    for (const { id, address, life } of this.processes) {
      const seat = seats.find((each) => each.id === id);
      if (seat?.isLeaving === true) return `${address} has not been removed.`;
      if (seat === undefined || life === null) continue;
      if (seat.role !== "voter") return `${address} does not vote.`;
      if (life.replica.last < this.replicas.lastIndex) return `${address} has not caught up.`;
    }
    return null;
  }
}
