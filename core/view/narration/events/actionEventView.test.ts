import { describe, expect, test } from "vitest";
import { index, leaderEpoch, nodeId, offset, partitionEpoch, term } from "../../../base/index.ts";
import type { BrokerEvent } from "../../../broker/index.ts";
import { message } from "../../../raft/message.ts";
import type { Action, ActionBody, Flight, SimulationEvent } from "../../../sim/index.ts";
import { eventView } from "./eventView.ts";
import { EventContext } from "../../cluster/eventContext.ts";
import { flightOf } from "../../testing/flight.ts";
import { applied, role, EventDescriber } from "../../testing/eventDescriber.contract.ts";

const did = (body: ActionBody, flight?: Flight): SimulationEvent => ({
  kind: "actionTaken",
  action: { ...body, atUs: 0 },
  ...(flight !== undefined && { message: flight }),
});
const textOf = (body: ActionBody, flight?: Flight): string | null =>
  EventDescriber.running().describe(0, did(body, flight));

describe("narration of node faults", () => {
  test("describes pausing and resuming", () => {
    expect(textOf({ kind: "pause", node: 1 })).toBe(
      "2 warn: You paused n1. " +
        "Its process is frozen: incoming messages queue up, and nothing is sent.",
    );
    expect(textOf({ kind: "pause", node: 2 })).toBe(
      "2 warn: You paused n2. " +
        "It was the Raft leader, and a paused leader sends no heartbeats.",
    );
    expect(textOf({ kind: "resume", node: 2 })).toBe(
      "2 plain: You resumed n2. " +
        "It does not know that time has passed, and handles its queued messages first.",
    );
  });

  test("describes a clock speed change", () => {
    expect(textOf({ kind: "skewClock", node: 3, percent: 150 })).toBe(
      "2 warn: You set the clock rate on n3 to 150%. " +
        "Its timers expire sooner than the other nodes expect.",
    );
    expect(textOf({ kind: "skewClock", node: 3, percent: 50 })).toMatch(/expire later than/);
    expect(textOf({ kind: "skewClock", node: 3, percent: 100 })).toMatch(
      /^2 ok: You set the clock rate on n3 to 100%\. The clock keeps the drift/,
    );
  });

  test("describes a Ready loop breakpoint", () => {
    expect(textOf({ kind: "holdStage", node: 3, stage: "sendAfter", on: true })).toBe(
      "2 warn: You set a breakpoint on n3 before Send after. " +
        "Its next metadata log Ready stops there; topic records are still written.",
    );
    expect(textOf({ kind: "holdStage", node: 3, stage: "persist", on: false })).toMatch(
      /^2 plain: You removed a breakpoint on n3 before Persist\./,
    );
  });
});

describe("narration of link faults", () => {
  const link = { kind: "setLink", from: 1, to: 3, bothWays: false } as const;
  const set = (changes: Partial<Extract<Action, { kind: "setLink" }>>): string | null =>
    textOf({ ...link, isCut: false, lossPercent: 0, extraLatencyUs: 0, ...changes });

  test("describes one-way and two-way link failures", () => {
    expect(set({ isCut: true })).toBe(
      "2 bad: You cut the link from n1 to n3. This cut does not affect the other direction.",
    );
    expect(set({ isCut: true, bothWays: true })).toBe(
      "2 bad: You cut the link between n1 and n3. The link carries no messages in either direction.",
    );
  });

  test("describes message loss and delay", () => {
    expect(set({ lossPercent: 30 })).toBe(
      "2 warn: You made the link from n1 to n3 drop 30% of messages. " +
        "Nodes resend lost messages as needed.",
    );
    expect(set({ lossPercent: 30, extraLatencyUs: 5_000 })).toMatch(/The rest take 5 ms longer\.$/);
    expect(set({ extraLatencyUs: 200_000 })).toMatch(
      /^2 warn: You added 200 ms to the link from n1 to n3\./,
    );
    expect(set({})).toMatch(/^2 ok: You restored the link from n1 to n3\./);
  });

  test("describes a change to all links", () => {
    const network = { kind: "setNetwork", latencyMinUs: 5_000, latencyMaxUs: 9_500 } as const;
    expect(textOf({ ...network, lossPercent: 0 })).toBe(
      "2 plain: You gave messages between nodes a latency of 5 ms to 9.5 ms. " +
        "This changes all links; messages in flight keep their latency.",
    );
    expect(textOf({ ...network, latencyMaxUs: 5_000, lossPercent: 10 })).toMatch(
      /^2 warn: You gave messages between nodes a latency of 5 ms and a loss rate of 10%\./,
    );
  });
});

