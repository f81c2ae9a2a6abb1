import type { CausedEvent, Delivery, RequestRecord } from "../../sim/index.ts";
import { errorName } from "../../wire/index.ts";
import { clientName, partitionName } from "../cluster/eventContext.ts";
import { majorityOf } from "../../metadata/majority.ts";
import type { RichText } from "../model/text.ts";
import {
  nodeList,
  nodeNoun,
  nodeSet,
  partitionNoun,
  plainText,
  say,
  type TopicPartition,
} from "../narration/richText.ts";
import { type Answer, because, Ladder, paragraph } from "./answer.ts";
import { DESCRIBED_MAX, drawAcks, missingAcks, type Replication } from "./entry.ts";
import { carriesOffset, fetchOffset, fetches, isAbout } from "./fetch.ts";
import { drawLoss, findLoss } from "./loss.ts";
import { drawQueue, type Exchange, type Handling } from "./exchange.ts";
import {
  drawAbsence,
  drawIsr,
  drawLeaderChange,
  drawLeave,
  findPartition,
  type Partition,
} from "./partition.ts";
import { type Appended, type EventOf, isKind, type Past } from "./past.ts";
import { type Confirmation, missingConfirmation } from "./silence.ts";

type ProduceFacts = Extract<RequestRecord["facts"], { kind: "produce" }>;

const NAME_LENGTH_MAX = 12;

/** Follows the first record of a produce request through its partition's replicas. */
export class ProducedRecord implements Handling {
  /** The record's key, if that is short enough to name it; otherwise "". */
  readonly label: string;
  readonly name: string;
  readonly #ladder: Ladder;
  readonly #now: Past;
  readonly #exchange: Exchange;
  readonly #facts: ProduceFacts;
  readonly #node: number;
  /** The replicas outside the ISR when the record was acknowledged. */
  #without: readonly number[] = [];

  constructor(ladder: Ladder, now: Past, exchange: Exchange, facts: ProduceFacts) {
    const key = facts.recordCount === 1 ? (facts.key ?? "") : "";
    this.label = key.length <= NAME_LENGTH_MAX ? key.trim() : "";
    const unnamed = facts.recordCount === 1 ? "the record" : "the batch";
    this.name = this.label === "" ? unnamed : `record ${this.label}`;
    this.#ladder = ladder;
    this.#now = now;
    this.#exchange = exchange;
    this.#facts = facts;
    this.#node = exchange.request.node;
  }

  /** A Raft group's records are explained in the words of the Raft paper, not Kafka's. */
  get #isRaft(): boolean {
    return (this.#partition(this.#now)?.group ?? 0) !== 0;
  }

  get sender(): string {
    return this.#isRaft ? "The client" : "The producer";
  }

  /** The label of the request in the diagram. */
  get arrow(): string {
    return `${this.#isRaft ? "record" : "Produce"} ${this.label}`.trim();
  }

