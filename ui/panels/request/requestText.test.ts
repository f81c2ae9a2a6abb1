import type { RequestView } from "@chronik/core/view";
import { describe, expect, test } from "vitest";
import { newestRequest, responseText, requestTitle } from "./requestText.ts";

const produce: RequestView = {
  id: 57,
  kind: "produce",
  client: "c1",
  to: "n1",
  target: "orders-1",
  acks: "all",
  sentAtUs: 8_352_000,
  answeredAtUs: null,
  state: "waiting",
  errorName: null,
  errorCode: 0,
  text: "",
  leaderHint: null,
  records: [],
};

describe("request text", () => {
  test("names the request type and the receiver", () => {
    expect(requestTitle(produce)).toBe("Produce to orders-1 via n1, acks=all");
    expect(requestTitle({ ...produce, kind: "fetch", acks: null, to: "" })).toBe("Read orders-1");
  });

  test("shows no response while the request is pending", () => {
    expect(responseText(produce)).toBeNull();
  });

  test("names the error, its code and the leader", () => {
    const response = responseText({
      ...produce,
      state: "error",
      errorName: "NOT_LEADER_OR_FOLLOWER",
      errorCode: 6,
      text: "n2 is the partition leader",
      leaderHint: "n2",
    });
    expect(response).toBe("NOT_LEADER_OR_FOLLOWER (6): n2 is the partition leader");
  });

  test("shows the offset for a produce request and the records for a fetch request", () => {
    expect(responseText({ ...produce, state: "ok", text: "offset 41" })).toBe("offset 41");
    const records = [{ offset: 0, leaderEpoch: 1, key: "k1", value: "paid", durable: true }];
    expect(
      responseText({ ...produce, kind: "fetch", state: "ok", text: "1 record", records }),
    ).toBe("1 record: k1=paid");
  });

  test("falls back to a default for each state", () => {
    expect(responseText({ ...produce, state: "unanswered" })).toBe("no response");
  });
});

test("the newest request is the one with the highest id", () => {
  expect(newestRequest([produce, { ...produce, id: 12 }])?.id).toBe(57);
  expect(newestRequest(undefined)).toBeNull();
});
