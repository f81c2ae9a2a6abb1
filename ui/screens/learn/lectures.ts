/** The chapters of the two lectures on the Raft paper, in order. Their names appear in URLs, so they must never change. */
export const LECTURE_CHAPTERS = [
  { name: "election", title: "§5.2 Leader election", isOnRing: true },
  { name: "replication", title: "§5.3 Log replication" },
  { name: "safety", title: "§5.4 Safety" },
  { name: "membership", title: "§6 Membership changes" },
  { name: "compaction", title: "§7 Log compaction" },
  { name: "clients", title: "§8 Client interaction" },
] as const;

export type ChapterTitle = (typeof LECTURE_CHAPTERS)[number];

/** The relative URL of a chapter on the stage. `step` is "2" for a question, and "2-result" for its outcome. */
export const chapterAddress = (name: ChapterTitle["name"], step = "1"): string =>
  `?chapter=${name}${step === "1" ? "" : `&step=${step}`}&projector=1`;
