import { describe, expect, test } from "vitest";
import { reasonText, waitText } from "./pendingText.ts";

describe("a pending request", () => {
  const pending = {
    id: "n2:orders-1:1",
    node: "n2",
    partition: "orders-1",
    acks: "all",
    what: "offsets 41 to 43",
    isRange: true,
    deadlineUs: 9_000_000,
    waitsFor: ["n4"],
    awaitedNodes: ["n4"],
  } as const;

  test("lists the replicas that have not confirmed the records", () => {
    expect(reasonText(pending, null)).toBe("waiting for n4 to confirm them");
    const waitsFor = ["its own disk", "n1", "n4"];
    expect(waitText({ ...pending, what: "offset 41", isRange: false, waitsFor })).toBe(
      "offset 41 waiting for its own disk, n1 and n4 to confirm it",
    );
  });

  test("names the pending log entry if that entry removes all lagging replicas from the ISR", () => {
    const leaving = { proposedIsr: ["n2", "n3"], proposedInEntry: 20 };
    expect(reasonText(pending, leaving)).toBe("waiting for entry 20 (ISR without n4)");
    for (const proposal of [
      { ...leaving, proposedIsr: ["n2", "n4"] },
      { ...leaving, proposedInEntry: null },
    ]) {
      expect(reasonText(pending, proposal)).toMatch(/^waiting for n4 to confirm them$/);
    }
    const withDisk = { ...pending, waitsFor: ["its own disk", "n4"] };
    expect(reasonText(withDisk, leaving)).toContain("waiting for its own disk and n4");
  });

  test("describes the remaining step once all replicas have confirmed", () => {
    const confirmed = { ...pending, waitsFor: [] };
    expect(waitText({ ...confirmed, what: "offset 41", isRange: false })).toBe(
      "offset 41 waiting for the high watermark to pass it",
    );
    expect(waitText({ ...confirmed, acks: "1", what: "offset 41", isRange: false })).toBe(
      "offset 41 ready to be acknowledged",
    );
  });
});
