/** Compares the prediction of what a failure stops with what clients experience in the simulator. */
import { expect, test } from "vitest";
import { pick, splitChance } from "../base/chance.ts";
import type { Chance } from "../base/chance.ts";
import { scaled } from "../base/testScale.contract.ts";
import type { Broker } from "../broker/index.ts";
import { failureImpacts } from "../metadata/failures/failureImpacts.ts";
import { partitionKey } from "../metadata/index.ts";
import { placedCluster } from "../metadata/failures/placedCluster.ts";
import type { PlacedPartition } from "../metadata/failures/placedCluster.ts";
import { scriptedActions, scriptedRun } from "../scenario/scriptedRun.ts";
import { World } from "./world.ts";

const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from + 1 }, (_, at) => from + at);

function sample(chance: Chance, nodes: readonly number[], count: number): number[] {
  const left = [...nodes];
  return range(1, count).flatMap(() => left.splice(chance.below(left.length), 1));
}

class Trial {
  readonly world: World;
  /** Everything that was done, for the message of a failed test. */
  readonly script: string[];
  #probeCount = 0;

  constructor(cluster: string) {
    this.world = new World(scriptedRun(cluster).run);
    this.script = [cluster];
  }

  play(...lines: string[]): void {
    this.script.push(...lines);
    const { actions, endsAtUs } = scriptedActions(lines.join("\n"), this.world.nowUs);
    for (const { atUs, ...action } of actions) {
      this.world.runUntil(atUs);
      expect(this.world.act(action), this.script.join("\n")).toMatchObject({ ok: true });
    }
    this.world.runUntil(endsAtUs);
    expect(this.world.violation, this.script.join("\n")).toBeNull();
  }

  get brokers(): Broker[] {
    return this.world.processes.flatMap(({ broker }) => broker ?? []);
  }

  get controller(): Broker | undefined {
    return this.brokers.find(({ id, raft }) => raft?.status().lead === id);
  }

  /** The partitions that acknowledge a record. Each one that a running broker names as its leader gets it. */
  acknowledging(acks: "1" | "all"): string[] {
    const value = `probe${this.#probeCount++}`;
    const requests = this.brokers.flatMap(({ id, metadata }) =>
      [...metadata.partitions.values()]
        .filter(({ leader }) => leader === id)
        .map(
          (partition) =>
            `produce ${partition.topic} ${partition.partition} key=k value=${value} acks=${acks} node=n${id}`,
        ),
    );
    // A request that waits for its timeout would hold up the next one on its connection.
    for (const request of requests) {
      this.play(request);
      const { operations } = this.world.history;
      while (operations.at(-1)?.state === "running") this.world.stepTimestamp();
    }
    return this.world.history.acknowledged
      .filter((record) => record.value === value)
      .map(({ topic, partition }) => partitionKey(topic, partition));
  }
}

/**
 * A settled cluster with a controller. It may have badly placed partitions, fenced brokers, moves that wait for
 * those, and a live broker that is out of sync.
 */
function randomCluster(seed: number, chance: Chance): Trial {
  const hasStraggler = chance.below(4) === 0;
  const nodeCount = chance.between(hasStraggler ? 4 : 1, 9);
  const voterCount = chance.between(1, hasStraggler ? nodeCount - 3 : nodeCount);
  const rackCount = chance.between(0, Math.min(4, nodeCount));
  const trial = new Trial(
    `cluster seed=${seed} nodeCount=${nodeCount} controllerCount=${voterCount} rackCount=${rackCount} produceTimeoutMs=600`,
  );
  // The straggler is cut off from the other observers, so only they may have replicas.
  const hosts = range(hasStraggler ? voterCount + 1 : 1, nodeCount);
  const someHosts = (): number[] =>
    sample(chance, hosts, chance.between(1, Math.min(5, hosts.length)));
  const keys = ["a-0", "a-1", "b-0", "b-1", "c-0", "c-1"];
  trial.play("run 3s");
  for (const topic of ["a", "b", "c"]) {
    const { length } = someHosts();
    const config = pick(chance, [
      "",
      `minInsyncReplicas=${chance.between(1, length)}`,
      `minInsyncReplicas=${chance.between(1, length)} uncleanLeaderElection=true`,
      hasStraggler ? "uncleanLeaderElection=true" : "replicationMode=raft",
    ]);
    trial.play(`createTopic ${topic} partitionCount=2 replicationFactor=${length} ${config}`);
  }
  trial.play("run 3s");
  const reassign = (key: string): void =>
    trial.play(`admin reassign ${key} ${someHosts().join()}`, "run 500ms");
  keys.filter(() => hasStraggler || chance.below(3) === 0).forEach(reassign);
  trial.play("run 4s");
  if (hasStraggler) {
    const straggler = pick(chance, hosts);
    for (const node of hosts.filter((other) => other !== straggler))
      trial.play(`setLink n${straggler} n${node} bothWays=true isCut=true`);
    trial.play("run 5s");
    return trial;
  }
  const down = sample(chance, hosts, chance.below(Math.min(3, nodeCount)));
  if (down.length === 0 || 2 * down.filter((node) => node <= voterCount).length >= voterCount)
    return trial;
  trial.play(...down.map((node) => `kill n${node}`), "run 7s");
  keys.filter(() => chance.below(3) === 0).forEach(reassign);
  trial.play("run 4s");
  return trial;
}

const keysOf = (partitions: readonly PlacedPartition[]): string[] =>
  partitions.map(({ topic, partition }) => partitionKey(topic, partition)).sort();

test.each(range(1, scaled(200)))("cluster %i loses what was predicted", (seed) => {
  const chance = splitChance(seed, "failureImpacts", 0, 0);
  const trial = randomCluster(seed, chance);
  const [led, writable] = [trial.acknowledging("1"), trial.acknowledging("all")];
  const { metadata, raft } = trial.controller!;
  const voters = [raft!.status().confState.voters];
  const impacts = failureImpacts(placedCluster(metadata, metadata.partitions.values(), voters));
  const racks = impacts.filter(({ rack }) => rack !== null);
  // Few failures lead to an unclean election, so each chance of one is taken.
  const impact =
    impacts.find(({ unclean }) => unclean.length > 0) ??
    pick(chance, racks.length > 0 && chance.below(2) === 0 ? racks : impacts);

  trial.play(...impact.nodes.map((node) => `kill n${node}`), "run 9s");
  const [stillLed, stillWritable] = [trial.acknowledging("1"), trial.acknowledging("all")];
  const after = [...(trial.controller?.metadata.partitions ?? [])];
  expect(
    {
      losesQuorum: trial.controller === undefined,
      offline: led.filter((key) => !stillLed.includes(key)).sort(),
      unwritable: writable
        .filter((key) => stillLed.includes(key) && !stillWritable.includes(key))
        .sort(),
      unclean: after
        .filter(([key, of]) => of.uncleanEpoch !== metadata.partitions.get(key)?.uncleanEpoch)
        .map(([key]) => key)
        .sort(),
    },
    trial.script.filter((line) => !line.startsWith("produce")).join("\n"),
  ).toEqual({
    losesQuorum: impact.losesQuorum,
    offline: keysOf(impact.offline),
    unwritable: keysOf(impact.unwritable),
    unclean: keysOf(impact.unclean),
  });
});
