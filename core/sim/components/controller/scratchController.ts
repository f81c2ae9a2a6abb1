import { NO_NODE } from "../../../base/ids.ts";
import type { NodeId } from "../../../base/ids.ts";
import type { ApiContext } from "../../../broker/apis/apiContext.ts";
import { RaftMetadataLog } from "../../../broker/consensus/raftMetadataLog.ts";
import type { ReadyLoop } from "../../../broker/consensus/readyLoop.ts";
import { Changes } from "../../../broker/console/changes.ts";
import { Controller } from "../../../broker/controller/controller.ts";
import { Members } from "../../../broker/controller/members.ts";
import { Topics } from "../../../broker/controller/topics.ts";
import type { Broker, BrokerConfig, BrokerInput, BrokerOutput } from "../../../broker/index.ts";
import { Outbox } from "../../../broker/outbox.ts";
import { applyCommand, decodeCommand } from "../../../metadata/index.ts";
import type { ClusterMetadata, MetadataCommand } from "../../../metadata/index.ts";
import type { ConfChangeSingle } from "../../../raft/index.ts";
import type { Rule } from "../../checkers/checker.ts";
import { ControllerWatch } from "../../checkers/controller/controllerRules.ts";
import { ASSIGNMENTS_VALID, RAFT_ON_TIME } from "../../checkers/rules.ts";
import { assertNoProblem } from "../componentRun.ts";
import { MetadataMirror } from "./metadataMirror.ts";

/** Every interval and timeout is a few ticks, so that ticks fall exactly on deadlines. */
export const TICK_US = 1_000;
export const TIMEOUT_MS_MAX = 4;

/** Stands for any input after which a broker only advances its pending work. */
const OTHER_INPUT: BrokerInput = { kind: "takeSnapshot" };

/**
 * The components of a controller on a metadata log without Raft, under the checks of a real one. The log shows
 * exactly which proposals were lost, so the checks allow no slack.
 */
export class ScratchController extends ControllerWatch {
  /** Has only what the controller's own APIs use. */
  readonly context: ApiContext;
  readonly controller: Controller;
  readonly members: Members;
  /** The proposals that are neither committed nor lost. */
  readonly uncommitted: (MetadataCommand | ConfChangeSingle)[] = [];
  /** Whether the log drops proposals, as it does during a leadership transfer. */
  isDropping = false;
  /** The match index of every learner, of 1 committed entry. */
  match = 0;
  readonly #loop;
  readonly #mirror: MetadataMirror;
  #readyCount = 0;
  #hasTried = false;
  /** The time from which no earlier proposal or change excuses a delay. */
  #idleFromUs = 0;
  /** When each command was last proposed for the current metadata, and behind which open Ready. */
  readonly #proposed = new Map<string, { atUs: number; behind: number }>();

