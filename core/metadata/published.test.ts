import { expect, test, vi } from "vitest";
import { applyCommand, decodeMetadata, diffPartitions, encodeMetadata } from "./index.ts";
import type { ClusterMetadata, MetadataCommand } from "./index.ts";
import {
  after,
  assignPartition,
  createTopic,
  deleteTopic,
  epochs,
  nodes,
  setLeader,
  THREE_NODES,
  updateIsr,
} from "./testing/commands.ts";

/** Topics t0, t1 and so on, each with one partition. */
function withTopics(count: number): ClusterMetadata {
  const commands = Array.from({ length: count }, (_, at) => [
    createTopic({ topic: `t${at}`, topicId: `${at + 1}`.padStart(32, "0"), partitionCount: 1 }),
    assignPartition({ topic: `t${at}`, partition: 0 }),
  ]);
  return after(THREE_NODES, ...commands.flat());
}

const LIFE: readonly MetadataCommand[] = [
  createTopic(),
  assignPartition(),
  setLeader(2),
  updateIsr(nodes(1, 2), epochs(1, 1)),
  deleteTopic(),
];

test("commands read and write as many map entries next to 3,000 topics as next to 300", () => {
  const [few, many] = [300, 3_000].map((count) => {
    const state = after(withTopics(count), ...LIFE);
    // The constructor of a copy calls `set` too.
    const spies = [vi.spyOn(Map.prototype, "set"), vi.spyOn(Map.prototype, "get")];
    after(state, ...LIFE);
    const calls = spies.map(({ mock }) => mock.calls.length);
    for (const spy of spies) spy.mockRestore();
    return calls;
  });
  expect(many).toEqual(few);
});

test("a large state has real maps, which later commands do not change", () => {
  const state = withTopics(300);
  const later = after(state, ...LIFE.slice(0, 2));
  const decoded = decodeMetadata(encodeMetadata(withTopics(300)));
  expect(decoded).toEqual({ ok: true, metadata: state });
  expect(structuredClone(state)).toStrictEqual({ ...state });
  expect(structuredClone(later).partitions.size).toBe(301);
  expect(diffPartitions(state, later).map(([key]) => key)).toEqual(["orders-0"]);
  expect(after({ ...state }, ...LIFE.slice(0, 2))).toEqual(later);
});

test("the unchanged parts of a large state keep their identity", () => {
  const state = withTopics(300);
  expect(applyCommand(state, deleteTopic()).state).toBe(state);
  expect(after(state, createTopic()).partitions).toBe(state.partitions);
});
