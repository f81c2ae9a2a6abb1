import type { NodeId } from "../base/ids.ts";
import type { Broker, BrokerInput, BrokerOutput } from "../broker/index.ts";
import { metadataFingerprint } from "../metadata/index.ts";
import type {
  ClientRequest,
  ClientResponse,
  ProduceRequest,
  ProduceResponse,
} from "../wire/index.ts";
import type { ReplicationRules } from "./replication/replicationRules.ts";
import type { NodeProcess } from "../machines/node/process.ts";
import { wantsAudit } from "../machines/options/checkOptions.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import type { Audit, CreateAudits } from "./audit.ts";
import type { BrokerProbe } from "./brokerProbe.ts";
import type { BrokerRules } from "./brokerRules.ts";
import type { Breach, Report, Rule, RuleFilter, Violation, Waiver } from "./checker.ts";
import type { CoordinatorState } from "./coordinatorState.ts";
import { Disks } from "./disks.ts";
import type { DiskHarm } from "./disks.ts";
import { findInvariantId, INVARIANT_NOUN } from "../machines/options/invariantIds.ts";
import type { InvariantId } from "../machines/options/invariantIds.ts";
import { LinearizableReads } from "./linearizableReads.ts";
import type { Loss } from "./partition/partitionHistory.ts";
import type { Cost } from "./progress/cost.ts";
import type { ProtocolRules } from "./protocol/protocolRules.ts";
import {
  AUDITED_RULES,
  COORDINATOR_RULES,
  EARLY_RULES,
  HEALTHY_BROKER_RUNS,
  PROGRESS_RULES,
  PROTOCOL_RULES,
  RAFT_ON_TIME,
  STEP_RULES,
  TRANSACTION_RULES,
} from "./rules.ts";
import { MemberWatch, RaftGroupRules } from "./raft/raftGroupRules.ts";
import type { RaftProbe } from "./raft/raftStep.ts";
import { TouchedPartitions } from "./touchedPartitions.ts";

/** The checkers beyond the guarantees. A world passes them in, which keeps them out of the page's first download. */
export interface FurtherCheckers {
  readonly CoordinatorState: typeof CoordinatorState;
  readonly Cost: typeof Cost;
  readonly ProtocolRules: typeof ProtocolRules;
  readonly ReplicationRules: typeof ReplicationRules;
  /** Further audits, for a run with `checkSpecifications`. */
  readonly createAudits?: CreateAudits;
}

/** All invariant checkers of one world. After every step of a node, they check the state that it changed. */
export class Checkers {
  readonly #metadataRules: RaftGroupRules;
  readonly #brokerRules: BrokerRules;
  /** The running nodes as members of the metadata group; null for a node without Raft. */
  readonly #members = new Map<NodeId, MemberWatch | null>();
  readonly #touched = new Map<NodeId, TouchedPartitions>();
  readonly #disks = new Disks();
  readonly #report: Report = (rule, text, site) => this.found({ rule, text, ...site }, this.#nowUs);
  readonly #reads = new LinearizableReads(this.#report);
  /** Nodes report their disks' events directly to these checkers. Null unless steps are checked. */
  readonly protocol: ProtocolRules | null = null;
  readonly #coordinators: CoordinatorState | null = null;
  /** Null without `checkProgress`. */
  readonly #cost: Cost | null = null;
  readonly #audits: Audit[] = [];
  readonly rules: readonly Rule[];
  #violation: Violation | null = null;
  /** The time of the current step. */
  #nowUs = 0;

