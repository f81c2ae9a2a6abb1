import type { NodeId } from "../../base/ids.ts";
import type { Broker, BrokerInput, BrokerOutput } from "../../broker/index.ts";
import { metadataFingerprint } from "../../metadata/index.ts";
import type {
  ClientRequest,
  ClientResponse,
  ProduceRequest,
  ProduceResponse,
} from "../../wire/index.ts";
import type { NodeProcess } from "../node/process.ts";
import type { RunOptions } from "../run/runOptions.ts";
import type { BrokerProbe } from "./brokerProbe.ts";
import type { BrokerRules } from "./brokerRules.ts";
import type { Breach, Report, Rule, RuleFilter, Violation, Waiver } from "./checker.ts";
import { ConsumerGroupRules } from "../audits/consumerGroups/consumerGroupRules.ts";
import { ClassicGroups } from "../audits/classicGroups/classicGroups.ts";
import { ControllerRules } from "../audits/controller/controllerRules.ts";
import { CoordinatorState } from "./coordinatorState.ts";
import { Disks } from "./disks.ts";
import type { DiskHarm } from "./disks.ts";
import { findInvariantId, INVARIANT_NOUN } from "./invariantIds.ts";
import type { InvariantId } from "./invariantIds.ts";
import { ExpiryRules } from "../audits/offsets/expiryRules.ts";
import type { Loss } from "./partition/partitionHistory.ts";
import { Cost } from "./progress/cost.ts";
import { ProtocolRules } from "./protocol/protocolRules.ts";
import { CoordinatorClaims } from "../audits/requests/coordinatorClaims.ts";
import { RecordQueries } from "../audits/requests/recordQueries.ts";
import { ResponseDeadlines } from "../audits/requests/responseDeadlines.ts";
import { PartitionClaims } from "../audits/replication/partitionClaims.ts";
import { ReplicationRules } from "../audits/replication/replicationRules.ts";
import { ServedRequests } from "../audits/requests/servedRequests.ts";
import type { RequestChecker } from "../audits/requests/servedRequests.ts";
import {
  COORDINATOR_RULES,
  EARLY_RULES,
  HEALTHY_BROKER_RUNS,
  PROGRESS_RULES,
  PROTOCOL_RULES,
  RECOVERY_COMPLETE,
  SPECIFICATION_RULES,
  TRANSACTION_RULES,
} from "./rules.ts";
import { MemberWatch, RaftGroupRules } from "./raft/raftGroupRules.ts";
import type { RaftProbe } from "./raft/raftStep.ts";
import { RecoveryChecks } from "../audits/recovery/recoveryChecks.ts";
import { TransactionDeadlines } from "../audits/transactions/transactionDeadlines.ts";
import { TransactionResponses } from "../audits/transactions/transactionResponses.ts";

/** All invariant checkers of one world. After every step of a node, they check the state that it changed. */
export class Checkers {
  readonly #metadataRules: RaftGroupRules;
  readonly #brokerRules: BrokerRules;
  /** The running nodes as members of the metadata group; null for a node without Raft. */
  readonly #members = new Map<NodeId, MemberWatch | null>();
  readonly #disks = new Disks();
  readonly #coordinators = new CoordinatorState();
  readonly #report: Report = (rule, text, site) => this.found({ rule, text, ...site }, this.#nowUs);
  /** Nodes report their disks' events and their inputs directly to these checkers. */
  readonly protocol: ProtocolRules;
  /** Nodes report their inputs and outputs directly to these checkers. Null in a search for the harm. */
  readonly replication: ReplicationRules | null;
  /** The same; null without `checkSpecifications`. */
  readonly requests: ServedRequests | null;
  /** Null without `checkProgress`. */
  readonly #cost: Cost | null;
  /** Null without `recoveryCheckBytes`. */
  readonly #recovery: RecoveryChecks | null;
  readonly rules: readonly Rule[];
  #violation: Violation | null = null;
  /** The time of the current step. */
  #nowUs = 0;

