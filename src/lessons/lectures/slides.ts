import { LECTURE_CHAPTERS } from "../../../ui/screens/learn/lectures.ts";
import type { ChapterTitle } from "../../../ui/screens/learn/lectures.ts";
import { slidesOf } from "./chapter.ts";
import type { Chapter, Slide } from "./chapter.ts";
import { clients } from "./clients.ts";
import { compaction } from "./compaction.ts";
import { election } from "./election.ts";
import { ENDINGS } from "./endings.ts";
import { membership } from "./membership.ts";
import { replication } from "./replication.ts";
import { safety } from "./safety.ts";

const CHAPTERS: Readonly<Record<ChapterTitle["name"], Chapter>> = {
  election,
  replication,
  safety,
  membership,
  compaction,
  clients,
};

/** Both lectures, in the order in which Forward shows them. */
export const SLIDES: readonly Slide[] = LECTURE_CHAPTERS.flatMap((chapter): readonly Slide[] => {
  const slides = slidesOf(chapter, CHAPTERS[chapter.name]);
  const ending = ENDINGS[chapter.name];
  return ending ? [...slides, { ...slides.at(-1)!, name: "end", at: "ending", ending }] : slides;
});
