import { nodeId } from "../../core/base/ids.ts";
import type { NodeId } from "../../core/base/ids.ts";
import { READY_STAGES } from "../../core/broker/io.ts";
import { confStateOf } from "../../core/raft/index.ts";
import type { ConfState, Message } from "../../core/raft/index.ts";
import { STAGES } from "../../core/raft/testing/host.ts";
import type { ActionBody } from "../../core/actions/actions.ts";
import type { Rule } from "../../core/invariants/checker.ts";
import { isMember } from "../../core/invariants/duties/raftHost.ts";
import { GroupHistory } from "../../core/invariants/protocol/raftMember.ts";
import { RaftGroupRules } from "../../core/invariants/raft/raftGroupRules.ts";
import type { MemberWatch } from "../../core/invariants/raft/raftGroupRules.ts";
import { PROGRESS_RULES, PROTOCOL_RULES } from "../../core/invariants/rules.ts";
import { linkRemedies } from "../../core/explore/faults/remedies.ts";
import type { Remedy } from "../../core/explore/faults/remedies.ts";
import type { SimRun } from "../../core/explore/faults/simWorld.ts";
import type { WorldKind } from "../../core/explore/worlds.ts";
import type { Flight } from "../../core/machines/network/network.ts";
import type { LibraryCall } from "./calls.ts";
import type { Group } from "./incarnation.ts";
import { LibraryNode } from "./libraryNode.ts";
import { isDisruptive, Liveness, stateOf } from "./liveness.ts";
import { NodeWorld } from "../../core/explore/nodeWorld.ts";
import type { LibraryOptions } from "./options.ts";
import { Reads } from "./reads.ts";
import { LIBRARY_RULES } from "./rules.ts";

/** One group of bare `RawNode`s, checked by the brokers' Raft invariants and by those in `rules.ts`. */
export class LibraryWorld extends NodeWorld<LibraryCall> implements Group {
  readonly options: LibraryOptions;
  readonly processes: readonly LibraryNode[];
  readonly rules: readonly Rule[];
  readonly history = new GroupHistory();
  readonly reads = new Reads(this.report);
  config: ConfState;
  readonly #group = new RaftGroupRules("state", (rule) => this.rules.includes(rule));
  readonly #liveness: Liveness;
  #appliedIndex = 0;
  #commandCount = 0;

  constructor(run: SimRun) {
    super({ world: "library", ...run });
    this.options = run.options;
    const { nodeCount, spareCount = 0, checkProgress, skippedInvariants = [] } = this.options;
    const all = [...this.#group.rules, ...PROTOCOL_RULES, ...LIBRARY_RULES];
    this.rules = [...all, ...(checkProgress ? PROGRESS_RULES : [])].filter(
      ({ id, name }) => !skippedInvariants.includes(id ?? name),
    );
    const ids = Array.from({ length: nodeCount + spareCount }, (_, at) => nodeId(at + 1));
    this.config = confStateOf(ids.slice(0, nodeCount));
    this.processes = ids.map((id) => new LibraryNode(id, this.config, this));
    this.#liveness = new Liveness(this);
    for (const each of this.processes) each.act({ kind: "restart", node: each.node });
  }

  get isSettled(): boolean {
    return this.#liveness.goal() === null;
  }

  /** A node that has been removed is stopped instead of restarted. */
  *remedies(): Iterable<Remedy> {
    for (const { node, life } of this.processes) {
      for (const action of linkRemedies(node, this.faults)) yield { node, action };
      if (life === null) {
        if (isMember(this.config, node)) yield { node, action: { kind: "restart", node } };
      } else if (isDisruptive(life, this)) yield { node, action: { kind: "kill", node } };
      else {
        for (const held of life.heldStages) {
          const stage = READY_STAGES[STAGES.indexOf(held)]!;
          yield { node, action: { kind: "holdStage", node, stage, on: false } };
        }
      }
    }
  }

  newCommand(sizeBytes: number): Uint8Array {
    return new Uint8Array(sizeBytes).fill(++this.#commandCount);
  }

  check(watch: MemberWatch): void {
    const breach = this.#group.check(watch);
    if (breach !== null)
      this.report(breach.rule, breach.text, {
        nodes: breach.nodes,
        position: breach.position,
        term: breach.term,
      });
    const { step, state } = watch;
    if (step.commit > this.reads.commit) this.reads.commit = step.commit;
    if (state.appliedIndex <= this.#appliedIndex) return;
    this.#appliedIndex = state.appliedIndex;
    this.config = this.processes[step.node - 1]!.life!.member.confState;
  }

  send(sender: NodeId, message: Message, mayOvertake: boolean): void {
    const payload = { kind: "raft", group: 0, message, generation: 0, toGeneration: 0 } as const;
    this.transmit(this.network.node(sender), this.network.node(message.to), payload, mayOvertake);
  }

  protected ended({ from, to, payload }: Flight, hasArrived: boolean): void {
    if (payload.kind !== "raft") return;
    if (hasArrived) this.processes[to.id - 1]!.receive(payload.message);
    this.processes[from.id - 1]!.sent(payload.message, hasArrived);
  }

  protected override apply(action: ActionBody | LibraryCall): boolean {
    const isTaken = super.apply(action);
    if (isTaken && action.kind === "call" && action.method === "tick")
      this.#keepClocksTogether(action.node, action.count);
    if (isTaken) this.#liveness.acted(action);
    return isTaken;
  }

  /** Leases assume that no clock runs ahead of the others. */
  #keepClocksTogether(ahead: number, ticks: number): void {
    if (this.options.readOnly !== "leaseBased") return;
    for (const { node, life } of this.processes)
      if (node !== ahead) for (let left = ticks; left > 0; left--) life?.tick();
  }
}

/** Bare Raft nodes, whose hosts make every call of the library. */
export const BARE_NODES: WorldKind<LibraryWorld> = {
  create: (run) => new LibraryWorld(run),
  fingerprint: stateOf,
  isLeader: ({ life }) => life?.raft.role === "leader",
  remedies: (world) => world.remedies(),
};
