import { describe, expect, test } from "vitest";
import { createFrameBus } from "./frameBus.ts";

function subscribed() {
  const frames = createFrameBus();
  const travels: number[] = [];
  const readouts: number[] = [];
  frames.subscribe((nowUs) => travels.push(nowUs), "travel");
  frames.subscribe((nowUs) => readouts.push(nowUs), "readout");
  return { frames, travels, readouts };
}

const calm = { runs: true, changes: false };
const changing = { runs: true, changes: true };

describe("the frame bus", () => {
  test("animates on every frame, and updates readouts when the page is already re-rendering", () => {
    const { frames, travels, readouts } = subscribed();
    for (let us = 1; us <= 12; us++) frames.emit(us, us % 2 === 0 ? changing : calm);
    expect(travels).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]);
    expect(readouts).toEqual([6, 12]);
  });

  test("eventually updates readouts even if nothing else changes", () => {
    const { frames, readouts } = subscribed();
    for (let us = 1; us <= 19; us++) frames.emit(us, calm);
    expect(readouts).toEqual([9, 18]);
  });

  test("updates readouts immediately while paused", () => {
    const { frames, readouts } = subscribed();
    frames.emit(5, calm);
    frames.emit(6, { runs: false, changes: true });
    frames.emit(2, { runs: false, changes: false });
    expect(readouts).toEqual([6, 2]);
    expect(frames.nowUs()).toBe(2);
  });
});
