import { join } from "node:path";
import { insertion } from "../../../core/workshop/engine/splice.ts";
import type { Splice } from "../../../core/workshop/engine/splice.ts";
import { ROOT } from "./sourceFile.ts";
import type { SourceFile } from "./sourceFile.ts";

/** TypeScript that only the engine's copy of the core gets, at the end of a file or of a class ("FILE#Class"). */
export type Alias = readonly [place: `core/${string}.ts${"" | `#${string}`}`, code: string];

/** The names that exercises offer or stored code may use, and that the core does not have. */
export const ALIASES: readonly Alias[] = [
  ["core/raft/readyCycle.ts", 'import { NO_NODE } from "../base/ids.ts";'],
  [
    "core/broker/controller/controller.ts#Controller",
    `#emitLeaderProposed(of: PartitionMetadata, command: Parameters<typeof leaderProposed>[1], cause: "leaderLost" | "preferred"): void {
      this.#context.out.event(leaderProposed(of.leader, command, cause));
    }`,
  ],
  ["core/broker/controller/elector.ts", 'import { hasQuorum } from "../../metadata/majority.ts";'],
  ["core/broker/apis/fetch.ts", "const sizeOf = sizeOfRead;"],
  [
    "core/broker/apis/fetch.ts#Fetch",
    "get #pending(): WaitingFetch[] { return [...this.#waiting.all]; }",
  ],
  [
    "core/broker/replicas/replicaFetcher.ts",
    "const isDurable = ({ log }: FollowedPartition): boolean => log.durableEndOffset === log.logEndOffset;",
  ],
  ["core/broker/apis/produce.ts", "const DISK_TIMEOUT_MS_MIN = 2_000;"],
  [
    "core/broker/apis/produce.ts#Produce",
    "get #pending(): PendingProduce[] { return [...this.pending]; }",
  ],
  ["core/broker/apis/partitions/verifications.ts", "const FIRST_BATCHES_KEPT = 10_000;"],
  [
    "core/broker/apis/partitions/verifications.ts#Verifications",
    `readonly #firstBatches = new Map<string, BatchHeader>();
    #noteFirstBatch(key: string, header: BatchHeader): void {
      const logs = [...this.#context.partitions.logs.values()];
      const log = logs.find((log) => keyOf({ log, header } as UnverifiedBatch) === key);
      if (log !== undefined) this.#recordFirstBatch({ log, header } as UnverifiedBatch);
      if (!this.#firstBatches.has(key)) this.#firstBatches.set(key, header);
    }`,
  ],
  [
    "core/broker/multiraft/partitionGroup.ts#PartitionGroup",
    `get areMembersCurrent(): boolean { return this.leadership.areMembersCurrent; }
    set areMembersCurrent(value: boolean) { this.leadership.areMembersCurrent = value; }
    get reportedAtUs(): number { return this.leadership.reportedAtUs; }
    set reportedAtUs(value: number) { this.leadership.reportedAtUs = value; }
    changeMembers(metadata: ClusterMetadata, nowUs: number, config: BrokerConfig): MetadataCommand | null {
      const step = this.leadership.plan(metadata, this.metadata);
      return this.leadership.take(step, metadata, this.metadata, nowUs, config);
    }
    dueReport(metadata: ClusterMetadata): ReportPartitionLeader | null {
      return this.leadership.dueReport(metadata, this.metadata);
    }
    isReportDue(metadata: ClusterMetadata): boolean { return this.dueReport(metadata) !== null; }
    get isQueued(): boolean { return this.raft.hasReady(); }
    set isQueued(_: boolean) {}
    get isWaiting(): boolean { return this.openReady !== null; }
    set isWaiting(_: boolean) {}`,
  ],
  [
    "core/broker/multiraft/raftPartitions.ts",
    'import { RUNNING_GROUPS_PER_TICK } from "./groupScheduler.ts";',
  ],
  [
    "core/broker/multiraft/raftPartitions.ts#RaftPartitions",
    `get #queue(): PartitionGroup[] { return [...this.#scheduler.queue]; }
    get #waiting(): PartitionGroup[] { return [...this.#scheduler.waiting]; }
    get #ticksToSkip(): number { return this.#scheduler.ticksToSkip; }
    set #ticksToSkip(value: number) { this.#scheduler.ticksToSkip = value; }
    #campaignAgain(group: PartitionGroup): void { group.campaignAgain(); }`,
  ],
  [
    "core/broker/multiraft/quiescence.ts#Quiescence",
    `admits(group: PartitionGroup, { type }: { type: string }): boolean {
      if (type !== "MsgHeartbeatResp") this.resume(group);
      return group.stoppedTimers === null;
    }`,
  ],
  [
    "core/broker/multiraft/partitionGroup.ts",
    `import type { ClusterMetadata, MetadataCommand, ReportPartitionLeader } from "../../metadata/index.ts";
    import type { BrokerConfig } from "../config.ts";`,
  ],
  [
    "core/sim/client/transactions/transactionalProducer.ts#TransactionalProducer",
    "get #requests(): NetworkClient { return this.#network; }",
  ],
];

/** The absolute path of the file that gets an alias. */
export function pathOfAlias([place]: Alias): string {
  return join(ROOT, place.replace(/#.*/, ""));
}

/** @throws Error if the class of an alias does not exist. */
export function aliasSplices(file: SourceFile, aliases: readonly Alias[]): Splice[] {
  const own = aliases.filter((alias) => pathOfAlias(alias) === file.path);
  return own.map(([place, code]) => {
    const [, className] = place.split("#");
    if (className === undefined) return insertion(file.text.length, `${code}\n`);
    const node = file.declared.get(className)?.node;
    if (node?.type !== "ClassDeclaration") {
      throw new Error(`The class of alias ${place} does not exist. Move the alias to its class.`);
    }
    return insertion(node.body.end - 1, `${code}\n`);
  });
}
