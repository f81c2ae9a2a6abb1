import { ErrorCode } from "../../../wire/index.ts";
import type { RecordInput } from "../../../wire/index.ts";
import type { ShardLog } from "../../coordinator/shardLog.ts";
import { encodeOffsetsRecord } from "../offsetsRecord.ts";
import { encodeRecord } from "./records.ts";
import type { RecordKind, RecordValues } from "./records.ts";

const MEMBER_KINDS = ["current", "target", "member"] as const;

/**
 * A consumer group's changes that are not in the log yet. They are appended as one batch, so that a new
 * coordinator finds either all of them or none.
 */
export class GroupRecords {
  readonly #groupId: string;
  readonly #log: ShardLog;
  /** The last record for each key. */
  readonly #unsaved = new Map<string, RecordInput>();

  constructor(groupId: string, log: ShardLog) {
    this.#groupId = groupId;
    this.#log = log;
  }

  get isSaved(): boolean {
    return this.#unsaved.size === 0;
  }

  put<Kind extends RecordKind>(kind: Kind, name: string, value: RecordValues[Kind] | null): void {
    this.#unsaved.set(`${kind} ${name}`, encodeRecord(kind, this.#groupId, name, value));
  }

  deleteMember(memberId: string): void {
    for (const kind of MEMBER_KINDS) this.put(kind, memberId, null);
  }

  deleteClassicGroup(): void {
    const groupId = this.#groupId;
    this.#unsaved.set("classic", encodeOffsetsRecord({ kind: "group", groupId, value: null }));
  }

  /** The records that delete a group with these members and patterns, and any that it had earlier. */
  tombstones(memberIds: Iterable<string>, patterns: Iterable<string>): RecordInput[] {
    const all = new GroupRecords(this.#groupId, this.#log);
    for (const [id, { key }] of this.#unsaved) all.#unsaved.set(id, { key, value: null });
    for (const memberId of memberIds) all.deleteMember(memberId);
    for (const pattern of patterns) all.put("pattern", pattern, null);
    all.put("targetEpoch", "", null);
    all.put("group", "", null);
    return [...all.#unsaved.values()];
  }

  /** Appends the changes, or these records instead. Returns false, and keeps the changes, if that fails. */
  save(instead?: readonly RecordInput[]): boolean {
    if (instead === undefined && this.isSaved) return true;
    // A size limit would leave the group stuck. Each member's record is checked when it is received.
    const appended = this.#log.append(instead ?? [...this.#unsaved.values()], undefined, Infinity);
    if (!appended.ok) return false;
    this.#log.track(appended.lastOffset, {});
    this.#unsaved.clear();
    return true;
  }

  /** Calls `complete` once all changes are replicated, or with the error for the client. */
  whenReplicated(complete: (errorCode: ErrorCode) => void): void {
    if (this.save()) this.#log.afterWrites(complete);
    else complete(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }
}
