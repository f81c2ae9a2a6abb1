import { expect } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { nodeOfMember } from "../../broker/consensus/memberId.ts";
import { isReassigning } from "../../metadata/index.ts";
import { awaitedByMove } from "../../metadata/moveProgress.ts";
import { scriptedActions, scriptedRun } from "../../scenario/scriptedRun.ts";
import { World } from "../../world/world.ts";

const KEY = "orders-0";
export const SNAPSHOTS = "snapshotEntries=4 snapshotTrailingEntries=0 partitionFlushBytes=1";

/** Seven nodes, of which n7 is the controller. orders-0 starts on the first ones, and has three records. */
export function cluster({ replicationFactor = 3, options = "" } = {}) {
  const world = new World(
    scriptedRun(`cluster seed=3 nodeCount=7 checkProgress=true ${options}`).run,
  );
  const broker = (node: number) => world.processes[node - 1]!.broker;
  const group = (node: number) => broker(node)?.raftPartitions?.groups.get(KEY);
  const partition = () => broker(7)!.metadata.partitions.get(KEY)!;
  const play = (...lines: string[]) => {
    const { actions, endsAtUs } = scriptedActions(lines.join("\n"), world.nowUs);
    for (const { atUs, ...action } of actions) {
      world.runUntil(atUs);
      expect(world.act(action)).toMatchObject({ ok: true });
    }
    world.runUntil(endsAtUs);
    expect(world.violation).toBeNull();
  };
  const until = (isReached: () => unknown) => {
    const endUs = world.nowUs + 30_000_000;
    while (!isReached() && world.nowUs < endUs && world.violation === null) world.stepTimestamp();
    expect(world.violation).toBeNull();
    expect(isReached()).toBeTruthy();
  };
  const config = (node: number) => {
    const { voters = [], votersOutgoing = [], learners = [] } = group(node)?.loop.confState ?? {};
    return [votersOutgoing, voters, learners]
      .map((ids) =>
        ids
          .map(nodeOfMember)
          .sort((a, b) => a - b)
          .join(""),
      )
      .join("/");
  };
  const start = (to: string) => play(`admin reassign ${KEY} ${to}`);
  const arrive = (to: string) =>
    until(() => !isReassigning(partition()) && partition().replicas.join() === to);
  const move = (to: string) => {
    start(to);
    arrive(to);
  };
  /** The log end offset on each node that has a replica. */
  const ends = () =>
    Object.fromEntries(
      world.processes.flatMap(({ node }) =>
        group(node) ? [[node, group(node)!.state.log.logEndOffset]] : [],
      ),
    );
  const awaited = () => awaitedByMove(broker(7)!.metadata, partition());
  const files = (node: number) =>
    world
      .disk(nodeId(node))
      .files.map(({ name }) => name)
      .filter((name) => /orders|g1\b/.test(name));
  /** Whether a record that is produced now is acknowledged within half a second. */
  const isWritable = () => {
    const { length } = world.history.acknowledged;
    play("produce orders 0 key=a value=probe", "run 500ms");
    return world.history.acknowledged.length > length;
  };
  play(
    "timeOut n7",
    `createTopic orders replicationFactor=${replicationFactor} minInsyncReplicas=1 replicationMode=raft`,
    "run 3s",
  );
  for (const value of [1, 2, 3]) play(`produce orders 0 key=a value=${value}`, "run 500ms");
  return {
    world,
    group,
    partition,
    play,
    until,
    config,
    start,
    arrive,
    move,
    ends,
    awaited,
    files,
    isWritable,
  };
}
