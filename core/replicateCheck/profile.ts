import { linger } from "../explore/director.ts";
import type { Director, Move, Profile } from "../explore/director.ts";
import {
  cutLink,
  disturb,
  isolate,
  lossyLink,
  plain,
  reboot,
  rebootAll,
  slowLink,
} from "../explore/faults/moves.ts";
import type { SimRun } from "../explore/faults/simWorld.ts";
import { nodeCounts, TIMING } from "../explore/profiles/options.ts";
import type { Trigger } from "../explore/step.ts";
import type { Life, MemberNode } from "./memberNode.ts";
import { MemberWorld } from "./memberWorld.ts";
import type { Workload } from "./workload.ts";

type Host = Director<MemberWorld>;
type NodeMove = Move<MemberWorld>;

const isLeader = ({ life }: MemberNode): boolean => life?.member.node.role === "leader";

const anyRunning = (host: Host): MemberNode =>
  host.pick(host.world.processes.filter(({ isRunning }) => isRunning)) ?? host.anyNode();

/** A call works on any member, so half of the calls go to a random one instead of the leader. */
const somewhere = (host: Host, at: MemberNode): number =>
  (at.isRunning && host.oneIn(2) ? at : anyRunning(host)).node;

const send = (host: Host, node: number): boolean =>
  host.act({
    kind: "call",
    method: "request",
    node,
    draw: host.world.replicas.workload.draw(host.chance),
  });

const request: NodeMove = (host, at) => send(host, somewhere(host, at));

const burst: NodeMove = (host, at) => {
  const node = somewhere(host, at);
  for (let left = host.chance.between(2, host.world.replicas.workload.burstMax); left > 0; left--) {
    send(host, node);
    if (host.oneIn(2)) host.sleep(host.chance.between(1, host.world.options.latencyMaxUs));
  }
};

/** The node misses so much that it may need a snapshot, which replaces a state that it has used. */
const fallBehind: NodeMove = (host, at) => {
  const other = host.otherThan(at);
  isolate(host, other);
  burst(host, at);
  host.calm("heartbeat");
  host.act({ kind: "heal" });
  host.calm("heartbeat");
};

const change =
  (method: "join" | "remove" | "transfer"): NodeMove =>
  (host, at) => {
    const fitting = host.world.processes.filter(({ id }) => (id === null) === (method === "join"));
    const peer = host.pick(fitting)?.node;
    if (peer !== undefined) host.act({ kind: "call", method, node: somewhere(host, at), peer });
  };

const abort: NodeMove = (host) => {
  const waiting = host.pick([...host.world.clients.open.values()]);
  if (waiting === undefined) return;
  host.act({ kind: "call", method: "abort", node: waiting.node.node, isOldest: host.oneIn(2) });
};

function elect(host: Host, { node }: MemberNode): void {
  host.act({ kind: "timeOut", node });
  host.calm(host.anyLeader() === undefined && host.oneIn(2) ? "election" : "roundTrip");
}

/** Requests and faults in quick succession, and then often the end of the term. */
function round(host: Host): void {
  if (host.anyLeader() === undefined) elect(host, anyRunning(host));
  for (let left = host.chance.between(2, 6); left > 0; left--) {
    const remedy = host.oneIn(3) ? host.pick(host.remedies()) : undefined;
    if (remedy !== undefined) host.act(remedy.action);
    host.request();
    if (host.oneIn(2)) host.calm(host.oneIn(2) ? "heartbeat" : "roundTrip");
    else host.fault(host.untilAnything() ?? anyRunning(host));
  }
  const leader = host.anyLeader();
  if (leader === undefined || host.oneIn(2)) return;
  host.pick([isolate, plain("pause"), reboot])(host, leader);
  host.until(["elected"], "election");
}

function ending(host: Host): void {
  host.act({ kind: "call", method: "finish", node: 0 });
  host.calm("heartbeat");
  host.player.wait({ kind: "settled" });
}

const ofLife =
  (read: (life: Life) => number): Trigger<MemberWorld> =>
  ({ life }) =>
    life === null ? 0 : read(life);

function fingerprint({ processes, clients }: MemberWorld): number {
  let hash = clients.open.size;
  for (const { life } of processes) {
    const { term = 0, lead = 0, lastIndex = 0, applied = 0 } = life?.member.node ?? {};
    hash = (Math.imul(hash, 1_000_003) + 7 * term + 131 * lastIndex + 8_191 * lead + applied) | 0;
  }
  return hash;
}

function situation({ processes, clients, roster }: MemberWorld): string {
  const waiting = new Set([...clients.open.values()].map(({ node }) => node));
  const patterns = processes.map((process) => {
    const node = process.life?.member.node;
    if (node === undefined) return "";
    const isBehind = processes.some(
      ({ life }) => (life?.member.node.firstIndex ?? 0) > node.commit,
    );
    return [isLeader(process), waiting.has(process), isBehind, node.commit < node.lastIndex].join();
  });
  const seats = roster?.seats.map(({ role, isLeaving }) => `${role} ${isLeaving}`) ?? [];
  return [...new Set([...patterns, ...seats])].sort().join(" ");
}

/** The logic of `replicate()`: retries, reads, snapshots and membership, around each run's workload. See `WorldKind.rethrows`. */
export function memberProfile(
  workloadOf: (world: MemberWorld) => Workload,
  rethrows: boolean = false,
): Profile<MemberWorld> {
  const create = (run: SimRun): MemberWorld => new MemberWorld(run, workloadOf);
  return {
    ...MOVES,
    kind: { rethrows, create, fingerprint, isLeader, remedies: (world) => world.remedies() },
  };
}

const MOVES: Profile<MemberWorld> = {
  options: [
    nodeCounts(3, 3, 3, 3, 1, 2, 4),
    TIMING,
    [2, 2, 5, 1_000].map((snapshotEntries) => ({ snapshotEntries })),
  ],
  setup: (host) => elect(host, anyRunning(host)),
  round,
  ending,
  requests: [
    [request, 10],
    [burst, 8],
    [change("join"), 2],
    [change("remove"), 2],
    [change("transfer"), 1],
  ],
  faults: [
    [isolate, 6],
    [fallBehind, 4],
    [plain("kill"), 2],
    [reboot, 5],
    [rebootAll, 1],
    [plain("pause"), 2],
    [plain("timeOut"), 2],
    [abort, 3],
    [cutLink, 2],
    [lossyLink, 1],
    [slowLink, 1],
    [disturb("dropMessage"), 3],
    [disturb("holdMessage"), 3],
    [disturb("duplicateMessage"), 2],
    [linger, 1],
  ],
  triggers: {
    elected: ofLife(({ member: { node } }) => (node.role === "leader" ? node.term : 0)),
    appended: ofLife(({ member }) => member.node.lastIndex),
    committed: ofLife(({ member }) => member.node.commit),
    applied: ofLife(({ member }) => member.state.applied),
    compacted: ofLife(({ member }) => member.node.firstIndex),
  },
  situation,
  milestones: {
    "a new member that votes": ({ roster, founders }) =>
      roster?.seats.some(({ id, role }) => id > founders.length && role === "voter") === true,
    "a removed member that has stopped": ({ processes }) =>
      processes.some(({ isRetired }) => isRetired),
    "a command that waits while its member needs a snapshot": ({ processes }) =>
      processes.some(
        ({ life }) =>
          life !== null &&
          life.member.proposals.sizeBytes > 0 &&
          life.member.state.applied < life.member.node.firstIndex - 1,
      ),
  },
};
