import type { Mutant } from "./mutant.ts";

export const WAL_MUTANTS: readonly Mutant[] = [
  {
    id: "segment-name-not-synced",
    area: "disk",
    hunk: ["core/wal/walWriter.ts##completed", '"notDurable"', '"durable"'],
    harm: "A power failure that reverts unsynced file names removes the newest segment with its acknowledged records.",
  },
  {
    id: "closed-segment-not-synced",
    area: "disk",
    hunk: ["core/wal/walWriter.ts##wantsSync", "this.#open.length > 1 || ", ""],
    harm: "If a commit index fills a segment and the next one begins the following segment, a power failure leaves a hole and the node refuses to start.",
  },
  {
    id: "issued-marked-durable",
    area: "disk",
    hunk: [
      "core/wal/walWriter.ts##nextWrite",
      "segment.take(this.#durableSequence)",
      "segment.take(this.#issuedSequence)",
    ],
    harm: "If a power failure loses the sector of an unsynced record but keeps a later one, recovery mistakes the torn tail for corruption.",
  },
  {
    id: "partial-write-kept",
    area: "disk",
    hunk: [
      "core/wal/walWriter.ts##failed",
      "if (this.#write !== null) this.#write.isTruncated = false;",
      "",
    ],
    harm: "A write that failed on a full disk is retried behind its own fragment, so the next restart finds the log corrupt.",
  },
  {
    id: "segment-removed-early",
    area: "snapshots",
    hunk: [
      "core/wal/walWriter.ts##nextRemoval",
      " || next.afterSequence > this.#durableSequence",
      "",
    ],
    harm: "A crash after a snapshot, between the removal of a segment and the sync of the new log start, leaves a log that cannot be opened.",
  },
  {
    id: "needed-segment-released",
    area: "snapshots",
    hunk: [
      "core/wal/walWriter.ts#releaseBefore",
      "findLastIndex(({ firstSequence }) => firstSequence <= sequence)",
      "findLastIndex((_, at) => (live[at - 1]?.firstSequence ?? 0) <= sequence)",
    ],
    harm: "A snapshot releases the closed segment that holds the next entry or unflushed records, which are missing after a restart.",
  },
  {
    id: "snapshot-not-synced",
    area: "snapshots",
    hunk: ["core/wal/snapshotStore.ts##nextStep", "sync: true", "sync: false"],
    harm: "A power failure after a snapshot leaves a truncated file, and the node refuses to start.",
  },
  {
    id: "snapshot-name-not-synced",
    area: "snapshots",
    hunk: [
      "core/wal/snapshotStore.ts#complete",
      "save.step < STEPS.length",
      "save.step < STEPS.length - 1",
    ],
    harm: "A power failure that reverts unsynced file names removes a snapshot that the log refers to.",
  },
  {
    id: "index-survives-install",
    area: "snapshots",
    hunk: ["core/wal/walIndex.ts#append", "this.#groups.delete(record.group);", "return;"],
    harm: "A follower that was down installs a snapshot beyond its log, and stops when it writes the next entry.",
  },
  {
    id: "first-entry-not-indexed",
    area: "snapshots",
    hunk: ["core/wal/walIndex.ts#sequenceOf", "at >= 0", "at > 0"],
    harm: "If a segment is closed between the first entry after a snapshot and the snapshot's marker, it is removed and the entry is missing after a restart.",
  },
  {
    id: "late-vote-rejected",
    area: "disk",
    hunk: ["core/wal/logScan.ts##hardStateRegression", "before.vote === NO_NODE || ", ""],
    harm: "A node that rejected one candidate and then voted for another in the same term refuses to restart.",
  },
  {
    id: "torn-preamble-kept",
    area: "disk",
    hunk: [
      "core/wal/recoverWal.ts#readWal",
      "header === null ? 0 : (unreadable?.position ?? file.bytes.length)",
      "unreadable?.position ?? file.bytes.length",
    ],
    harm: "After the first write of a segment is torn, the node appends behind an incomplete preamble, and refuses the second restart.",
  },
];
