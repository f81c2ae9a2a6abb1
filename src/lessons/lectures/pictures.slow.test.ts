import { expect, test } from "vitest";
import type { PageState } from "../../../ui/page.ts";
import { LECTURE_CHAPTERS } from "../../../ui/screens/learn/lectures.ts";
import { initialState } from "../../app/initialState.ts";
import type { OpenRun } from "../../run/openRun.ts";
import { deriveStageState } from "../../run/stageState.ts";
import { SessionPage } from "../../session/sessionPage.ts";
import { auditSlide } from "../testing/sceneAudit.ts";
import type { Slide } from "./chapter.ts";
import { SLIDES } from "./slides.ts";

function stageAt(slide: Slide, page: SessionPage): PageState {
  const { run, atUs, script } = slide;
  page.ask({ kind: "reach", run, atUs, script });
  const { world, branch, frame } = page;
  return {
    ...initialState(),
    world,
    followed: "orders-0",
    route: { screen: "lab", isProjected: true },
    stage: deriveStageState({ slides: SLIDES, slide, branch, frame } as OpenRun, world, false),
  };
}

test.each(LECTURE_CHAPTERS)("$name draws the evidence for its texts", (chapter) => {
  const slides = SLIDES.filter((slide) => slide.chapter === chapter);
  const page = new SessionPage();
  page.ask({ kind: "open", run: slides[0]!.run, viewAtUs: 0, followed: "orders-0" });
  // The table asks for the records in an effect, which does not run without a browser.
  page.ask({ kind: "lookAt", what: { partition: "orders-0" } });
  const untrue = slides.flatMap((slide) => {
    const visible = slide.at === "ending" ? [] : (slide.step.visible?.[slide.at] ?? []);
    return auditSlide(
      stageAt(slide, page),
      { kind: "isOnRing" in chapter ? "cluster" : "log" },
      visible,
    ).flatMap(({ text, isTrue }) => (isTrue ? [] : `${slide.name}: ${text}`));
  });
  expect(untrue).toEqual([]);
});