  readonly #isChecked: RuleFilter = ({ name, needsSoundDisks }) =>
    (!needsSoundDisks || this.#disks.areSound) && this.rules.some((rule) => rule.name === name);

  /** Without `extensions`, only the guarantees are checked. */
  constructor(brokerRules: BrokerRules, options: RunOptions, extensions: FurtherCheckers | null) {
    const { onlyStateMachineSafety, skippedInvariants = [] } = options;
    const { checkProgress = false, checkSpecifications = false } = options;
    this.#metadataRules = new RaftGroupRules(
      "metadata",
      options.uncheckedMetadata ? () => false : this.#isChecked,
    );
    this.#brokerRules = brokerRules;
    brokerRules.isChecked = this.#isChecked;
    const safety = [
      ...this.#metadataRules.rules,
      HEALTHY_BROKER_RUNS,
      ...brokerRules.rules,
      ...PROTOCOL_RULES,
      ...TRANSACTION_RULES,
      ...COORDINATOR_RULES,
    ];
    const skipped = new Set<string | undefined>(skippedInvariants.map(knownInvariantId));
    const createAudits = checkSpecifications ? extensions?.createAudits : undefined;
    if (!checkSpecifications) skipped.add(RAFT_ON_TIME.id);
    if (createAudits === undefined) for (const { id } of AUDITED_RULES) skipped.add(id);
    if (extensions === null) for (const { id } of STEP_RULES) skipped.add(id);
    this.rules = [...safety, ...(checkProgress ? PROGRESS_RULES : [])].filter(({ id }) =>
      onlyStateMachineSafety ? id === "state-machine-safety" : !skipped.has(id),
    );
    if (extensions === null) return;
    // A search for the harm skips all invariants about steps, and should not pay for their checkers.
    const checksProtocol = checkSpecifications || EARLY_RULES.some(this.#isChecked);
    if (checksProtocol) {
      const checksDuties = checkProgress && checkSpecifications;
      this.protocol = new extensions.ProtocolRules(this.#report, this.#reads, checksDuties);
    }
    this.#coordinators = new extensions.CoordinatorState();
    if (checkProgress) this.#cost = new extensions.Cost(this.#report);
    const found = this.found.bind(this);
    if (checksProtocol && wantsAudit(options)) {
      this.#audits.push(
        new extensions.ReplicationRules((key) => brokerRules.historyOf(key), options, found),
      );
    }
    this.#audits.push(...(createAudits?.(brokerRules, found) ?? []));
  }

  /** The first violation. */
  get violation(): Violation | null {
    return this.#violation;
  }

  /** The records lost in unclean elections so far, oldest first. Such losses violate no invariant. */
  get losses(): readonly Loss[] {
    return this.#brokerRules.losses;
  }

  get waivers(): readonly Waiver[] {
    const { waivers } = this.#brokerRules;
    if (this.#disks.areSound) return waivers;
    const scope = { partition: "the cluster", cause: "a disk that lied or was lost" };
    const waived = this.rules.filter(({ needsSoundDisks }) => needsSoundDisks);
    return [...waivers, ...waived.map(({ name }) => ({ rule: name, ...scope }))];
  }

  /** Called for each new incarnation of a node, before its first step. */
  started(process: NodeProcess, broker: Broker, nowUs: number): void {
    const { clock } = process;
    this.#nowUs = nowUs;
    this.#disks.started(broker.id, broker.generation);
    const diskLosses = this.#disks.lossesOf(broker.id);
    const machine = { wallClockMs: (atUs: number) => clock.wallClockMs(atUs), diskLosses };
    const member = memberOf(broker, diskLosses);
    this.#members.set(broker.id, member);
    this.#touched.set(broker.id, new TouchedPartitions(broker));
    this.#checkMember(member, nowUs);
    this.found(this.#brokerRules.started(broker, machine, nowUs), nowUs);
    this.#reads.started(broker);
    this.protocol?.started(process, broker);
  }

  /** Called when a node crashes or stops. The node is not checked until it restarts. */
  ended(node: NodeId): void {
    this.#members.delete(node);
    this.#touched.delete(node);
    this.#disks.ended(node);
    this.#brokerRules.ended(node);
    this.protocol?.ended(node);
  }

  /**
   * Called instead of `stepped` for a broker that is out of service. `raft` is its Raft node before the step, in
   * which it may have committed its own removal.
   */
  leftService(node: NodeId, raft: RaftProbe | null, nowUs: number): void {
    const member = this.#members.get(node);
    if (member && raft !== null) this.found(this.#metadataRules.checkLast(member, raft), nowUs);
    this.ended(node);
  }

  /** Called when a broker stops itself, possibly during startup. */
  stopped(node: NodeId, reason: string, nowUs: number): void {
    this.found(this.#disks.stopped(node, reason), nowUs);
  }

  /** Called when a fault is injected into a node's disk. */
  diskHarmed(node: NodeId, harm: DiskHarm): void {
    this.#disks.harmed(node, harm);
  }

  /** See `BrokerRules.serving`. */
  serving(node: NodeId, request: ClientRequest, isPending: boolean, client?: number): void {
    this.found(this.#brokerRules.serving(node, request, isPending, client), this.#nowUs);
  }

  stepping(process: NodeProcess, input: BrokerInput, nowUs: number): void {
    this.protocol?.stepping(process.node, input);
    for (const audit of this.#audits) audit.stepping?.(process, input, nowUs);
  }

  stepped(process: NodeProcess, input: BrokerInput, nowUs: number): void {
    const { node, broker } = process;
    const member = this.#members.get(node);
    if (member === undefined) return;
    this.#nowUs = nowUs;
    this.#checkMember(member, nowUs);
    const touched = this.#touched.get(node)!.take(input);
    const isMessage = input.kind === "peerMessage" || input.kind === "clientFrame";
    this.found(this.#brokerRules.stepped(node, nowUs, touched, isMessage), nowUs);
    this.#reads.stepped(process, input, nowUs, touched);
    this.protocol?.stepped(process, input, nowUs, touched);
    this.found(this.#coordinators?.stepped(broker!, input, touched) ?? null, nowUs);
    this.#cost?.stepped(broker!, input);
  }

  /** Checks the outputs of the last step before they leave the node. */
  releasing(process: NodeProcess, outputs: readonly BrokerOutput[], nowUs: number): void {
    this.protocol?.releasing(process.node, outputs);
    this.#cost?.releasing(process.node, outputs);
    for (const audit of this.#audits) audit.stepped?.(process, outputs, nowUs);
  }

  /** Called once the outputs of a step have left the node. */
  released(process: NodeProcess, input: BrokerInput, nowUs: number): void {
    const { node, broker } = process;
    if (this.#audits.length === 0 || !this.#members.has(node) || broker?.stopped !== null) return;
    if (!this.#disks.areSound || !this.#disks.isHealthy(node)) return;
    const synced = this.protocol?.syncedLogOf(node);
    if (synced === undefined) return;
    for (const audit of this.#audits) audit.released?.(process, input, synced, nowUs);
  }

  /** Called when a broker responds to one of the `CHECKED_APIS`, unless `acknowledged` applies. */
  responded(by: NodeId, request: ClientRequest, response: ClientResponse, nowUs: number): void {
    if (request.api === "fetch" && response.api === "fetch")
      this.found(this.#brokerRules.fetched(by, request, response), nowUs);
    else if (response.api === "produce")
      this.protocol?.produced(by, response, this.#brokerRules.metadataAtArrival(request));
    else this.found(this.#brokerRules.coordinated(by, request, response), nowUs);
  }

  /** Called when a broker responds to a client's produce request with acks=all. */
  acknowledged(
    by: NodeId,
    request: ProduceRequest,
    response: ProduceResponse,
    nowUs: number,
  ): void {
    this.found(this.#brokerRules.acknowledged(by, request, response), nowUs);
  }

  #checkMember(member: MemberWatch | null, nowUs: number): void {
    if (member !== null) this.found(this.#metadataRules.check(member), nowUs);
  }

  /** Records a breach as the violation, unless there already is one or its invariant is not checked. */
  found(breach: Breach | null, atUs: number): void {
    if (breach === null || this.#violation !== null || !this.#isChecked(breach.rule)) return;
    const {
      rule: { name, isLiveness },
      nodes,
      ...facts
    } = breach;
    this.#violation = {
      rule: name,
      atUs,
      ...facts,
      ...(nodes && { nodes: [...new Set(nodes)] }),
      ...(isLiveness && { isLiveness }),
    };
  }
}

/** `World` does not validate its options, but must not ignore a misspelled one. */
function knownInvariantId(idOrTitle: string): InvariantId {
  const id = findInvariantId(idOrTitle);
  if (id !== undefined) return id;
  throw new RangeError(
    `skippedInvariants contains the unknown invariant "${idOrTitle}". Use ${INVARIANT_NOUN}.`,
  );
}

function memberOf(broker: BrokerProbe, diskLosses: number): MemberWatch | null {
  const { id, generation, storage } = broker;
  if (storage === null) return null;
  const hashState = (): number => metadataFingerprint(broker.metadata);
  return new MemberWatch({
    id,
    generation,
    diskLosses,
    source: broker,
    storage,
    state: broker,
    hashState,
  });
}