  /** Describes the guarantee that the producer requested. */
  get promise(): RichText {
    const { acks } = this.#facts;
    if (this.#isRaft && acks !== 0) return say`It waits for an acknowledgment.`;
    return say`It is for ${partitionNoun(this.#facts)}, with acks=${acks === -1 ? "all" : acks}.`;
  }

  waiting(past: Past): RichText {
    const [ladder, n] = [this.#ladder, nodeNoun(this.#node)];
    const decided = this.#own("produceDecided");
    if (decided === null || decided.atUs > past.atUs) {
      return paragraph(
        say`${n} has received ${this.name}, but has not begun to append it.`,
        drawQueue(ladder, past, this.#exchange.request),
      );
    }
    const proposal = this.#proposal();
    const partition = this.#partition(past);
    if (proposal !== null && partition !== null) {
      return paragraph(
        this.#drawProposal(proposal),
        missingAcks(ladder, past, this.#replication(proposal, partition), proposal),
      );
    }
    const { errorCode } = decided.event;
    if (errorCode !== 0)
      return say`${n} has rejected ${this.name} with ${errorName(errorCode)}, but responds to a connection's requests in order.`;
    const appended = this.#drawAppend(past);
    if (appended === null || partition === null)
      return this.#drawForward() ?? say`${n} has received ${this.name} and has not responded yet.`;
    if (this.#durable(past, appended) === null) {
      return ladder.blamed(
        say`${n} has appended ${this.name}, but has not finished syncing it to its disk`,
        past.faultOn(this.#node, "fullDisk", "slowDisk"),
      );
    }
    if (this.#facts.acks === 1 || this.#watermark(past, appended) !== null) {
      return say`${n} is ready to acknowledge ${this.name}, but responds to a connection's requests in order.`;
    }
    return this.#heldBack(past, appended, partition);
  }

  /** Describes why the high watermark has not passed the record. */
  #heldBack(past: Past, appended: Appended, partition: Partition): RichText {
    const [ladder, n, isr] = [this.#ladder, nodeNoun(this.#node), this.#isr(past)];
    const successor = partition.leaderChanges.at(-1);
    if (
      successor !== undefined &&
      successor.change.to !== this.#node &&
      this.#epoch(past, this.#node) < successor.change.leaderEpoch
    ) {
      const stale = say`${n} does not know yet that it is no longer the partition leader, so it waits for fetches that will not come.`;
      return paragraph(stale, drawLeaderChange(ladder, past, partition, successor));
    }
    if (isr.length < partition.minIsr) {
      const rule = say`The high watermark cannot pass ${this.name} while too few replicas are in sync.`;
      return paragraph(rule, drawIsr(ladder, past, partition));
    }
    const confirmed = this.#drawConfirmations(past, appended, isr);
    const missing = isr.filter((node) => node !== this.#node && !confirmed.includes(node));
    if (missing.length === 0) {
      return say`The whole ISR has ${this.name}, but the high watermark also waits for a replica that is rejoining the ISR.`;
    }
    const states = missing.slice(0, DESCRIBED_MAX).map((node) => {
      const isUp = past.faults.onNode(node, ["down", "paused"], past.atUs) === null;
      const isBehind = this.#epoch(past, node) < this.#epoch(past, this.#node);
      return isUp && isBehind && past.keeps("control")
        ? say`${nodeNoun(node)} has not learned yet that ${n} leads the partition in this epoch.`
        : missingConfirmation(ladder, past, this.#confirmation(node, appended), appended.atUs);
    });
    return paragraph(
      say`${this.#facts.acks === -1 ? "acks=all" : "The high watermark"} waits for the whole ISR: ${nodeList(isr)}.`,
      ...states,
    );
  }

  responded(past: Past, error: string | null): RichText {
    if (error !== null) return this.#rejected(past, error);
    const lies = this.#isr(past).filter(
      (node) => (this.#facts.acks === -1 || node === this.#node) && past.faultOn(node, "lyingDisk"),
    );
    for (const node of lies)
      this.#ladder.blame(
        past.faultOn(node, "lyingDisk"),
        say`Its fsyncs report success, but persist nothing.`,
      );
    if (lies.length === 0) return this.#accepted(past);
    const [n, { stored }] = [nodeNoun(this.#node), this];
    if (stored !== null)
      this.#ladder.event(
        stored,
        say`${n} appended ${this.name}.`,
        say`It is the partition leader.`,
      );
    return say`Every replica that ${n} waited for had reported ${this.name} on disk. But the fsyncs on ${nodeList(lies)} lied, which a broker cannot detect.`;
  }

  #accepted(past: Past): RichText {
    const [ladder, n] = [this.#ladder, nodeNoun(this.#node)];
    const proposal = this.#proposal();
    const partition = this.#partition(past);
    if (proposal !== null && partition !== null) return this.#committed(past, proposal, partition);
    const appended = this.#drawAppend(past);
    if (appended === null || partition === null)
      return this.#drawForward() ?? say`${n} accepted ${this.name}.`;
    if (!this.#exchange.caused(appended)) {
      return say`${n} already had ${this.name} at offset ${appended.event.baseOffset}. The producer is idempotent, so the retry was acknowledged without being stored again.`;
    }
    if (this.#facts.acks === 1) {
      const durable = this.#durable(past, appended);
      if (durable !== null)
        ladder.event(
          durable,
          say`${n} synced ${this.name} to its disk.`,
          say`With acks=1, it does not wait for any follower.`,
        );
      return say`acks=1 waits only for the partition leader's disk, so ${n} acknowledged ${this.name} as soon as it had synced it.`;
    }
    const raised = this.#watermark(past, appended);
    return raised === null
      ? say`${n} accepted ${this.name}.`
      : this.#replicated(past.before(raised), appended, raised, partition);
  }

  /** Explains why consumers can read the record, or cannot yet. Null unless an ISR replicates it. */
  explainWatermark(): Answer | null {
    const now = this.#now;
    const [appended, partition] = [this.#drawAppend(now), this.#partition(now)];
    if (appended === null || partition === null) return null;
    const raised = this.#watermark(now, appended);
    const rule = say`Consumers read only below the high watermark.`;
    return (
      this.explainLoss() ??
      (raised === null
        ? this.#ladder.finish(
            "uncommitted",
            `Why is ${this.name} not readable?`,
            paragraph(rule, this.#heldBack(now, appended, partition)),
          )
        : this.#ladder.finish(
            "committed",
            `Why is ${this.name} readable?`,
            paragraph(rule, this.#replicated(now.before(raised), appended, raised, partition)),
          ))
    );
  }

  /** Whether an event of the request's broker is about this record. */
  isDecidedBy(one: CausedEvent): boolean {
    return (
      this.#exchange.caused(one) ||
      (isKind(one, "produceAnswered") && one.event.baseOffset === this.stored?.event.baseOffset)
    );
  }

  /** The append that stored the record or, for a retry that the leader recognized, its original. */
  get stored(): Appended | null {
    const [proposal, duplicate] = [this.#proposal(), this.#own("duplicateFound")];
    if (proposal !== null) return this.#applied(this.#now, proposal);
    if (duplicate === null) return this.#own("recordsAppended");
    return this.#now
      .before(duplicate)
      .last(
        "recordsAppended",
        (one) => this.#isHere(one) && one.event.baseOffset === duplicate.event.baseOffset,
      );
  }

  /** Explains an acknowledged record or, if it has since been lost, the loss. */
  explainAcknowledged(ended: CausedEvent, cause: RichText): Answer {
    const { outcome, client } = this.#exchange.request;
    const offset = outcome.kind === "answered" ? outcome.baseOffset : -1;
    const what = say`${this.sender} received ${this.#isRaft ? "the acknowledgment" : `offset ${offset}`}.`;
    const options = { lane: clientName(client), kind: "response", tone: "ok" } as const;
    const loss = this.explainLoss((ladder) => {
      ladder.event(ended, what, say`The record was acknowledged.`, options);
      ladder.message(this.#exchange.response);
    });
    if (loss !== null) return loss;
    this.#ladder.event(ended, what, say`The record is acknowledged.`, options);
    const without =
      this.#without.length === 0 ? "" : ` without ${plainText(nodeList(this.#without))}`;
    return this.#ladder.finish(
      "acknowledged",
      this.#own("duplicateFound") === null
        ? `Why was ${this.name} acknowledged${without}?`
        : `Why was ${this.name} acknowledged, but stored only once?`,
      cause,
    );
  }

  /** Explains a record with acks=0. `undelivered` explains a request that the broker has not handled. */
  explainUnacknowledged(undelivered: () => RichText): Answer {
    const [ladder, now, n] = [this.#ladder, this.#now, nodeNoun(this.#node)];
    const { message, hit } = this.#exchange;
    const silent = say`With acks=0 there is no response, so the producer does not know.`;
    const lost = (cause: RichText): Answer =>
      ladder.finish("lost", `Why was ${this.name} lost?`, paragraph(cause, silent));
    const decided = this.#own("produceDecided");
    const title = `Why was ${this.name} not acknowledged?`;
    const rule = say`With acks=0, the producer expects no response.`;
    if (decided === null) {
      const isLost = hit !== null || (message !== null && now.isLost(message));
      return isLost
        ? lost(undelivered())
        : ladder.finish("unacknowledged", title, paragraph(rule, undelivered()));
    }
    if (decided.event.errorCode !== 0) {
      const error = errorName(decided.event.errorCode);
      const cause = this.#rejected(now.at(decided.atUs), error);
      return lost(paragraph(say`${n} rejected it with ${error}.`, cause));
    }
    const loss = this.explainLoss();
    if (loss !== null) return loss;
    const proposal = this.#proposal();
    const stored = proposal === null ? this.#drawForward() : this.#drawProposal(proposal);
    const appended = this.#drawAppend(now);
    const fate =
      stored ??
      (appended && say`${n} appended ${this.name} at offset ${appended.event.baseOffset}.`);
    return ladder.finish("unacknowledged", title, paragraph(rule, fate));
  }

  /** Describes why the high watermark passed the record. */
  #replicated(
    past: Past,
    appended: Appended,
    raised: EventOf<"highWatermarkAdvanced">,
    partition: Partition,
  ): RichText {
    const ladder = this.#ladder;
    const isr = this.#isr(past);
    const confirmed = this.#drawConfirmations(past, appended, isr);
    const complete = say`The whole ISR has ${this.name}: the high watermark rose to ${raised.event.to}.`;
    const before = this.#isr(past.before(appended));
    const absent = partition.replicas.filter((node) => !isr.includes(node));
    this.#without = absent;
    // The change is committed before the leader applies it, so it is the last one that removed the replica.
    const shrunk = findPartition(past, partition.name) ?? partition;
    const causes = absent.slice(0, 2).map((node) => {
      const left = shrunk.isrChanges.findLast(({ change }) => change.from.includes(node));
      if (!before.includes(node) || left === undefined)
        return drawAbsence(ladder, past, shrunk, node);
      return drawLeave(
        ladder,
        past,
        shrunk,
        left,
        node,
        left.applied.turn === raised.turn ? complete : undefined,
      );
    });
    const isDrawn =
      shrunk.isrChanges.some(
        ({ applied }) => applied.turn === raised.turn && applied.node === raised.node,
      ) && before.length > isr.length;
    if (!isDrawn)
      ladder.event(
        raised,
        say`The high watermark rose to ${raised.event.to}.`,
        say`The whole ISR has ${this.name}.`,
      );
    const copies =
      confirmed.length === 0
        ? say`${nodeNoun(this.#node)} had synced ${this.name}`
        : say`${nodeNoun(this.#node)} had synced ${this.name} and ${nodeList(confirmed)} had confirmed it`;
    const waiter = this.#facts.acks === -1 ? "acks=all" : "It";
    return absent.length === 0
      ? say`${waiter} waits for the whole ISR. When ${copies}, the high watermark passed it.`
      : paragraph(
          say`${waiter} waits for the ISR, not for every replica.`,
          ...causes,
          say`That left ${nodeList(isr)}, which had the record.`,
        );
  }

  /** Describes why the partition's Raft group committed the record. */
  #committed(
    past: Past,
    proposal: EventOf<"partitionEntryReached">,
    partition: Partition,
  ): RichText {
    const proposed = this.#drawProposal(proposal);
    const applied = this.#applied(past, proposal);
    const confirmed = drawAcks(
      this.#ladder,
      applied === null ? past : past.before(applied),
      this.#replication(proposal, partition),
    );
    const { length } = partition.replicas;
    const majority = `a majority (${majorityOf(length)} of ${length})`;
    if (applied !== null) {
      const what = say`${nodeNoun(this.#node)} counted a majority.`;
      this.#ladder.event(
        applied,
        what,
        say`${majorityOf(length)} of ${length} disks had ${this.name}.`,
      );
    }
    const copies =
      confirmed.length === 0
        ? say`its own disk is ${majority}`
        : say`${nodeList(confirmed)} confirmed it, which made ${majorityOf(length)} of ${length}`;
    return paragraph(
      proposed,
      say`A Raft leader acknowledges a record once a majority has it on disk, and ${copies}.`,
    );
  }

  /** Describes what led to an error, or nothing if the error's name is all that is known. */
  #rejected(past: Past, error: string): RichText {
    const [ladder, n] = [this.#ladder, nodeNoun(this.#node)];
    const decided = this.#own("produceDecided");
    const partition = this.#partition(past);
    if (decided === null) return [];
    const isImmediate = decided.event.errorCode !== 0;
    if (isImmediate)
      ladder.event(decided, say`${n} rejected ${this.name}.`, say`The error is ${error}.`, {
        tone: "warn",
      });
    else if (error === "REQUEST_TIMED_OUT")
      return paragraph(say`This was the state at the timeout:`, this.waiting(past));
    else {
      const proposal = this.#proposal();
      if (proposal === null) this.#drawAppend(past);
      else this.#drawProposal(proposal);
    }
    if (partition === null) return [];
    const isTooFew =
      error === "NOT_ENOUGH_REPLICAS" || error === "NOT_ENOUGH_REPLICAS_AFTER_APPEND";
    if (isTooFew && this.#isr(past).length < partition.minIsr) {
      const known = past.last("isrChanged", (one) => this.#isHere(one));
      const then = findPartition(past.at(known?.atUs ?? past.atUs), partition.name) ?? partition;
      const changes = then.isrChanges.slice(
        0,
        then.isrChanges.findLastIndex(({ change }) => change.to.join() === known?.event.to.join()) +
          1,
      );
      return drawIsr(ladder, past, { ...then, isrChanges: changes });
    }
    if (error === "KAFKA_STORAGE_ERROR")
      return ladder.blamed(say`${n} could not write`, past.faultOn(this.#node, "fullDisk"));
    const started = past.last("processStarted", (one) => one.node === this.#node);
    const crash = started && past.faults.onNode(this.#node, ["down"], started.atUs - 1);
    if (error === "LEADER_NOT_AVAILABLE" && crash !== null) {
      ladder.blame(crash, say`${n} had a replica of the partition.`);
      const rule = this.#isRaft
        ? "It had restarted, but could not serve the partition yet."
        : "A restarted leader accepts records only after the controller has given it a new leader epoch.";
      return say`It had been down${because({ fault: crash })}. ${rule}`;
    }
    if (error !== "NOT_LEADER_OR_FOLLOWER") return [];
    const known = past.last("partitionLeaderChanged", (one) => this.#isHere(one));
    const leader = (isImmediate ? decided.event.steps.at(-1)?.leader : known?.event.to) ?? 0;
    const state =
      leader === 0 ? say`knew of no leader` : say`knew that ${nodeNoun(leader)} was the leader`;
    if (leader === this.#node)
      return isImmediate
        ? []
        : say`It had accepted ${this.name}, but lost its leadership before it could acknowledge it.`;
    const led = partition.leaderChanges.find(
      ({ change }) => change.leaderEpoch === known?.event.leaderEpoch,
    );
    if (led !== undefined && led.change.to === leader) {
      const what =
        leader === 0
          ? say`${partitionNoun(partition)} lost its leader.`
          : say`${nodeNoun(leader)} became the partition leader.`;
      ladder.event(led.applied, what, say`Only the leader accepts records.`, { isFolded: true });
    }
    return say`${isImmediate ? "Only the partition leader accepts records." : `It lost its leadership before it could acknowledge ${this.name}.`} ${n} ${state}.`;
  }

  /** Returns null if the partition's current leader has the record. */
  explainLoss(drawAcknowledgment?: (ladder: Ladder) => void): Answer | null {
    const [now, n] = [this.#now, nodeNoun(this.#node)];
    const partition = this.#partition(now);
    const title = `Why was ${this.name} lost?`;
    const proposal = this.#proposal();
    if (proposal !== null) {
      const { index, term } = proposal.event;
      const isOurs = ({ event }: Appended): boolean =>
        isAbout(event, this.#facts) && event.entry?.index === index && event.entry.term === term;
      const later = now.first(
        "recordsAppended",
        ({ event }) =>
          isAbout(event, this.#facts) &&
          event.entry !== undefined &&
          event.entry.index >= index &&
          event.entry.term > term,
      );
      if (this.#facts.acks !== 0 || later === null || now.first("recordsAppended", isOurs) !== null)
        return null;
      const proposed = this.#drawProposal(proposal);
      const led = partition?.leaderChanges.find(({ change }) => change.leaderEpoch > term);
      const change = partition && led && drawLeaderChange(this.#ladder, now, partition, led);
      return this.#ladder.finish(
        "lost",
        title,
        paragraph(
          proposed,
          say`It was never committed, and a later leader's log replaced it.`,
          change,
        ),
      );
    }
    const appended = this.#own("recordsAppended");
    const loss = appended && findLoss(now, appended);
    if (appended === null || loss === null) return null;
    const ladder = new Ladder(now);
    ladder.message(this.#exchange.message, this.arrow);
    ladder.event(
      appended,
      say`${n} appended ${this.name} at offset ${appended.event.baseOffset}.`,
      this.promise,
    );
    drawAcknowledgment?.(ladder);
    const { acks } = this.#facts;
    const promise =
      acks === -1
        ? say`Every replica that ${n} waited for had reported ${this.name} on disk.`
        : say`With acks=${acks}, ${n} did not wait for ${acks === 0 ? "its disk or " : ""}any follower.`;
    return ladder.finish("lost", title, paragraph(promise, drawLoss(ladder, now, loss, this.name)));
  }

  /** Adds the leader's append or, for a retry that it recognized, the original one. */
  #drawAppend(past: Past): Appended | null {
    const duplicate = this.#own("duplicateFound");
    const n = nodeNoun(this.#node);
    if (duplicate !== null) {
      const { baseOffset } = duplicate.event;
      this.#ladder.event(
        duplicate,
        say`${n} already had ${this.name} at offset ${baseOffset}.`,
        say`Its sequence number identified the retry.`,
      );
      return this.stored;
    }
    const appended = this.#own("recordsAppended");
    if (appended === null) return null;
    const why =
      this.#facts.acks === -1
        ? say`With acks=all, it waits for the whole ISR: ${nodeSet(this.#isr(past.before(appended)))}.`
        : say`It is the partition leader.`;
    this.#ladder.event(
      appended,
      say`${n} appended ${this.name} at offset ${appended.event.baseOffset}.`,
      why,
    );
    return appended;
  }

  #drawProposal(proposal: EventOf<"partitionEntryReached">): RichText {
    const what = say`${nodeNoun(this.#node)} appended ${this.name} to its Raft log.`;
    this.#ladder.event(proposal, what, say`A leader copies its log to the followers.`);
    return what;
  }

  #drawForward(): RichText | null {
    const forwarded = this.#own("produceForwarded");
    if (forwarded === null) return null;
    const what = say`${nodeNoun(this.#node)} forwarded ${this.name} to ${nodeNoun(forwarded.event.to)}.`;
    this.#ladder.event(forwarded, what, say`It is not the partition leader.`);
    return say`${what} It passes on that leader's response.`;
  }

  /** Draws the fetches that have confirmed the record, and returns their senders. */
  #drawConfirmations(past: Past, appended: Appended, isr: readonly number[]): readonly number[] {
    return isr.filter((node) => {
      const { carries, confirms } = this.#confirmation(node, appended);
      const isNew = ({ flight }: Delivery): boolean => flight.sentAtUs >= appended.atUs;
      const [fetch] = past.handled(node, this.#node, (one) => isNew(one) && confirms(one));
      if (fetch === undefined) return false;
      const offset = fetchOffset(fetch, this.#facts);
      const copy = past.handled(this.#node, node, (one) => isNew(one) && carries(one))[0];
      this.#ladder.message(copy, `record ${this.label}`.trim());
      this.#ladder.message(fetch, `Fetch offset ${offset}`);
      const why = say`It synced ${this.name} before it fetched from offset ${offset}.`;
      this.#ladder.arrival(fetch, say`${nodeNoun(node)} confirmed ${this.name}.`, why, {
        isMinor: true,
      });
      return true;
    });
  }

  #confirmation(follower: number, { event }: Appended): Confirmation {
    return {
      ...fetches(follower, this.#node),
      subject: say`${this.name}`,
      carries: (one) => carriesOffset(one, event, event.baseOffset),
      confirms: (one) => fetchOffset(one, event) > event.lastOffset,
    };
  }

  #replication(
    { event }: EventOf<"partitionEntryReached">,
    { group, replicas }: Partition,
  ): Replication {
    return {
      group,
      leader: this.#node,
      term: event.term,
      index: event.index,
      voters: replicas,
      subject: say`${this.name}`,
    };
  }

  /** An event about the record's partition, from when the broker began to serve the request. */
  #own<Kind extends "produceDecided" | "recordsAppended" | "duplicateFound" | "produceForwarded">(
    kind: Kind,
  ): EventOf<Kind> | null {
    return this.#now.first(kind, (one) => this.#exchange.caused(one) && this.#isHere(one));
  }

  #proposal(): EventOf<"partitionEntryReached"> | null {
    return this.#now.first(
      "partitionEntryReached",
      (one) => this.#exchange.caused(one) && one.event.stage === "proposed" && this.#isHere(one),
    );
  }

  #applied(
    past: Past,
    { event: { index, term } }: EventOf<"partitionEntryReached">,
  ): Appended | null {
    return past.last(
      "recordsAppended",
      (one) =>
        this.#isHere(one) && one.event.entry?.index === index && one.event.entry.term === term,
    );
  }

  #durable(past: Past, { id, event }: Appended): CausedEvent | null {
    return past.first(
      "recordsDurable",
      (one) => one.id > id && this.#isHere(one) && one.event.toOffset > event.lastOffset,
    );
  }

  #watermark(past: Past, { id, event }: Appended): EventOf<"highWatermarkAdvanced"> | null {
    return past.first(
      "highWatermarkAdvanced",
      (one) => one.id > id && this.#isHere(one) && one.event.to > event.lastOffset,
    );
  }

  /** The partition's leader epoch as a node knew it, or -1. */
  #epoch(past: Past, node: number): number {
    const known = past.last(
      "partitionLeaderChanged",
      (one) => one.node === node && isAbout(one.event, this.#facts),
    );
    return known?.event.leaderEpoch ?? -1;
  }

  /** The ISR as the request's broker knew it. */
  #isr(past: Past): readonly number[] {
    const known = past.last("isrChanged", (one) => this.#isHere(one))?.event.to;
    return (
      known ??
      this.#partition(past)?.isrChanges.at(-1)?.change.to ??
      this.#partition(past)?.replicas ??
      []
    );
  }

  #partition(past: Past): Partition | null {
    return findPartition(past, partitionName(this.#facts.topic, this.#facts.partition));
  }

  #isHere({ node, event }: { readonly node: number; readonly event: TopicPartition }): boolean {
    return node === this.#node && isAbout(event, this.#facts);
  }
}
