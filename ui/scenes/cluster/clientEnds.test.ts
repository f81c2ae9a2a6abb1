import { expect, test } from "vitest";
import { CLIENT_ROW, clientEnds } from "./Clients.tsx";
import { labLayout } from "./clusterLayout.ts";

test.each([230, 300, 400, 500])(
  "the rows of clients stay apart in a ring %i pixels high",
  (height) => {
    for (const nodeCount of [3, 4, 5]) {
      const layout = labLayout(400, height, { nodeCount, isSmall: false, top: CLIENT_ROW });
      const { c1, c2 } = clientEnds(layout, ["c1", "c2"]);
      expect(c1!.y - c2!.y).toBeGreaterThan(2.3 * layout.box.text);
    }
  },
);

test("the first client keeps clear of the edge of the narrowest ring", () => {
  const layout = labLayout(340, 500, { nodeCount: 3, isSmall: false, top: 0 });
  const { x, gap } = clientEnds(layout, ["c1"])["c1"]!;
  expect(x - gap).toBeGreaterThanOrEqual(12);
});
