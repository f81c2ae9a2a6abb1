import { describe, expect, test } from "vitest";
import { LECTURE_CHAPTERS } from "../../../ui/screens/learn/lectures.ts";
import { plainText } from "../../../ui/shared/glyph/Rich.tsx";
import { SessionPage } from "../../session/sessionPage.ts";
import { observerAt } from "../play/rehearsal.ts";
import { SLIDES } from "./slides.ts";

describe.each(LECTURE_CHAPTERS)("$name", (chapter) => {
  const slides = SLIDES.filter((slide) => slide.chapter === chapter);

  test("proves every text by its run, and no outcome holds before its step", () => {
    let observer = observerAt(slides[0]!);
    const mistakes = slides.flatMap((slide) => {
      const { given = [], checks } = slide.step;
      observer = observerAt(slide, observer.canFollow(slide.run) ? observer : undefined);
      const isQuestion = slide.at === "question";
      return [
        ...(isQuestion ? given : checks).flatMap((claim) => observer.objection(claim) ?? []),
        ...observer.refusals,
        ...(observer.isHalted ? ["an invariant is violated"] : []),
        ...(isQuestion && observer.holds(checks) ? ["the checks already hold"] : []),
      ].map((mistake) => `${slide.name}: ${mistake}`);
    });
    expect(mistakes).toEqual([]);
  });

  test("has no message on its way in any slide, and a headline for every result", () => {
    const page = new SessionPage();
    page.ask({ kind: "open", run: slides[0]!.run, viewAtUs: 0, followed: "orders-0" });
    const lines = slides.map(({ name, at, step, run, atUs, script }) => {
      page.ask({ kind: "reach", run, atUs, script });
      const headline = plainText(page.world.sentence.what);
      const moving = page.world.flights.filter(
        (one) =>
          one.group !== undefined &&
          (one.heldAtUs ?? one.lostAtUs) === null &&
          one.arrivesAtUs > atUs,
      );
      expect.soft(moving, name).toEqual([]);
      expect.soft(headline, name).not.toBe("");
      return at === "question"
        ? `${name}. ${step.question}\n   ${step.situation}`
        : `   > ${headline}\n   ${step.note}`;
    });
    if (import.meta.env["TRANSCRIPT"]) console.log(`${chapter.title}\n${lines.join("\n")}`);
  });

  test("has texts that fit on one line each", () => {
    for (const { question, situation, note, act } of slides.map(({ step }) => step)) {
      expect.soft(question).toMatch(/^.{1,59}\?$/);
      expect.soft(act.label).toMatch(/^.{1,24}$/);
      for (const line of [situation, note]) expect.soft(line).toMatch(/^.{1,89}\.$/);
    }
  });
});