describe("message faults", () => {
  const raft = message("MsgAppResp", nodeId(2));
  const ack = flightOf({
    id: 812,
    payload: {
      kind: "raft",
      group: 0,
      message: { ...raft, from: nodeId(1), term: term(3), index: index(20) },
      generation: 0,
      toGeneration: 0,
    },
  });
  const closed = flightOf({
    id: 813,
    from: { kind: "client", id: 1, name: "c1" },
    payload: { kind: "connectionClosed", client: 1, connection: 7 },
  });
  const touch = (kind: "dropMessage" | "holdMessage" | "releaseMessage" | "duplicateMessage") =>
    textOf({ kind, message: 812 }, ack);

  test("are described with the message's label", () => {
    expect(touch("dropMessage")).toBe(
      "2 bad: You dropped the ack of entry 20 from n1 to n2. It never arrives; " +
        "nodes resend lost messages as needed.",
    );
    expect(touch("holdMessage")).toBe(
      "2 warn: You held the ack of entry 20 from n1 to n2. " +
        "A held message waits until it is released.",
    );
    expect(touch("releaseMessage")).toBe(
      "2 plain: You released the ack of entry 20 from n1 to n2. Later messages may overtake it.",
    );
    expect(touch("duplicateMessage")).toMatch(/^2 warn: You duplicated the ack .*\./);
    expect(textOf({ kind: "delayMessage", message: 812, byUs: 30_000 }, ack)).toMatch(
      /^2 warn: You delayed the ack of entry 20 from n1 to n2 by 30 ms\./,
    );
    expect(
      EventDescriber.running().refs(0, did({ kind: "holdMessage", message: 812 }, ack)),
    ).toEqual(["message:812"]);
  });

  test("are described with their effect on a client connection's ordering", () => {
    expect(textOf({ kind: "dropMessage", message: 813 }, closed)).toMatch(
      /This closes the connection, because TCP cannot skip a message\.$/,
    );
    expect(textOf({ kind: "releaseMessage", message: 813 }, closed)).toMatch(
      /Later messages on the same connection wait behind it\.$/,
    );
  });

  test("are not described if the message is unknown", () => {
    expect(textOf({ kind: "holdMessage", message: 812 })).toBeNull();
  });

  const lostVote = (reason: "cut" | "loss" | "nodeDown" | "dropped"): string | null => {
    const vote = { ...message("MsgVote", nodeId(2)), from: nodeId(1), term: term(4) };
    const flight = flightOf({
      payload: { kind: "raft", group: 0, message: vote, generation: 0, toGeneration: 0 },
    });
    return EventDescriber.running().describe(0, { kind: "messageLost", flight, reason });
  };

  test("a lost vote request is explained, unless the user dropped it", () => {
    expect(lostVote("loss")).toMatch(/message was lost\. The link drops some of its messages\.$/);
    expect(lostVote("cut")).toMatch(/The network is cut between them\.$/);
    expect(lostVote("nodeDown")).toMatch(/n2 is down\.$/);
    expect(lostVote("dropped")).toBeNull();
  });
});

