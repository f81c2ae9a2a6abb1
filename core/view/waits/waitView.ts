import type { ClusterMetadata } from "../../metadata/index.ts";
import type { WaitView } from "../model/wait.ts";
import type { WorldSource } from "../source.ts";
import { groupWaits, requestWaits, transactionWaits } from "./clientWaits.ts";
import {
  canElect,
  electionWaits,
  lagWaits,
  partitionElectionWaits,
  sessionWaits,
  workingLeader,
} from "./nodeWaits.ts";
import { timekeepers } from "./timers.ts";
import type { Scene } from "./timers.ts";

/**
 * The next timer to expire among those that hold up the cluster. A timer whose expiry could change nothing, such as
 * an election timer without a majority, is not one of them.
 */
export function waitView(
  world: WorldSource,
  scene: Scene,
  metadata: ClusterMetadata,
): WaitView | null {
  if (scene.safety.violation !== null) return null;
  const leader = workingLeader(scene);
  const waits = leader === null ? electionWaits(scene, scene.raft?.followed?.group ?? 0) : [];
  // A followed group's results depend on no other timer.
  if (scene.raft?.followed === undefined) {
    waits.push(...requestWaits(world, scene, leader === null && !canElect(scene)));
    const elections = partitionElectionWaits(world, scene, metadata);
    waits.push(...elections);
    // Without a controller, neither a partition nor a coordinator's log can recover.
    for (const one of leader === null ? [] : timekeepers(world, scene)) {
      // A session's expiry does nothing for a Raft partition.
      if (one.name === leader?.name && elections.length === 0)
        waits.push(...sessionWaits(scene, one));
      waits.push(...lagWaits(world, scene, one));
      waits.push(...groupWaits(world, one), ...transactionWaits(world, one));
    }
  }
  const running = waits.filter(({ timer }) => timer.expiresAtUs > world.nowUs);
  return running.sort((a, b) => a.timer.expiresAtUs - b.timer.expiresAtUs)[0] ?? null;
}
