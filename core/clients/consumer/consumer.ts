import type { RunOptions } from "../../machines/options/runOptions.ts";
import type { ErrorCode } from "../../wire/index.ts";
import type { ConsumerProbe } from "../clientProbe.ts";
import type { Adjustment, ClientHost, ConsumerSettings, Program } from "../clientSide.ts";
import type { AssignmentChange, ProcessedRun, ReadRecord } from "../history.ts";
import type { HistoryLog } from "../historyLog.ts";
import { MetadataCache } from "../metadataCache.ts";
import type { ClientParts, NetworkClient } from "../networkClient.ts";
import type { ConsumerFact } from "./consumerEvent.ts";
import { DeadLetters } from "./deadLetters.ts";
import { Fetcher } from "./fetcher.ts";
import type { Fetched, FetchListener } from "./fetcher.ts";
import { GroupMember } from "./groupMember.ts";
import type { Member, MemberListener } from "./groupMember.ts";
import { GroupOffsets } from "./groupOffsets.ts";
import { IncrementalMember } from "./incrementalMember.ts";
import { tuningOf } from "./tuning.ts";
import type { ConsumerTuning } from "./tuning.ts";
import { Work } from "./work.ts";
import type { Worker } from "./work.ts";

/** Takes a group member's records, and commits their offsets in its place. */
export interface RecordSink {
  received(partition: number, records: readonly ReadRecord[]): void;
  /** Called before the member gives up its partitions. The sink ends its work on them and calls `then`. */
  revoked(then: () => void): void;
}

/**
 * A consumer with Kafka's poll loop: it polls, processes the records, commits, and polls again. Heartbeats and fetches
 * continue beside that, but rebalances and automatic commits happen only inside a poll. Without a group, it reads all
 * partitions and commits nothing.
 */
export class Consumer implements Program {
  /** Called when the process ends. */
  onOver: (isPoisoned: boolean) => void = () => {};
  readonly #settings: ConsumerSettings;
  readonly #options: RunOptions;
  readonly #host: ClientHost;
  readonly #history: HistoryLog;
  readonly #network: NetworkClient;
  readonly #metadata: MetadataCache;
  readonly #fetcher: Fetcher;
  readonly #member: Member | null = null;
  readonly #offsets: GroupOffsets | null = null;
  readonly #sink: RecordSink | null;
  readonly #worker: Worker;
  readonly #deadLetters: DeadLetters | null;
  #tuning: Required<ConsumerTuning>;
  #state: "running" | "failed" | "stopping" | "over" = "running";
  #errorCode: ErrorCode | null = null;
  /** Null while the application waits inside a poll. */
  #work: Work | null = null;
  /** A fatal error that the next poll throws. */
  #dueError: ErrorCode | null = null;
  #isCommitDue = false;
  #isDeadlineWatched = false;

