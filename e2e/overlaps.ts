import type { Page } from "@playwright/test";

/** The text of each element of `labels` whose box intersects that of an element of `marks`. Both are CSS selectors. */
export function overlaps(page: Page, labels: string, marks: string): Promise<string[]> {
  return page.evaluate(
    (selectors) => {
      const [texts = [], others = []] = selectors.map((one) => [...document.querySelectorAll(one)]);
      const boxes = others.map((mark) => mark.getBoundingClientRect());
      return texts.flatMap((label) => {
        const a = label.getBoundingClientRect();
        const isCovered = boxes.some(
          (b) =>
            Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 &&
            Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1,
        );
        return isCovered ? (label.textContent ?? "") : [];
      });
    },
    [labels, marks],
  );
}
