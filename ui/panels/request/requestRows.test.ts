import type { RequestView } from "@chronik/core/view";
import { expect, test } from "vitest";
import { requestRows } from "./requestRows.ts";

function request(id: number, operation: number, attempt: number, text: string): RequestView {
  const state = text === "n1 is down" ? "unanswered" : text === "rejected" ? "error" : "ok";
  return { id, operation, attempt, text, state, kind: "produce", to: "n1" } as RequestView;
}

const summary = (...requests: readonly RequestView[]): readonly string[] =>
  requestRows(requests).map(
    (row) => `${row.wasRetried ? "  " : ""}${row.request.id} ${row.attempts}`,
  );

test("folds the identical failures of one request below its last attempt", () => {
  expect(
    summary(
      request(1, 1, 1, "n1 is down"),
      request(2, 1, 2, "n1 is down"),
      request(3, 2, 1, "offset 0"),
      request(4, 1, 3, "rejected"),
      request(5, 1, 4, "offset 1"),
    ),
  ).toEqual(["5 attempt 4", "  4 attempt 3", "  2 attempts 1–2", "3 "]);
});

test("keeps separate requests apart, and the successful pages of one read", () => {
  expect(summary(request(1, 1, 1, "n1 is down"), request(2, 2, 1, "n1 is down"))).toEqual([
    "2 ",
    "1 ",
  ]);
  expect(summary(request(1, 1, 1, "9 records"), request(2, 1, 2, "1 record"))).toEqual([
    "2 ",
    "1 ",
  ]);
});
