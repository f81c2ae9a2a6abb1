import { formatList } from "../base/format.ts";
import type { Report, Rule } from "../invariants/checker.ts";
import { ENTRIES_APPLIED, LEADER_ELECTED, LOGS_BOUNDED } from "../invariants/rules.ts";
import { electionUs } from "../machines/options/runOptions.ts";
import type { Clients } from "./clients.ts";
import { snapshotIndex } from "./nodeState.ts";
import type { NodeHost, ProgramNode } from "./programNode.ts";
import { type NodeState, RUN_STEPS_MAX } from "./protocol.ts";
import type { Check } from "./stateChecks.ts";

/** In election timeouts. */
const DEADLINE = 30;
const WARM_UP = 5;
const IDLE = 10;
/** Nodes that bounce messages would reach the limit of steps before a deadline, so this many per node also end it. */
const MESSAGES_MAX = 1_200;
/** A node with very short timers is watched for less time, so that waiting does not exceed the limit of steps. */
const WAITING_STEPS_MAX = 0.75 * RUN_STEPS_MAX;
/** The number of times that the last write is repeated for a new leader. */
const REWRITES_MAX = 10;
/** A node with slow heartbeats may need a round trip to find each entry, one to send it, and one for the client's retries. */
const TRIPS_PER_ENTRY = 3;
/** A log may hold this many times `snapshot_entries` applied entries. */
const SNAPSHOT_SLACK = 4;

export const REQUESTS_SERVED: Rule = {
  name: "Requests get a result",
  meaning: "A majority of nodes that can reach each other serves reads and writes.",
  isLiveness: true,
};
export const LEADER_STAYS: Rule = {
  name: "The leader is stable",
  meaning: "Without a fault, no node starts a new term.",
  isLiveness: true,
};

export const PROGRESS_CHECKS: readonly Check[] = [
  { rule: LEADER_ELECTED, stage: "election", fields: ["role", "term"] },
  { rule: LEADER_STAYS, stage: "election", fields: ["term"] },
  { rule: REQUESTS_SERVED, stage: "replication", fields: [] },
  { rule: ENTRIES_APPLIED, stage: "replication", fields: ["applied"] },
  { rule: LOGS_BOUNDED, stage: "snapshots", fields: ["applied", "snapshot_index"] },
];

interface ProgressHost extends NodeHost {
  readonly report: Report;
  readonly clients: Clients;
  readonly messages: readonly unknown[];
  readonly tape: readonly unknown[];
}

/** Yields to wait for the next event. */
export type Script = Generator<void, void>;

