/** The scripts of the portfolio. Each plays the part of a run that follows the setup. */
import { electionUs } from "../machines/options/runOptions.ts";
import type { SimWorld } from "./faults/simWorld.ts";
import type { Director } from "./director.ts";
import { isHeld } from "../machines/network/messageSelector.ts";

export type Strategy = (director: Director<SimWorld>) => void;

/** Long enough for the invariants about needless elections and proposals. */
export const IDLE_TIMEOUTS = 13;
/** A strategy starts nothing new after this many timestamps, because a long run is slow to shrink. */
const STRATEGY_TIMESTAMPS = 1_000;

/** Many wrong implementations break no safety invariant: they just never get anything done. */
export function withoutFaults(director: Director<SimWorld>): void {
  const { player, world, profile } = director;
  player.wait({ kind: "settled" });
  for (const [request] of [...profile.requests, ...profile.requests]) {
    request(director, director.anyLeader() ?? director.anyNode());
    director.calm("heartbeat");
  }
  if (profile.ending !== undefined) return profile.ending(director, true);
  player.wait({ kind: "settled" });
  director.sleep(IDLE_TIMEOUTS * electionUs(world.options));
}

export function rounds(director: Director<SimWorld>): void {
  repeat(director, director.chance.between(2, 4), director.profile.round);
}

export function reactions(director: Director<SimWorld>): void {
  repeat(director, director.chance.between(2, 5), react);
}

/** Continues a run that has reached a new situation. */
export function continuation(director: Director<SimWorld>): void {
  if (director.oneIn(2)) director.fault();
  repeat(director, director.chance.between(1, 2), improvise);
}

/** Ends all faults, because lost data and stuck nodes show only when the cluster tries to recover. */
export function recover(director: Director<SimWorld>): void {
  const { world, player } = director;
  if (director.oneIn(4)) director.act({ kind: "powerCut" });
  endAllFaults(director);
  if (director.oneIn(2)) {
    if (director.anyLeader() === undefined) {
      director.act({ kind: "timeOut", node: director.anyNode().node });
    }
    director.calm("heartbeat");
    return;
  }
  player.wait({ kind: "settled" });
  if (director.oneIn(2)) return;
  director.request(director.anyLeader());
  player.wait({ kind: "settled" });
  if (director.oneIn(16)) director.sleep(IDLE_TIMEOUTS * electionUs(world.options));
}

/** Ends all faults, and waits until the cluster has made up for its lost messages. */
export function retry(director: Director<SimWorld>): void {
  endAllFaults(director);
  director.calm("heartbeat");
  director.player.wait({ kind: "settled" });
}

/** Leaves one node down or cut off, because the others must make progress without it. */
export function endure(director: Director<SimWorld>): void {
  const { player } = director;
  const { node } = director.anyNode();
  for (const { action } of director.remedies()) director.act(action);
  director.calm();
  director.act(director.oneIn(2) ? { kind: "kill", node } : { kind: "cut", nodes: [node] });
  director.request(director.anyLeader());
  director.calm();
  player.wait({ kind: "settled" });
}

function endAllFaults(director: Director<SimWorld>): void {
  for (const { action } of director.remedies()) director.act(action);
  for (const flight of director.world.flights().filter(isHeld)) {
    director.actOn("releaseMessage", flight);
  }
}

function repeat(director: Director<SimWorld>, count: number, part: Strategy): void {
  const { player } = director;
  const limit = player.timestamps + STRATEGY_TIMESTAMPS;
  for (let left = count; left > 0 && player.timestamps < limit; left--) part(director);
}

function improvise(director: Director<SimWorld>): void {
  if (director.oneIn(2)) director.profile.round(director);
  else react(director);
}

/** Sets something in motion, and injects a fault where one of its consequences shows. */
function react(director: Director<SimWorld>): void {
  stir(director);
  do {
    const at = director.untilAnything(director.oneIn(12) ? "election" : "roundTrip");
    if (at === null && !director.oneIn(3)) return;
    director.fault(at === null || director.oneIn(4) ? undefined : at);
  } while (director.oneIn(3));
}

/** Ends a fault, starts an election or sends a request. */
function stir(director: Director<SimWorld>): void {
  const remedies = director.remedies();
  const remedy = director.oneIn(remedies.length + 1) ? undefined : director.pick(remedies);
  if (remedy !== undefined) director.act(remedy.action);
  if (remedy !== undefined && director.oneIn(2)) return;
  if (director.anyLeader() === undefined || director.oneIn(5)) {
    director.act({ kind: "timeOut", node: director.anyNode().node });
  } else {
    director.request();
  }
}
