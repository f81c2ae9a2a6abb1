import { LECTURE_CHAPTERS } from "../../../ui/screens/learn/lectures.ts";
import type { Loaded } from "../../navigation/load.ts";
import type { Address } from "../../share/address.ts";
import { openHere } from "../../share/openHere.ts";
import { createOpening } from "../../share/openRequest.ts";
import { reject, shorten } from "../../share/parsed.ts";
import type { Parsed } from "../../share/parsed.ts";
import { invalidParameter } from "../../share/presentation.ts";
import { withParameter } from "../../share/selectionParameter.ts";
import { SLIDES } from "./slides.ts";

/** Opens a chapter's step. A run in the URL, which has the teacher's own actions, replaces that of the step. */
export async function openChapter({ search, hash }: Address): Promise<Parsed<Loaded>> {
  const query = new URLSearchParams(search);
  const [name, step] = [query.get("chapter") ?? "", query.get("step") ?? "1"];
  const slides = SLIDES.filter(({ chapter }) => chapter.name === name);
  const slide = slides.find((one) => one.name === step);
  if (slides.length === 0) {
    return reject(
      `There is no chapter “${shorten(name)}”.`,
      `The chapters are ${LECTURE_CHAPTERS.map((one) => one.name).join(", ")}.`,
      "Correct the URL, or choose a lecture under Lessons.",
    );
  }
  if (slide === undefined) {
    return reject(
      `The chapter “${name}” has no step “${shorten(step)}”.`,
      `Its steps are ${slides.map((one) => one.name).join(", ")}.`,
      "Correct or remove the step.",
    );
  }
  const fixed = hash === "" && ["seed", "scenario"].find((one) => query.has(one));
  const base = withParameter(search, "scenario", "paper-manual");
  const opened = await openHere({ kind: "openAddress", search: base, hash });
  if (!opened.ok) return opened;
  if (fixed)
    return { ok: false, problem: invalidParameter(`${fixed} does not apply to a chapter`) };
  const { options: _, ...linked } = opened.value;
  const opening = createOpening({
    ...linked,
    ...(hash === "" && { run: slide.run, viewAtUs: slide.atUs }),
    script: slide.script,
    title: slide.chapter.title,
    address: search + hash,
  });
  return { ok: true, value: { opening, slides: SLIDES, slide } };
}
