import type { ChapterTitle } from "../../../ui/screens/learn/lectures.ts";
import type { Ending } from "../../../ui/screens/lesson/projector/stage.ts";

/** The ending of each lecture, by the name of its last chapter. */
export const ENDINGS: Readonly<Partial<Record<ChapterTitle["name"], Ending>>> = {
  safety: {
    title: "Lecture 1: the rules of Raft",
    rules: [
      ["§5.1", "A node that sees a higher term becomes a follower. It rejects a stale term."],
      ["§5.2", "A node votes once per term, and a candidate needs a majority."],
      ["§5.2", "Election timeouts are random, so split votes are rare."],
      ["§5.3", "A follower accepts entries only if its log has the preceding entry."],
      ["§5.3", "A follower deletes a conflicting entry and all that follow it."],
      ["§5.4.1", "A voter rejects a less up-to-date log: compare last terms, then lengths."],
      ["§5.4.2", "A leader commits by counting replicas only for entries of its own term."],
    ],
    homework: { id: "majority-index", title: "Find the majority index" },
  },
  clients: {
    title: "Lecture 2: the rules of a complete system",
    rules: [
      ["§6", "A new node catches up before it gets a vote."],
      ["§6", "A joint configuration needs a majority of both the old and the new voters."],
      ["§7", "A snapshot replaces only committed entries, and keeps the last index and term."],
      ["§7", "A leader sends its snapshot if it has discarded an entry that a follower needs."],
      ["§8", "Before it serves reads, a leader commits an entry of its own term."],
      ["§8", "Before it responds to a read, a leader exchanges heartbeats with a majority."],
      ["§8", "The state machine skips a command whose serial number it has already applied."],
    ],
    homework: { id: "persist-before-replying", title: "Persist before replying" },
  },
};