describe("the slow-motion category", () => {
  const dramaOf = (
    node: number,
    event: BrokerEvent | SimulationEvent,
    context = new EventContext(3),
  ) => {
    const view = eventView({ id: 1, atUs: 0, node: nodeId(node), event }, context, () => ({
      what: [],
      why: [],
      tone: "plain",
      importance: 2,
    }));
    return view!.drama;
  };
  const place = { topic: "orders", partition: 0 };

  test("is set for elections, from the pre-vote to the step-down", () => {
    expect(dramaOf(1, role("follower", "preCandidate", 3, "electionTimeout"))).toBe("election");
    expect(dramaOf(1, role("candidate", "leader", 4, "electionWon"))).toBe("election");
    expect(dramaOf(1, role("leader", "follower", 5, "higherTerm"))).toBe("election");
    expect(dramaOf(1, role("preCandidate", "follower", 3, "leaderFound"))).toBeNull();
  });

  test("is set for an abandoned election, unless another node was elected since", () => {
    const describer = EventDescriber.running();
    const asks = role("follower", "preCandidate", 3, "electionTimeout");
    const givesUp = role("preCandidate", "follower", 3, "leaderFound");
    describer.describe(1, asks);
    expect(dramaOf(1, givesUp, describer.context)).toBe("election");
    expect(describer.describe(1, givesUp)).toBe(
      "2 plain: n1 abandoned its campaign. It heard from the Raft leader of term 3.",
    );
    describer.describe(1, asks);
    describer.describe(3, role("candidate", "leader", 4, "electionWon"));
    expect(describer.describe(1, role("preCandidate", "follower", 4, "leaderFound"))).toMatch(
      /^1 plain: /,
    );
  });

  test("is not set for an isolated node's campaigns", () => {
    const describer = EventDescriber.running();
    describer.describe(0, did({ kind: "cut", nodes: [1] }));
    const asks = role("follower", "preCandidate", 3, "electionTimeout");
    expect(dramaOf(1, asks, describer.context)).toBeNull();
    expect(dramaOf(3, asks, describer.context)).toBe("election");
    expect(describer.describe(1, asks)).toMatch(/^1 plain: n1 started a pre-vote\./);
  });

  test("is set for truncations and data loss", () => {
    const cut = { kind: "logTruncated", fromIndex: index(3), toIndex: index(4) } as const;
    expect(dramaOf(1, cut)).toBe("truncation");
    const replica = {
      kind: "replicaTruncated",
      ...place,
      fromOffset: offset(5),
      toOffset: offset(3),
    };
    const truncated = (committedCount: number) =>
      dramaOf(1, { ...replica, kind: "replicaTruncated", committedCount });
    expect(truncated(0)).toBe("truncation");
    expect(truncated(2)).toBe("loss");
  });

  test("is set for an unclean election", () => {
    const epochs = { leaderEpoch: leaderEpoch(0), partitionEpoch: partitionEpoch(0) };
    const leads = { kind: "setPartitionLeader", ...place, ...epochs, leader: nodeId(3) } as const;
    expect(dramaOf(1, applied(9, { ...leads, unclean: true }))).toBe("loss");
    expect(dramaOf(1, applied(9, { ...leads, unclean: false }))).toBeNull();
  });

  test("is set for an invariant violation", () => {
    const violation = { rule: "Log matching", atUs: 0, node: nodeId(1), text: "they differ" };
    expect(dramaOf(1, { kind: "ruleBroken", violation })).toBe("violation");
  });

  test("is not set for other events", () => {
    expect(dramaOf(0, did({ kind: "powerCut" }))).toBeNull();
  });
});

test("gives low importance to sessions that an isolated controller expires", () => {
  const describer = EventDescriber.running();
  const ended = { kind: "brokerSessionEnded", broker: nodeId(3) } as const;
  expect(describer.describe(2, ended)).toMatch(/^2 warn: n3's session expired\./);
  describer.describe(0, did({ kind: "cut", nodes: [2] }));
  expect(describer.describe(2, ended)).toBe(
    "1 plain: n2 considers n3 dead. " +
      "It cannot reach a majority itself, so this decision is never committed.",
  );
});