  readonly #isChecked: RuleFilter = ({ name, needsSoundDisks }) =>
    (!needsSoundDisks || this.#disks.areSound) && this.rules.some((rule) => rule.name === name);

  constructor(brokerRules: BrokerRules, options: RunOptions) {
    const { onlyStateMachineSafety, skippedInvariants = [] } = options;
    const { checkProgress = false, checkSpecifications = false } = options;
    this.#metadataRules = new RaftGroupRules("metadata", this.#isChecked);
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
    if (!checkSpecifications) for (const { id } of SPECIFICATION_RULES) skipped.add(id);
    this.rules = [...safety, ...(checkProgress ? PROGRESS_RULES : [])].filter(({ id }) =>
      onlyStateMachineSafety ? id === "state-machine-safety" : !skipped.has(id),
    );
    // A search for the harm skips all invariants about steps, and should not pay for their checkers.
    const checksSteps = checkSpecifications || EARLY_RULES.some(this.#isChecked);
    const checksDuties = checkProgress && checkSpecifications;
    this.protocol = new ProtocolRules(this.#report, { checksSteps, checksDuties });
    this.#cost = checkProgress ? new Cost(this.#report) : null;
    const found = (breach: Breach | null, atUs: number): void => this.found(breach, atUs);
    this.replication = checksSteps
      ? new ReplicationRules((key) => brokerRules.historyOf(key), options, found)
      : null;
    this.requests = checkSpecifications
      ? new ServedRequests(requestCheckers(brokerRules, checkProgress), found)
      : null;
    const { recoveryCheckBytes = 0 } = options;
    const checksRecovery = recoveryCheckBytes > 0 && this.#isChecked(RECOVERY_COMPLETE);
    this.#recovery = checksRecovery ? new RecoveryChecks(recoveryCheckBytes) : null;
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
    const isDiskLost = this.#disks.isLost(broker.id);
    const machine = { wallClockMs: (atUs: number) => clock.wallClockMs(atUs), isDiskLost };
    const member = memberOf(broker, isDiskLost);
    this.#members.set(broker.id, member);
    this.#checkMember(member, nowUs);
    this.found(this.#brokerRules.started(broker, machine, nowUs), nowUs);
    this.protocol.started(process, broker, nowUs);
  }

  /** Called when a node crashes or stops. The node is not checked until it restarts. */
  ended(node: NodeId): void {
    this.#members.delete(node);
    this.#disks.ended(node);
    this.#brokerRules.ended(node);
    this.protocol.ended(node);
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

  stepped(process: NodeProcess, input: BrokerInput, nowUs: number): void {
    const { node, broker } = process;
    const member = this.#members.get(node);
    if (member === undefined) return;
    this.#nowUs = nowUs;
    this.#checkMember(member, nowUs);
    this.found(
      this.#brokerRules.stepped(
        node,
        nowUs,
        input.kind === "peerMessage" || input.kind === "clientFrame",
      ),
      nowUs,
    );
    this.protocol.stepped(process, input, nowUs);
    this.found(this.#coordinators.stepped(broker!, input), nowUs);
    this.#cost?.stepped(broker!, input);
  }

  /** Checks the outputs of the last step before they leave the node. */
  releasing(node: NodeId, outputs: readonly BrokerOutput[]): void {
    this.protocol.releasing(node, outputs);
    this.#cost?.releasing(node, outputs);
  }

  /** Called once the outputs of a step have left the node. */
  released(process: NodeProcess, input: BrokerInput, nowUs: number): void {
    const { node, broker } = process;
    if (this.#recovery === null || !this.#members.has(node) || broker?.stopped !== null) return;
    if (!this.#disks.areSound || !this.#disks.isHealthy(node)) return;
    const synced = this.protocol.syncedLogOf(node)!;
    this.found(this.#recovery.stepped(process, input, synced, nowUs), nowUs);
  }

  /** Called when a broker responds to one of the `CHECKED_APIS`, unless `acknowledged` applies. */
  responded(by: NodeId, request: ClientRequest, response: ClientResponse, nowUs: number): void {
    if (request.api === "fetch" && response.api === "fetch")
      this.found(this.#brokerRules.fetched(by, request, response), nowUs);
    else if (response.api === "produce")
      this.protocol.produced(by, response, this.#brokerRules.metadataAtArrival(request));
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

/** In the order in which they report. */
function requestCheckers(rules: BrokerRules, checkProgress: boolean): readonly RequestChecker[] {
  return [
    new PartitionClaims(),
    new CoordinatorClaims(),
    new RecordQueries(),
    new ControllerRules(checkProgress),
    new ConsumerGroupRules(rules),
    new TransactionResponses(rules.transactionLog),
    ...(checkProgress ? [new TransactionDeadlines(rules.transactionLog)] : []),
    new ClassicGroups(checkProgress),
    ...(checkProgress ? [new ExpiryRules(), new ResponseDeadlines()] : []),
  ];
}

/** `World` does not validate its options, but must not ignore a misspelled one. */
function knownInvariantId(idOrTitle: string): InvariantId {
  const id = findInvariantId(idOrTitle);
  if (id !== undefined) return id;
  throw new RangeError(
    `skippedInvariants contains the unknown invariant "${idOrTitle}". Use ${INVARIANT_NOUN}.`,
  );
}

function memberOf(broker: BrokerProbe, isDiskLost: boolean): MemberWatch | null {
  const { id, generation, storage } = broker;
  if (storage === null) return null;
  const hashState = (): number => metadataFingerprint(broker.metadata);
  return new MemberWatch({
    id,
    generation,
    isDiskLost,
    source: broker,
    storage,
    state: broker,
    hashState,
  });
}
