import { assert } from "../../base/assert.ts";
import { NO_TERM } from "../../base/ids.ts";
import type { Index, NodeId } from "../../base/ids.ts";
import type { MetadataCommand } from "../../metadata/command.ts";
import { encodeCommand, withTopicId } from "../../metadata/index.ts";
import { mayPropose } from "../../metadata/metadataVersion.ts";
import { confStateOf, NO_LIMIT_BYTES } from "../../raft/index.ts";
import type { Entry } from "../../raft/message.ts";
import type { WalWriter } from "../../wal/index.ts";
import type { WalStorage } from "../storage/walStorage.ts";
import type { MetadataLog } from "./metadataLog.ts";
import type { MetadataState } from "./metadataState.ts";
import type { Snapshots } from "./snapshots.ts";

const NO_MEMBERS = confStateOf([]);

/**
 * The metadata log of a standalone node. There are no other nodes, so a command is committed when
 * it is durable. Its entries have term 0, which no elected leader has.
 */
export class LocalMetadataLog implements MetadataLog {
  readonly leader: NodeId;
  readonly isActiveLeader = true;
  readonly confState = NO_MEMBERS;
  readonly restoring: readonly NodeId[] = [];
  readonly #wal: WalWriter;
  readonly #storage: WalStorage;
  readonly #state: MetadataState;
  readonly #snapshots: Snapshots;
  #lastIndex: number;
  /** Entries that are not durable yet, oldest first. */
  #waiting: { readonly entry: Entry; readonly sequence: number }[] = [];

  constructor(
    id: NodeId,
    wal: WalWriter,
    storage: WalStorage,
    state: MetadataState,
    snapshots: Snapshots,
  ) {
    this.leader = id;
    this.#wal = wal;
    this.#storage = storage;
    this.#state = state;
    this.#snapshots = snapshots;
    this.#lastIndex = storage.lastIndex();
  }

  /** Applies the entries after the snapshot. They are durable and therefore committed. */
  begin(): void {
    for (const entry of entriesOf(this.#storage)) this.#state.apply(entry);
  }

  get isApplied(): boolean {
    return this.#waiting.length === 0;
  }

  propose(command: MetadataCommand): boolean {
    if (!mayPropose(this.#state.metadata, command)) return false;
    const index = ++this.#lastIndex as Index;
    const data = encodeCommand(withTopicId(this.#state.metadata, command));
    const entry: Entry = { term: NO_TERM, index, type: "EntryNormal", data };
    const sequence = this.#storage.writeEntry(entry);
    this.#wal.requestSync();
    this.#waiting.push({ entry, sequence });
    return true;
  }

  run(): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const { entry, sequence } = next;
      if (sequence > this.#wal.durableSequence) return;
      this.#waiting.shift();
      this.#storage.stored([entry], null);
      this.#state.apply(entry);
      this.#snapshots.applied(NO_MEMBERS);
    }
  }
}

/** The entries that follow the snapshot, in order. */
function entriesOf(storage: WalStorage): readonly Entry[] {
  const first = storage.firstIndex();
  if (storage.lastIndex() < first) return [];
  const entries = storage.entries(first, (storage.lastIndex() + 1) as Index, NO_LIMIT_BYTES);
  assert(typeof entries !== "string", "the first entry must be in the log");
  return entries;
}
