import { expect, test } from "vitest";
import { NO_BYTES } from "../../base/bytes.ts";
import { nodeId } from "../../base/ids.ts";
import { CheckedRawNode, confStateOf, decodeConfChange, MemoryStorage, RawNode } from "../index.ts";
import type { ConfChange, ConfChangeType, Message } from "../index.ts";

const FIX = /must start with the voters that the group was created with/;

/** A group that n1 leads. */
function groupOf(founders: number[], Node = RawNode) {
  const members = new Map<number, { node: RawNode; storage: MemoryStorage }>();
  const start = (id: number, voters: number[]): RawNode => {
    const storage = new MemoryStorage(confStateOf(voters.map(nodeId)));
    const timing = { electionTicks: 10, heartbeatTicks: 1, random: () => 0 };
    const sizes = { maxSizePerMsgBytes: 0, maxInflightMessages: 1 };
    const node = new Node({ id: nodeId(id), storage, ...timing, ...sizes });
    members.set(id, { node, storage });
    return node;
  };
  const settle = (): void => {
    const busy = () => [...members.values()].find(({ node }) => node.hasReady());
    for (let member = busy(); member !== undefined; member = busy()) {
      const { node, storage } = member;
      const ready = node.ready();
      storage.append(ready.entries);
      if (ready.hardState !== null) storage.setHardState(ready.hardState);
      for (const entry of ready.committedEntries.filter(({ type }) => type !== "EntryNormal"))
        node.applyConfChange(decodeConfChange(entry) as ConfChange);
      node.advance(ready);
      const sent: Message[] = [...ready.messages, ...ready.persistedMessages];
      for (const message of sent) members.get(message.to)?.node.step(message);
    }
  };
  const change = (type: ConfChangeType, id: number): void => {
    leader.proposeConfChange({ id: 0, type, nodeId: nodeId(id), context: NO_BYTES });
    settle();
    leader.tick();
    settle();
  };
  const [leader] = founders.map((id) => start(id, founders)) as [RawNode];
  leader.campaign();
  settle();
  return { start, change, settle };
}

test.each([
  [[], "ConfChangeAddNode"],
  [[], "ConfChangeAddLearnerNode"],
  [[4], "ConfChangeAddNode"],
  [[4], "ConfChangeAddLearnerNode"],
  [[2, 3], "ConfChangeAddNode"],
] as const)("a node that joins with the voters %j fails at %s", (voters, type) => {
  const { start, change } = groupOf([1, 2, 3]);
  start(4, [...voters]);
  expect(() => change(type, 4)).toThrow(FIX);
});

test("a node that has elected itself fails when its real leader contacts it", () => {
  const { start, change, settle } = groupOf([1, 2, 3], CheckedRawNode);
  start(4, [4]).campaign();
  settle();
  expect(() => change("ConfChangeAddNode", 4)).toThrow(/Node 4 has the voters \[4\].*joined-wrong/);
});

test.each([
  ["starts with the founders", [1, 2, 3], []],
  ["is empty, if the log adds the founders", [], [1, 2, 3]],
])("a node joins if it %s", (_, voters, logged) => {
  const { start, change } = groupOf([1, 2, 3]);
  for (const id of logged) change("ConfChangeAddNode", id);
  const joiner = start(4, voters);
  change("ConfChangeAddNode", 4);
  expect(joiner.status().confState.voters).toEqual([1, 2, 3, 4]);
});

test("the last voter still follows a leader that has removed itself", () => {
  const { start, change } = groupOf([1]);
  const heir = start(2, [1]);
  change("ConfChangeAddNode", 2);
  change("ConfChangeRemoveNode", 1);
  expect([heir.lead, heir.status().confState.voters]).toEqual([1, [2]]);
});
