import { DEFAULT_RUN_OPTIONS } from "@chronik/core/sim";
import { expect, test } from "vitest";
import { timingVerdict } from "./timing.ts";

test("the verdict compares the broadcast time with the minimum election timeout", () => {
  expect(timingVerdict({ ...DEFAULT_RUN_OPTIONS, latencyMaxUs: 30_000 })).toEqual({
    tone: "ok",
    text: "Stable: the broadcast time is 84 ms and the election timeout at least 1000 ms.",
  });
  expect(timingVerdict(DEFAULT_RUN_OPTIONS).tone).toBe("ok");
  expect(timingVerdict({ ...DEFAULT_RUN_OPTIONS, latencyMaxUs: 100_000 }).tone).toBe("warn");
  expect(timingVerdict({ ...DEFAULT_RUN_OPTIONS, latencyMaxUs: 488_000 })).toEqual({
    tone: "bad",
    text: "No stable Raft leader: the broadcast time is 1000 ms and the election timeout at least 1000 ms.",
  });
});

test("reports no stable Raft leader if heartbeats can arrive after the election timeout", () => {
  const late = {
    ...DEFAULT_RUN_OPTIONS,
    electionTicks: 3,
    heartbeatTicks: 2,
    latencyMaxUs: 100_000,
  };
  expect(timingVerdict(late).tone).toBe("bad");
  expect(timingVerdict(late).text).toContain("heartbeats can be 300 ms apart");
});