  constructor(settings: ConsumerSettings, sink: RecordSink | null, ...parts: ClientParts) {
    const { group, topic } = settings;
    const [options, host, history, network] = parts;
    [this.#options, this.#host, this.#history, this.#network] = parts;
    const tuning = tuningOf(settings, options);
    const metadata = new MetadataCache(options, host, network);
    this.#settings = settings;
    this.#tuning = tuning;
    this.#sink = sink;
    this.#metadata = metadata;
    metadata.want([topic]);
    if (tuning.commit === "before") history.earlyCommitters.add(settings.client);
    const listener: MemberListener & FetchListener = {
      isPolling: () => this.#work === null,
      assigned: (partitions) => this.#assigned(partitions),
      revoked: (then, isKept) => this.#revoked(then, isKept),
      failed: (errorCode) => this.#failed(errorCode),
      fetched: () => this.#poll(),
      report: (fact) => this.#report(fact),
    };
    this.#fetcher = new Fetcher(settings, metadata, listener, ...parts);
    this.#deadLetters = tuning.onPoison === "deadLetter" ? new DeadLetters(topic, ...parts) : null;
    this.#worker = {
      settings,
      host,
      history,
      workMs: () => this.#tuning.workMs,
      isOver: () => this.isOver,
      poisoned: (...args) => this.#poisoned(...args),
    };
    if (group === null) this.#assignAll();
    else {
      const Membership = settings.groupProtocol === "consumer" ? IncrementalMember : GroupMember;
      const shared = { options, host, network, metadata, listener };
      this.#member = new Membership({ group, topic, tuning, ...shared });
      this.#offsets = new GroupOffsets(
        { ...settings, group },
        this.#member,
        this.#fetcher,
        ...parts,
      );
      if (sink === null && tuning.commit === "auto") this.#scheduleAutoCommit();
    }
    this.#scheduleRefresh();
    this.#recordAssignment("started");
  }

  get isOver(): boolean {
    return this.#state === "over";
  }

  get probe(): ConsumerProbe {
    const { client, topic, group, groupProtocol, isolationLevel } = this.#settings;
    // The application learns of its member's failure only at its next poll.
    const membership = this.#member?.state === "over" ? undefined : this.#member?.state;
    const state = this.#state === "running" ? (membership ?? "stable") : this.#state;
    const positions = this.#member?.state === "left" ? [] : [...this.#fetcher.positions.values()];
    const work = this.#tuning.workMs > 0 || this.#deadLetters?.isSending ? this.#work : null;
    return {
      kind: "consumer",
      client,
      topic,
      group,
      state: state === "over" ? "stopping" : state,
      ...(this.#errorCode !== null && { errorCode: this.#errorCode }),
      memberId: this.#member?.memberId ?? "",
      generation: this.#member?.generation ?? -1,
      ...(this.#member?.heartbeat && { heartbeat: this.#member.heartbeat }),
      ...(this.#member?.isRebalanceDue && { isRebalanceDue: true }),
      assigned: positions.map(({ partition, offset: position }) => ({ partition, position })),
      readCount: this.#fetcher.readCount,
      ...(groupProtocol && { groupProtocol }),
      ...(isolationLevel && { isolationLevel }),
      ...(this.#sink === null && { tuning: this.#tuning }),
      ...(work && {
        poll: {
          startedAtUs: work.startedAtUs,
          deadlineUs: group === null ? null : this.#deadlineOf(work),
          records: work.records,
          doneCount: work.doneCount,
        },
      }),
    };
  }

  adjust({ workMs = this.#tuning.workMs }: Adjustment): void {
    this.#tuning = { ...this.#tuning, workMs };
  }

  /** A crashed member sends no LeaveGroup, so its group waits for the session timeout. */
  stop(isCrash: boolean): void {
    if (isCrash) return this.#end("crashed");
    if (this.#state === "stopping") return;
    this.#state = "stopping";
    if (this.#work === null) this.#close();
  }

  /** Runs whenever the application has finished its last poll, or has been waiting inside this one. */
  #poll(): void {
    if (this.#state !== "running" || this.#work !== null) return;
    const { workMs, commit, maxPollRecords } = this.#tuning;
    // Polls that take no time follow each other at once, so their size makes no difference.
    const poll = this.#fetcher.peek(workMs === 0 && commit === "auto" ? Infinity : maxPollRecords);
    if (poll.length === 0) return;
    if (this.#sink !== null) {
      this.#fetcher.take(poll);
      for (const { position, records } of poll) this.#sink.received(position.partition, records);
      return;
    }
    const work = new Work(poll, this.#worker);
    this.#work = work;
    // lesson commit-before-or-after, 5 lines
    if (commit !== "before") this.#process(poll, work);
    else
      this.#offsets!.commitPoll(poll, (isCommitted) =>
        isCommitted ? this.#process(poll, work) : this.#pollAgain(),
      );
    this.#watchDeadline();
  }

  #process(poll: readonly Fetched[], work: Work): void {
    this.#fetcher.take(poll);
    this.#fetcher.prefetch();
    work.run(() => {
      if (this.#tuning.commit === "after") this.#offsets!.commitPoll(poll, () => this.#pollAgain());
      else this.#pollAgain();
    });
  }

  #pollAgain(): void {
    this.#work = null;
    if (this.#state === "stopping") return this.#close();
    if (this.#dueError !== null) return this.#failed(this.#dueError);
    if (this.#isCommitDue) this.#autoCommit();
    this.#member?.polled();
    this.#poll();
    this.#fetcher.fetch();
  }

  #deadlineOf({ startedAtUs }: Work): number {
    return startedAtUs + this.#tuning.maxPollIntervalMs * 1_000;
  }

  /** One timer serves many short polls. */
  #watchDeadline(): void {
    const [member, watched] = [this.#member, this.#work];
    if (member === null || watched === null || this.#isDeadlineWatched) return;
    this.#isDeadlineWatched = true;
    this.#host.startTimer(this.#deadlineOf(watched) - this.#host.nowUs, () => {
      this.#isDeadlineWatched = false;
      const work = this.#work;
      if (work === null || member.state === "over") return false;
      // lesson the-poll-loop, 2 lines
      if (this.#deadlineOf(work) > this.#host.nowUs) this.#watchDeadline();
      else this.#missDeadline(member, work);
      return true;
    });
  }

  #missDeadline(member: Member, { startedAtUs, records, doneCount }: Work): void {
    const { maxPollIntervalMs: intervalMs, workMs, instanceId } = this.#tuning;
    const ends = new Map(records.map(({ partition, offset }) => [partition, offset + 1]));
    this.#report({
      kind: "pollDeadlineMissed",
      polledAtUs: startedAtUs,
      intervalMs,
      recordCount: records.length,
      doneCount,
      workMs,
      isStatic: instanceId !== null,
      ends: Array.from(ends, ([partition, offset]) => ({ partition, offset })),
    });
    this.#fetcher.isPaused = true;
    member.leaveUntilPoll();
    this.#recordAssignment("left", []);
  }

  #poisoned(
    partition: number,
    record: ReadRecord,
    then: (how: ProcessedRun["poison"]) => void,
  ): void {
    const { onPoison: handling } = this.#tuning;
    this.#report({ kind: "poisonRead", partition, offset: record.offset, handling });
    if (handling === "skip") return then(handling);
    const crash = (): void => this.#end("crashed", true);
    if (this.#deadLetters === null) return crash();
    this.#deadLetters.send(record, (isStored) => (isStored ? then("deadLetter") : crash()));
  }

  #scheduleAutoCommit(): void {
    this.#host.startTimer(this.#options.consumerCommitIntervalUs, () => {
      if (this.#state !== "running") return false;
      if (this.#work === null) this.#autoCommit();
      else this.#isCommitDue = true;
      return true;
    });
  }

  #autoCommit(): void {
    this.#isCommitDue = false;
    if (!this.#offsets!.isCommitting) this.#offsets!.commitPositions(() => {});
    this.#scheduleAutoCommit();
  }

  #assigned(partitions: readonly number[]): void {
    const kept = [...this.#fetcher.positions.values()].filter(({ offset }) => offset >= 0);
    this.#fetcher.assign(partitions, kept);
    this.#recordAssignment("rebalanced");
    if (this.#state !== "running") return;
    this.#fetcher.isPaused = false;
    if (partitions.length > kept.length) this.#offsets!.fetchCommitted();
    if (kept.length === 0) return;
    this.#fetcher.fetch();
    this.#poll();
  }

  #revoked(then: () => void, isKept: (partition: number) => boolean = () => false): void {
    this.#release(() => {
      // A sink has dropped the records that it had not committed, so they must be read again.
      const positions = this.#sink === null ? [...this.#fetcher.positions.values()] : [];
      this.#fetcher.assign(
        [],
        positions.filter(({ partition }) => isKept(partition)),
      );
      this.#recordAssignment("rebalanced");
      then();
    });
  }

  /** Stops reading, and makes the last automatic commit. */
  #release(then: () => void): void {
    this.#fetcher.isPaused = true;
    if (this.#sink !== null) this.#sink.revoked(then);
    else if (this.#offsets !== null && this.#tuning.commit === "auto")
      this.#offsets.commitPositions(then);
    else then();
  }

  #close(): void {
    const member = this.#member;
    if (member === null) return this.#end("stopped");
    this.#release(() => member.leave(() => this.#end("stopped")));
  }

  /** The consumer stays listed with its error until it is stopped. */
  #failed(errorCode: ErrorCode): void {
    if (this.#work !== null) return void (this.#dueError ??= errorCode);
    if (this.#state === "running") this.#state = "failed";
    this.#errorCode = errorCode;
    this.#report({ kind: "consumerFailed", errorCode });
    this.#fetcher.end();
    this.#sink?.revoked(() => {});
    if (this.#member?.state !== "over") this.#member?.leave(() => {});
    this.#recordAssignment("stopped");
  }

  #end(cause: "stopped" | "crashed", isPoisoned = false): void {
    if (this.isOver) return;
    this.#state = "over";
    this.#work = null;
    this.#member?.end();
    this.#fetcher.end();
    this.#network.closeAll();
    this.#recordAssignment(cause);
    this.onOver(isPoisoned);
  }

  #report(fact: ConsumerFact): void {
    const { client, group, topic } = this.#settings;
    this.#host.report({ ...fact, client, group, topic });
  }

  #recordAssignment(
    cause: AssignmentChange["cause"],
    partitions: readonly number[] = [...this.#fetcher.positions.keys()],
  ): void {
    const { client, group, topic, instanceId } = this.#settings;
    if (group === null) return;
    this.#history.assign({
      ...(instanceId && { instanceId }),
      client,
      group,
      topic,
      partitions,
      cause,
      atUs: this.#host.nowUs,
    });
  }

  /** Assigns all partitions of the topic. */
  #assignAll(): void {
    const { topic } = this.#settings;
    this.#metadata.refresh(topic, () => {
      if (this.#state !== "running") return;
      const count = this.#metadata.partitionCount(topic);
      const partitions = Array.from({ length: count }, (_, partition) => partition);
      this.#fetcher.assign(partitions, [...this.#fetcher.positions.values()]);
      if (count > 0) return this.#fetcher.fetch();
      this.#host.startTimer(this.#options.clientRetryBackoffUs, () => {
        if (this.#state !== "running") return false;
        this.#assignAll();
        return true;
      });
    });
  }

  /**
   * Adding partitions causes no error that would trigger a refresh, so metadata is also refreshed
   * periodically.
   */
  #scheduleRefresh(): void {
    this.#host.startTimer(this.#options.metadataMaxAgeUs, () => {
      if (this.#state !== "running") return false;
      const member = this.#member;
      if (member === null) this.#assignAll();
      else this.#metadata.refresh(this.#settings.topic, () => member.metadataRefreshed());
      this.#scheduleRefresh();
      return true;
    });
  }
}
