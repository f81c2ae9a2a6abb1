import { describe, expect, test } from "vitest";
import { PHRASE_COMMANDS, readPhrase } from "./phrases.ts";
import { pageWith } from "./testing.ts";

describe("typed phrases", () => {
  test.each([
    ["go to 1.5", "Go to 1.500 s", { kind: "seek", atUs: 1_500_000 }],
    ["0.25 s", "Go to 0.250 s", { kind: "seek", atUs: 250_000 }],
    ["run for 2.5", "Run for 2.500 s", { kind: "runFor", spanUs: 2_500_000 }],
    ["open seed 7", "Open seed 7", { kind: "openSeed", text: "7" }],
    [
      "scenario five-brokers",
      "Open scenario five-brokers",
      { kind: "openScenario", name: "five-brokers" },
    ],
    ["speed 1/50", "Speed 1/50", { kind: "setSpeed", speed: 0.02 }],
    [
      "skew clock of n3 to 37 %",
      "Set clock rate on n3 to 37%",
      act({ kind: "skewClock", node: 3, percent: 37 }),
    ],
    ["lose 30 % on n1 n2", "Lose 30% on link n1 to n2", act(link({ lossPercent: 30 }))],
    [
      "delay 300 ms on n1 to n2",
      "Add 300 ms on link n1 to n2",
      act(link({ extraLatencyUs: 300_000 })),
    ],
    ["cut off n3 and n1", "Isolate n1, n3", act({ kind: "cut", nodes: [1, 3] })],
    [
      "send k2=a b=c to orders-0 at n1 acks=1",
      "Send k2 = a b=c to orders-0 via n1",
      act({
        kind: "produce",
        node: 1,
        topic: "orders",
        partition: 0,
        key: "k2",
        value: "a b=c",
        acks: 1,
      }),
    ],
  ])("%s", (text, name, intent) => {
    const command = readPhrase(`  ${text} `, pageWith());
    expect(command?.name).toBe(name);
    expect(command?.disabledReason).toBeNull();
    expect(command?.does).toEqual([{ kind: "intent", intent }]);
  });

  test("can create a topic with the given options and defaults for the rest", () => {
    expect(readPhrase("create topic payments 6 partitions", pageWith())?.does).toEqual([
      {
        kind: "intent",
        intent: topic({ partitionCount: 6, replicationFactor: 3 }),
      },
    ]);
    expect(
      readPhrase("new topic payments with 2 partitions, 1 copies, min isr 1, raft", pageWith())
        ?.does,
    ).toEqual([
      {
        kind: "intent",
        intent: topic({
          partitionCount: 2,
          replicationFactor: 1,
          minInsyncReplicas: 1,
          replicationMode: "raft",
        }),
      },
    ]);
  });

  test("for an impossible command are disabled with a reason", () => {
    const disabledReason = (text: string): string | null | undefined =>
      readPhrase(text, pageWith())?.disabledReason;
    expect(disabledReason("go to 9")).toBe("The run currently ends at 2.000 s.");
    expect(disabledReason("run for 3601")).toBe("The limit is 3600 s at a time.");
    expect(disabledReason("speed 99")).toBe("Speed must be between 1/1000 and 10×.");
    expect(disabledReason("clock n1 5")).toContain("between 10 and 1000 percent");
    expect(disabledReason("clock n1 100")).toBe("The clock already runs at this rate.");
    expect(disabledReason("lose 101 % on n1 n2")).toContain("from 0 to 100 percent");
    expect(disabledReason("delay 10001 ms on n1 n2")).toContain("between 0 and 10 seconds");
    expect(disabledReason("cut off n1 n2 n3")).toBe(
      "A network partition needs at least one broker on each side.",
    );
    expect(disabledReason("send a=b to none-0")).toBe("There is no partition none-0.");
    expect(disabledReason("send a=b to orders-0 at n9")).toBe("There is no node n9.");
  });

  test("do not match text that names an unknown object", () => {
    for (const text of ["", "clock of n9 at 50", "cut off n9", "lose 3 % on n1 n1", "hello"]) {
      expect(readPhrase(text, pageWith()), text).toBeNull();
    }
  });

  test("fill in the search field with their prefix when chosen", () => {
    for (const { name, does } of PHRASE_COMMANDS) {
      const [effect] = does;
      const text = effect?.kind === "palette" ? effect.text : "";
      expect(text.length, name).toBeGreaterThan(3);
      expect(name.startsWith(text)).toBe(true);
    }
  });
});

function act(action: object): unknown {
  return { kind: "act", action };
}

function link(does: object): object {
  const plain = { isCut: false, lossPercent: 0, extraLatencyUs: 0 };
  return { kind: "setLink", from: 1, to: 2, bothWays: false, ...plain, ...does };
}

function topic(given: object): unknown {
  return act({
    kind: "createTopic",
    topic: "payments",
    replicationMode: "isr",
    uncleanLeaderElection: false,
    ...given,
  });
}