/** The last phase of a run, in which these nodes are up and connected, and owe progress. */
export function* checkProgress(
  world: ProgressHost,
  nodes: readonly ProgramNode[],
  staysIdle: boolean,
): Script {
  const { stage, snapshotEntries } = world.options;
  const { clients, messages } = world;
  const all = <Field extends keyof NodeState>(field: Field): NodeState[Field][] =>
    nodes.map(({ state }) => state[field]);
  const agreeOn = (field: keyof NodeState): boolean =>
    all(field).includes(undefined) || new Set(all(field)).size === 1;
  const leaders = (): ProgramNode[] => nodes.filter(({ state }) => state.role === "leader");
  const isSpent = (): boolean => world.tape.length > WAITING_STEPS_MAX;
  const describe = (fact: (state: NodeState) => string): string =>
    formatList(nodes.map(({ name, state }) => `${name} ${fact(state)}`));

  function* wait(timeouts: number, isOver: () => boolean): Script {
    let isDue = false;
    world.startTimer(timeouts * electionUs(world.options), () => (isDue = true));
    const hasEnded = (): boolean => isDue || isOver();
    while (!hasEnded()) yield;
  }

  function* expect(rule: Rule, isMet: () => boolean, shortfall: () => string): Script {
    const { nowUs: startUs } = world;
    const limit = messages.length + MESSAGES_MAX * nodes.length;
    const trips = world.isUpgrading ? 0 : TRIPS_PER_ENTRY * clients.history.operations.length;
    // Each round trip has two messages, and as many again may be lost.
    const enough = messages.length + 4 * trips * nodes.length;
    yield* wait(DEADLINE, () => isMet() || messages.length > limit);
    const hasHadTime = (): boolean =>
      isMet() || isSpent() || messages.length >= Math.min(enough, limit);
    if (!hasHadTime()) yield* wait(trips, hasHadTime);
    if (isMet()) return;
    const seconds = `${Math.round((world.nowUs - startUs) / 100_000) / 10} s`;
    const storm = messages.length > limit ? ` and ${MESSAGES_MAX * nodes.length} messages` : "";
    const text = `After ${seconds}${storm} without a new fault, ${shortfall()}.`;
    world.report(rule, text, { nodes: nodes.map(({ node }) => node) });
    yield;
  }

  const expectLeader = (): Script =>
    expect(
      LEADER_ELECTED,
      () => all("role").includes(undefined) || (agreeOn("term") && leaders().length === 1),
      () =>
        nodes.every(({ timers }) => timers.size === 0) && leaders().length === 0
          ? "there is no leader, and no node has a timer. Set one when a node starts, and start an election when it expires"
          : describe(({ role, term }) => `is a ${role} in term ${term ?? "unknown"}`),
    );

  function* expectResult(type: "read" | "write", key: string): Script {
    const names = nodes.map(({ name }) => name);
    const { name } = leaders()[0] ?? { name: clients.presumedLeader };
    const node = names.find((each) => each === name) ?? names[0]!;
    const task = clients.start({ type, key, node, nodes: names, insists: true })!;
    yield* expect(
      REQUESTS_SERVED,
      () => task.isDone,
      () => `a ${type} of ${key} has no result, although the client has kept trying`,
    );
  }

  /** A new leader may not commit an entry of an earlier term until it gets a request, so the client writes again. */
  function* expectApplied(): Script {
    const lastTerm = (): number => Math.max(...all("term").map((term) => term ?? 0));
    for (let left = world.isUpgrading ? 0 : REWRITES_MAX; ; left--) {
      const term = leaders()[0]?.state.term ?? lastTerm();
      yield* expectResult("write", "x");
      yield* expect(
        ENTRIES_APPLIED,
        () => agreeOn("applied") || (left > 0 && lastTerm() > term),
        () => describe(({ applied }) => `has applied up to index ${applied}`),
      );
      if (agreeOn("applied")) return;
    }
  }

  // A node that has just restarted reports its state only after any save.
  yield* wait(1, () => !nodes.some(({ isSaving, state }) => isSaving && state.role === undefined));
  yield* expectLeader();
  if (stage !== "election") {
    const keys = new Set(["x", ...clients.history.operations.map(({ request }) => request.key)]);
    for (const key of keys) yield* expectResult("read", key);
    yield* expectApplied();
  }
  const kept = (state: NodeState): number => (state.applied ?? 0) - snapshotIndex(state);
  const isLong = ({ state }: ProgramNode): boolean =>
    stage === "snapshots" &&
    ("snapshot_index" in state || "log" in state) &&
    kept(state) > SNAPSHOT_SLACK * snapshotEntries;
  // A node may compact its log in the background.
  if (nodes.some(isLong)) yield* wait(1, () => !nodes.some(isLong));
  const uncompacted = nodes.find(isLong);
  if (uncompacted !== undefined) {
    const { node, name, state } = uncompacted;
    const text = `${name} has applied ${kept(state)} entries since its snapshot, but snapshot_entries is ${snapshotEntries}.`;
    return world.report(LOGS_BOUNDED, text, { nodes: [node] });
  }
  if (!staysIdle) return;

  yield* wait(WARM_UP, isSpent);
  // Several split votes in a row are rare, but not a mistake.
  if (!isSpent() && (leaders().length !== 1 || !agreeOn("term"))) {
    yield* expectLeader();
    yield* wait(WARM_UP, isSpent);
  }
  const terms = all("term");
  const restless = (): ProgramNode | undefined =>
    nodes.find(({ state }, at) => state.term !== (terms[at] ?? state.term));
  yield* wait(IDLE, () => isSpent() || restless() !== undefined);
  const found = restless();
  if (found === undefined) return;
  const { name, node, state } = found;
  const text = `${name} moved to term ${state.term}, although the cluster was idle and had no new fault.`;
  world.report(LEADER_STAYS, text, { nodes: [node], term: state.term });
}
