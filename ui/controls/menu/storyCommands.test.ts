import { expect, test } from "vitest";
import { pageWith } from "../command/testing.ts";
import { storyCommands } from "./storyCommands.ts";

const lessonWith = (kind: string, ...menu: string[]) =>
  ({ scene: { spec: { kind } }, menu }) as never;
const lesson = lessonWith("partition");
const namesOf = (ref: string, given: Parameters<typeof pageWith>[0]) =>
  storyCommands(ref, pageWith(given))?.commands.map(({ name }) => name);

test("Story mode offers only a node's main commands", () => {
  expect(namesOf("node:n3", { page: { lesson } })).toEqual([
    "Power off n3",
    "Kill n3’s process",
    "Isolate n3",
    "Slow down n3’s disk",
    "Inspect n3’s disk",
    "Send a to n3",
    "Read from n3",
  ]);
  const down = { name: "n3", process: "crashed", hasPower: false } as const;
  expect(namesOf("node:n3", { nodes: [down], page: { lesson } })).toEqual([
    "Power on n3",
    "Inspect n3’s disk",
  ]);
});

test("Story mode offers no simulated faults for a real broker", () => {
  const page = { realBrokers: "owned", lesson } as const;
  expect(namesOf("node:n3", { page })).toEqual([
    "Kill n3’s process",
    "Send a to n3",
    "Read from n3",
  ]);
});

test("offers to resume a paused node and to reconnect an isolated one", () => {
  const cuts = [{ nodes: ["n3"] }] as never;
  const names = namesOf("node:n3", { nodes: [{ name: "n3", isPaused: true }], world: { cuts } });
  expect(names).toContain("Resume n3");
  expect(names).toContain("Reconnect n3");
});

test("the client's menu sends and reads records", () => {
  expect(namesOf("client:c1", { page: { lesson } })).toEqual([
    "Send a with acks=all",
    "Send a with acks=1",
    "Send a with acks=0",
    "Read orders-0",
  ]);
});

test("the next record gets the next letter and an unused value", () => {
  const sent = [
    { key: "c", value: "7" },
    { key: "k1", value: "paid" },
  ] as never;
  const [send] = storyCommands("client:c1", pageWith({ world: { sent } }))!.commands;
  expect(send?.does).toMatchObject([{ intent: { action: { key: "d", value: "8", acks: -1 } } }]);
});

test("a consumer's menu starts with the lesson's restarts, which reach all running members", () => {
  const member = (id: number) => ({ id, client: id, name: `c${id}`, topic: "t", group: "g" });
  const world = {
    clients: [2, 4].map(member),
    clientSettings: [2, 3, 4].map(member),
    transactions: [],
  } as never;
  const restarts = { "Poll less": { maxPollRecords: 5 } };
  const page = { lesson: { ...(lesson as object), restarts } as never, selectedClient: 4 };
  const [first] = storyCommands("client:c4", pageWith({ world, page }))!.commands;
  const action = { kind: "restartClient", client: 2, others: [4], maxPollRecords: 5 };
  expect(first).toMatchObject({ name: "Poll less", does: [{ intent: { action } }] });
});

test("other objects get the same menu as in the Lab", () => {
  expect(namesOf("partition:orders-0", {})).toBeUndefined();
});

test("a Raft lesson offers Raft's commands and its own extras, and none of Kafka's", () => {
  const given = (...menu: string[]) => ({
    page: { lesson: lessonWith("log", ...menu), followed: "orders-0" },
  });
  const usual = ["Power off n3", "Isolate n3", "Time out n3", "Send a to n3"];
  expect(namesOf("node:n3", given())).toEqual(usual);
  expect(namesOf("node:n3", given("snapshot"))).toEqual(
    usual.toSpliced(3, 0, "Take a snapshot on n3"),
  );
  expect(namesOf("client:c1", given("sendNumbered"))).toEqual([
    "Send record a",
    "Send a record with a serial number",
  ]);
});
