import { describe, expect, test } from "vitest";
import { sceneBox } from "../sceneBox.ts";
import { cellRects, diskLayout } from "./diskLayout.ts";

const BOXES = [
  sceneBox(968, 715),
  sceneBox(776, 344),
  sceneBox(374, 400),
  sceneBox(344, 288),
  sceneBox(724, 584, 1),
];
const CONTENTS = [
  { rowCount: 1, isPerReplica: false, hasCloseUp: true },
  { rowCount: 2, isPerReplica: false, hasCloseUp: false },
  { rowCount: 3, isPerReplica: true, hasCloseUp: false },
];

describe.each(BOXES)("the Disk scene at $width x $height", (box) => {
  test.each(CONTENTS)("fits $rowCount rows, with two legible cells on each disk", (contents) => {
    const { rows, closeUp, footer, disk } = diskLayout(box, contents);
    const last = closeUp ?? rows.at(-1)!;
    expect(last.y + last.height).toBeLessThanOrEqual(footer.y);
    expect(disk.x + disk.width).toBeLessThanOrEqual(box.width);
    const cells = cellRects(disk, rows[0]!, 2, box.small, true);
    expect(cells).toHaveLength(2);
    expect(cells[0]!.height).toBeGreaterThan(1.5 * box.small);
    expect(cells[0]!.x).toBeGreaterThan(disk.x);
  });
});