  constructor(config: BrokerConfig) {
    const confState = { voters: config.peers, learners: [] as NodeId[] };
    const progress = () =>
      [...confState.voters, ...confState.learners].map((id) => {
        return { id, state: "replicate", match: confState.voters.includes(id) ? 1 : this.match };
      });
    const status = () => ({ confState, commit: 1, progress: progress() });
    const raft = { lead: NO_NODE, role: "follower", status };
    super({ id: config.id, generation: 0, config, raft } as unknown as Broker, true);
    this.#loop = {
      raft,
      confState,
      isActiveLeader: false,
      openReady: null as { ready: { number: number } } | null,
      propose: (data: Uint8Array) => {
        const decoded = decodeCommand(data);
        return decoded.ok && this.#append(decoded.command);
      },
      proposeConfChange: ({ changes }: { changes: [ConfChangeSingle] }) => this.#append(changes[0]),
    };
    const loop = this.#loop as unknown as ReadyLoop;
    const out = new Outbox(false, 0);
    out.clients = {
      respond: ({ connection }, response) =>
        out.respond({ kind: "peer", from: config.id, correlationId: connection }, response),
      refuse: () => {},
    };
    this.#mirror = new MetadataMirror(out);
    const { state } = this.#mirror;
    const metadataLog = new RaftMetadataLog(loop, state);
    const context = { config, clock: { nowUs: 0 }, out, state, metadataLog, wal: null! };
    this.controller = new Controller(context);
    this.members = new Members(context, loop, this.controller);
    const topics = new Topics(context, this.controller);
    this.context = {
      ...context,
      topics,
      changes: new Changes(context, this.controller),
    } as unknown as ApiContext;
  }

  get metadata(): ClusterMetadata {
    return this.context.state.metadata;
  }

  override get slackUs(): number {
    return 0;
  }

  override isIdle(extraUs = 0): boolean {
    return this.idleUs >= extraUs;
  }

  override fail(_rule: Rule, text: string): void {
    assertNoProblem("the controller", text);
  }

  protected override follow(): void {
    const { clock, state } = this.context;
    Object.assign(this.broker, { metadata: state.metadata, appliedIndex: state.appliedIndex });
    if (this.#hasTried) this.#excuse(0);
    const isBusy = this.#hasTried || this.uncommitted.length > 0 || this.activeSinceUs === null;
    this.idleUs = isBusy ? -1 : clock.nowUs - this.#idleFromUs;
  }

  /** Handles an input with `handle`, lets all components advance, and checks the result. */
  step(handle: () => void, input = OTHER_INPUT): readonly BrokerOutput[] {
    const { clock, out, topics, changes } = this.context;
    this.commands = this.confChanges = [];
    this.#hasTried = false;
    handle();
    this.controller.run();
    this.members.run();
    topics.completePending();
    changes.completePending();
    const outputs = out.take();
    const requests = { begun: [], answered: [], open: new Set<never>() };
    this.stepped({ broker: this.broker, input, outputs, wallClockMs: 0, ...clock, ...requests });
    return outputs;
  }

  /** A leader becomes the active controller once it has applied the entries of earlier terms. */
  become(role: "follower" | "leader" | "controller"): void {
    const { raft } = this.#loop;
    raft.role = role === "follower" ? role : "leader";
    raft.lead = role === "follower" ? NO_NODE : this.broker.id;
    this.#loop.isActiveLeader = role === "controller";
    this.#idleFromUs = this.context.clock.nowUs;
    this.activeSinceUs = role === "controller" ? this.#idleFromUs : null;
    this.uncommitted.length = 0;
    this.#proposed.clear();
    this.#loop.openReady = null;
    this.step(() => {});
  }

  /** Commits or loses all proposals. With `isWriting`, the next ones wait behind an open Ready. */
  finish(areLost: boolean, isWriting: boolean): void {
    this.#loop.openReady = isWriting ? { ready: { number: ++this.#readyCount } } : null;
    this.step(() => {
      for (const next of this.uncommitted.splice(0)) {
        const before = this.metadata;
        if (!areLost) this.apply(next);
        if (!areLost && ("type" in next || this.metadata !== before)) continue;
        // A creation is not retried, and so times out.
        const isCreation = "kind" in next && next.kind === "createTopic";
        this.#excuse(isCreation ? TIMEOUT_MS_MAX * 1_000 + 1 : this.broker.config.proposalRetryUs);
      }
    });
  }

  /** Applies a committed change, or installs a snapshot. */
  apply(next: MetadataCommand | ConfChangeSingle | ClusterMetadata): void {
    this.#excuse(0);
    this.#proposed.clear();
    if ("type" in next) {
      const { confState } = this.#loop;
      confState.voters = confState.voters.filter((id) => id !== next.nodeId);
      confState.learners = confState.learners.filter((id) => id !== next.nodeId);
      if (next.type === "ConfChangeAddNode") confState.voters = [...confState.voters, next.nodeId];
      if (next.type === "ConfChangeAddLearnerNode") confState.learners.push(next.nodeId);
      return this.#mirror.skip();
    }
    const stale = this.#mirror.advance(next);
    if (stale !== null) this.fail(ASSIGNMENTS_VALID, `left its components with ${stale} outdated`);
  }

  #excuse(forUs: number): void {
    this.#idleFromUs = Math.max(this.#idleFromUs, this.context.clock.nowUs + forUs);
  }

  /** A proposal must fit the metadata from which it was derived, and may be repeated only after a timeout. */
  #append(next: MetadataCommand | ConfChangeSingle): boolean {
    this.#hasTried = true;
    if (this.isDropping || !this.isLeader) return false;
    const key = JSON.stringify(next);
    const [atUs, behind] = [this.context.clock.nowUs, this.#loop.openReady?.ready.number ?? NaN];
    const last = this.#proposed.get(key);
    const kind = "kind" in next ? next.kind : null;
    const isQueued = kind !== null && last?.behind === behind;
    const isRecent = last !== undefined && atUs - last.atUs < this.broker.config.proposalRetryUs;
    // A client may request an election that the controller has started by itself.
    if (isQueued || (isRecent && kind !== "setPartitionLeader"))
      this.fail(RAFT_ON_TIME, `repeated ${key} too early`);
    this.#proposed.set(key, { atUs, behind });
    this.uncommitted.push(next);
    if ("type" in next) this.confChanges = [...this.confChanges, next];
    else {
      this.commands = [...this.commands, next];
      const { noOpReason } = applyCommand(this.metadata, next);
      if (noOpReason !== null)
        this.fail(ASSIGNMENTS_VALID, `proposed ${key}, although ${noOpReason}`);
    }
    return true;
  }
}
