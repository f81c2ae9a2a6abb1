import type { DiskMark } from "../../../core/broker/index.ts";
import { linger } from "../../../core/explore/director.ts";
import type { Director, Profile } from "../../../core/explore/director.ts";
import { disturb, isolate, plain, reboot, rebootAll } from "../../../core/explore/faults/moves.ts";
import { endFaults, ISR, REPLICATION_OPTIONS } from "../../../core/explore/profiles/isr.ts";
import { KAFKA_CONFIGS, nodeCounts } from "../../../core/explore/profiles/options.ts";
import { produce, TOPIC } from "../../../core/explore/profiles/partitionMoves.ts";
import { electLeader } from "../../../core/explore/profiles/raft.ts";
import type { Process } from "../../../core/machines/node/process.ts";
import type { World } from "../../../core/world/world.ts";
import { notRecovered } from "./long/operator/recovery.ts";

function write(director: Director, countMax: number): void {
  for (let left = director.chance.between(1, countMax); left > 0; left--) {
    produce(-1)(director, director.anyNode());
    director.calm();
  }
}

function backUp(director: Director, at: Process): void {
  const stop = director.pick([null, null, "kill", "killProcess"] as const);
  // A running node may be in the middle of a write.
  produce(-1)(director, at);
  director.untilAnything("roundTrip");
  if (stop !== null) plain(stop)(director, at);
  director.act({ kind: "backUpDisk", node: at.node });
  if (stop !== null) director.act({ kind: "restart", node: at.node });
}

/** No roll call can expose a backup before some other node has heard of a later write. */
function hasOnlyUnheardWrites(world: World, at: Process): boolean {
  const sequenceIn = (marks: readonly DiskMark[] = []): number =>
    marks.find(({ node }) => node === at.node)?.sequence ?? 0;
  const backedUp = sequenceIn(world.disk(at.node).backup?.label.marks);
  const knowsMore = ({ broker }: Process): boolean => sequenceIn(broker?.diskMarks) > backedUp;
  return knowsMore(at) && !world.processes.some((other) => other !== at && knowsMore(other));
}

/**
 * Restores one node's backup. The nodes that were down since before the backup know of no later write, and form a
 * majority with it while the others are away.
 */
function round(director: Director): void {
  const { world } = director;
  endFaults(director, 1);
  director.player.wait({ kind: "settled" });
  // Raft survives the loss of only one disk at a time.
  if (notRecovered(director) !== null || world.majority.length < world.processes.length) return;
  const [restored, ...others] = director.someNodes(Infinity).map((id) => world.processes[id - 1]!);
  if (restored === undefined) return;
  const lagging = others.splice(0, director.oneIn(4) ? 0 : others.length / 2);
  for (const one of lagging) plain("kill")(director, one);
  director.player.wait({ kind: "settled" });
  backUp(director, restored);
  if (!director.oneIn(4)) {
    director.player.wait({ kind: "settled" });
    write(director, director.pick([1, 12]));
  }
  if (hasOnlyUnheardWrites(world, restored)) return;
  for (const one of director.oneIn(4) ? [] : others)
    director.pick([plain("kill"), isolate])(director, one);
  const method = director.pick(["copy", "overwrite"] as const);
  director.act({ kind: "restoreDisk", node: restored.node, method });
  // A message in flight would tell the others of the later writes.
  if (!director.oneIn(4)) director.calm();
  for (const { node } of [restored, ...lagging]) director.act({ kind: "restart", node });
  director.calm("election");
  if (director.oneIn(3)) reboot(director, restored);
  write(director, 2);
  director.calm("election");
}

const anyBroker =
  (test: (broker: NonNullable<Process["broker"]>) => boolean) =>
  ({ processes }: World): boolean =>
    processes.some(({ broker }) => broker !== null && test(broker));

/** Backups of running and stopped nodes, restored over their files or into empty directories. */
export const BACKUPS: Profile = {
  ...ISR,
  options: [
    nodeCounts(3, 3, 3, 5),
    ...REPLICATION_OPTIONS,
    KAFKA_CONFIGS,
    // With small files, an overwritten directory keeps some that the backup lacks.
    [{}, { segmentBytes: 1_000, snapshotEntries: 4, snapshotTrailingEntries: 0 }],
    [{}, { partitionFlushBytes: 1 }],
  ],
  setup(director) {
    electLeader(director);
    director.act({
      kind: "createTopic",
      topic: TOPIC,
      partitionCount: 1,
      replicationFactor: director.world.options.nodeCount,
      replicationMode: director.pick(["isr", "raft"]),
      ...(director.oneIn(2) && { configs: "segment.bytes=200" }),
    });
    director.calm("heartbeat");
  },
  round,
  faults: [
    [round, 4],
    [reboot, 2],
    [rebootAll, 1],
    [plain("snapshot"), 1],
    [disturb("dropMessage"), 2],
    [linger, 2],
  ],
  milestones: {
    "a copy that waits for a voter": anyBroker(
      ({ diskProblem, outOfService }) => diskProblem !== null && outOfService === null,
    ),
    "a confirmed copy": anyBroker(
      ({ config, isInService }) => config.isDiskCopy === true && isInService,
    ),
    "a replaced copy": anyBroker(({ generation }) => generation > 0),
    "a backup that has mixed with later files": anyBroker(({ damage }) => damage !== null),
  },
};
