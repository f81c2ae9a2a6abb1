import { expect } from "vitest";
import type { CopyRecordsRequest } from "../../../wire/index.ts";
import type { BrokerConfig } from "../../config.ts";
import type { PeerMessage } from "../../io.ts";
import type { ReplicaLog } from "../../replicas/replicaLog.ts";
import { segmentPrefix } from "../../segments/segmentFile.ts";
import { TransactionalTopic } from "../../testing/transactionalTopic.ts";

export const PIECE_BYTES = 250;
const SIZES = {
  fetchMaxBytes: PIECE_BYTES,
  snapshotEntries: 4,
  snapshotTrailingEntries: 1,
  partitionFlushBytes: 1,
};
/** Topic options under which the leader's log continues the member's, or has to replace it. */
export const POLICIES = {
  kept: {},
  expired: { "retention.bytes": "1200" },
  compacted: {
    "cleanup.policy": "compact",
    "min.cleanable.dirty.ratio": "0",
    "delete.retention.ms": "0",
  },
};

/** A partition, by default in "raft" mode, with a member that will need several pieces to catch up. */
export class LaggingMember extends TransactionalTopic {
  readonly member: number;
  readonly other: number;
  #count = 0;

  constructor(policy: keyof typeof POLICIES, config: Partial<BrokerConfig> = {}, mode = "raft") {
    const options = { "replication.mode": mode, "segment.bytes": "400", ...POLICIES[policy] };
    super(options, { ...SIZES, ...config });
    this.runMs(500);
    const followers = this.ids.filter((id) => id !== this.leader);
    this.member = followers.find((id) => id !== this.controller.id)!;
    this.other = followers.find((id) => id !== this.member)!;
    this.write("deleted", "old");
    this.fill(8);
  }

  get incoming(): ReplicaLog | null {
    return this.broker(this.member).replicas.get("orders-0")?.incoming ?? null;
  }

  /** Writes records with distinct keys. */
  fill(count: number): void {
    for (let left = count; left > 0; left--) {
      expect(this.write(`key${this.#count++}`, "value")).toBe(0);
      this.runMs(50);
    }
  }

  /** Stops the member, and writes records without it. */
  fallBehind(): void {
    this.kill(this.member);
    this.write("deleted", null);
    this.fill(32);
    this.runMs(3_000);
  }

  /** Restarts the member, and runs until it has stored part of the copy. */
  startCopy(): void {
    this.restart(this.member);
    this.runUntil(() => (this.incoming?.flushed.files.length ?? 0) > 1);
  }

  /** Expects the member to end up with the leader's records and no other files, also after a restart. */
  expectCaughtUp(): void {
    const { member } = this;
    for (const restarts of [false, true]) {
      if (restarts) this.restart(member);
      this.runMs(3_000);
      this.runUntil(() => this.logOf(member).logEndOffset === this.logOf().logEndOffset);
      this.runMs(1_000);
      expect(this.committed(member)).toEqual(this.committed());
      const log = this.logOf(member);
      const names = [...this.disk(member).image().keys()].filter((name) =>
        name.startsWith(log.key),
      );
      expect(names.filter((name) => !name.startsWith(segmentPrefix(log)))).toEqual([]);
      const segments = names.filter((name) => name.endsWith(".log")).sort();
      expect(segments).toEqual(log.flushed.files.map(({ file }) => file));
    }
  }
}

/** The request in this message, if it is a piece with records. */
export function pieceIn(message: PeerMessage): CopyRecordsRequest | null {
  if (message.kind !== "request" || message.request.api !== "copyRecords") return null;
  return message.request.records.length > 0 ? message.request : null;
}
