import { flightLabel } from "../narration/flightLabel.ts";
import { plainText } from "../narration/richText.ts";
import type { LinkView } from "../model/network.ts";
import type { NodeView } from "../model/node.ts";
import type { ReplicaLogView } from "../model/partition.ts";
import type { WorldView } from "../model/world.ts";

/** Checks one statement in the status sentence against the rest of the view. */
type Check = (view: WorldView, ...words: string[]) => boolean;

const NAMES = "(?:n\\d+(?:, | and )?)+";

/** Statements that are checked in both event and state sentences. */
const ALWAYS: readonly (readonly [RegExp, Check])[] = [
  [
    /\b(n\d+) is the Raft leader in term (\d+)/g,
    (view, name, term) =>
      nodeOf(view, name).role === "leader" && nodeOf(view, name).term === Number(term),
  ],
  [/^(n\d+) started a pre-vote/g, (view, name) => nodeOf(view, name).role === "preCandidate"],
  [
    /^(n\d+) is a candidate in term (\d+)/g,
    (view, name, term) =>
      nodeOf(view, name).role === "candidate" && nodeOf(view, name).term === Number(term),
  ],
  [
    /^(n\d+)'s clock runs at (\d+)%/g,
    (view, name, percent) => nodeOf(view, name).clockPercent === Number(percent),
  ],
  [
    /^The link from (n\d+) to (n\d+) drops (\d+)%/g,
    (view, from, to, percent) => linkOf(view, from, to)?.lossPercent === Number(percent),
  ],
  [
    /^The link (?:from|between) (n\d+) (?:to|and) (n\d+) is down/g,
    (view, from, to) => linkOf(view, from, to)?.isCut === true,
  ],
  [
    /^Every link between brokers drops (\d+)%/g,
    (view, percent) => view.network.lossPercent === Number(percent),
  ],
];

/** Statements that are checked only in state sentences. */
const STATE_ONLY: readonly (readonly [RegExp, Check])[] = [
  [
    /\b(n\d+) is the Raft leader in term (\d+)/g,
    (view, name, term) =>
      view.summary.leader === name || nodeOf(view, name).term < view.summary.term || term === "",
  ],
  [/^There is no Raft leader/g, (view) => view.summary.leader === null],
  [
    /^There is no Raft leader in term (\d+)/g,
    ({ summary }, term) => summary.leader === null && summary.term === Number(term),
  ],
  [
    /(n\d+) still acts as leader in term (\d+)/g,
    (view, name, term) => {
      const node = nodeOf(view, name);
      return node.role === "leader" && node.term === Number(term) && view.summary.leader !== name;
    },
  ],
  [
    /(n\d+)'s election timer expires next, at ([\d.]+) s/g,
    (view, name, seconds) =>
      (nodeOf(view, name).timer!.expiresAtUs / 1_000_000).toFixed(3) === seconds,
  ],
  [
    /(n\d+) has (\d+) of (\d+) (?:pre-)?votes and needs (\d+)/g,
    (view, name, votes, all, needed) => {
      const node = nodeOf(view, name);
      const voters = nodes(view).filter(({ membership }) => membership === "voter");
      if (voters.length !== Number(all)) return false;
      const granted = Object.values(node.votes).filter((vote) => vote === "granted").length;
      return granted === Number(votes) && node.votesNeeded === Number(needed);
    },
  ],
  [
    new RegExp(
      `(?<!link from n\\d+ to )\\b(${NAMES}) (?:is|are) (down|unreachable|partly reachable|paused)\\b`,
      "g",
    ),
    areInState,
  ],
  [new RegExp(`(${NAMES}) (down|unreachable|partly reachable|paused)\\b`, "g"), areInState],
  [
    new RegExp(`^Only (${NAMES}) (?:is|are) (running|active)`, "g"),
    (view, list) => {
      const active = namesIn(list).every((name) => isActive(nodeOf(view, name)));
      return active && view.summary.commit <= view.summary.lastIndex;
    },
  ],
  [/^No node is running/g, (view) => nodes(view).every(({ process }) => process !== "running")],
  [
    /the cluster is idle/g,
    (view) => view.quorum === null && view.cuts.length === 0 && nodes(view).every(isActive),
  ],
  [
    new RegExp(`election timers on (${NAMES})`, "g"),
    (view, list) => namesIn(list).every((name) => nodeOf(view, name).timer !== null),
  ],
  [
    /^Entry (\d+) (?:is|must)/g,
    ({ quorum, summary }, index) =>
      quorum?.index === Number(index) && summary.commit < Number(index),
  ],
  [
    /^Entry (\d+) is one fsync away/g,
    ({ quorum, readies }, index) =>
      quorum!.holders.filter(({ state }) => state === "disk").length === quorum!.needed - 1 &&
      quorum!.holders.some(({ node }) => {
        const { gate, stages } = readies[node]!;
        return (
          gate?.state === "writing" && stages[1]!.items.some((item) => item.index === Number(index))
        );
      }),
  ],
  [
    /^Entry (\d+) is on enough disks/g,
    ({ quorum }) =>
      quorum!.holders.filter(({ state }) => state === "disk").length >= quorum!.needed,
  ],
  [
    new RegExp(`(${NAMES}) (?:has|have) it on disk`, "g"),
    (view, list) => namesIn(list).every((name) => hasOnDisk(view, name, view.quorum!.index)),
  ],
  [
    new RegExp(`It is on disk on (${NAMES})`, "g"),
    (view, list) => namesIn(list).every((name) => hasOnDisk(view, name, view.quorum!.index)),
  ],
  [
    new RegExp(`(${NAMES})(?:'s disk)? lied`, "g"),
    (view, list) => namesIn(list).every((name) => nodeOf(view, name).hasDiskLied),
  ],
  [
    /(n\d+)'s ack is on its way/g,
    ({ flights, quorum }, name) =>
      flights.some(
        ({ from, caption, heldAtUs, lostAtUs }) =>
          from === name &&
          caption === `ack ${quorum!.index}` &&
          heldAtUs === null &&
          lostAtUs === null,
      ),
  ],
  [
    new RegExp(`^(n\\d+) waits for (${NAMES}) before responding`, "g"),
    (view, name, list) => {
      const asked = view.requests.findLast(
        ({ state, kind }) => state === "waiting" && kind === "produce",
      );
      const logs = view.partitions[asked!.target]!.replicaLogs;
      const end = logOf(logs, name).logEndOffset;
      return (
        asked!.to === name && namesIn(list).every((one) => logOf(logs, one).durableOffset < end)
      );
    },
  ],
  [
    /is proposed in entry (\d+)/g,
    (view, index) =>
      Object.values(view.partitions).some(
        ({ proposedInEntry }) => proposedInEntry === Number(index),
      ),
  ],
  [
    /^Ready (\d+) on (n\d+) is stopped before/g,
    ({ readies }, number, name) => {
      const ready = readies[name]!;
      return (
        ready.number === Number(number) &&
        ready.stages.some(({ isHeld, state }) => isHeld && state === "here")
      );
    },
  ],
  [
    /^You are holding the (.+)\.$/g,
    ({ flights }, label) =>
      flights.some((flight) => flightLabel(flight) === label && flight.heldAtUs !== null),
  ],
  [
    /^(\d+) messages are held/g,
    ({ flights }, number) =>
      flights.filter(({ heldAtUs, lostAtUs }) => heldAtUs !== null && lostAtUs === null).length ===
      Number(number),
  ],
  [
    /^(?:Entry|Entries) ([\d, and]+) on (n\d+) (?:is|are) stranded/g,
    ({ logs }, indexes, name) => logs[name]!.stranded.join() === indexes.split(/, | and /).join(),
  ],
  [
    /(\d+) partitions? (?:is|are) under-replicated/g,
    (view, number) => shortOf(view).length === Number(number),
  ],
  [
    /All replicas of (\d+) partitions? are in sync/g,
    (view, number) => shortOf(view).length === 0 && view.partitionNames.length === Number(number),
  ],
];

/** Returns every statement in the status sentence that the rest of the view contradicts. */
export function contradictions(view: WorldView): string[] {
  const { what, why, eventId } = view.sentence;
  const checks = eventId === 0 ? [...ALWAYS, ...STATE_ONLY] : ALWAYS;
  // An event's explanation refers to the time of the event, so it may no longer be true.
  const texts = eventId === 0 ? [plainText(what), plainText(why)] : [plainText(what)];
  return texts.flatMap((text) =>
    checks.flatMap(([pattern, check]) =>
      [...text.matchAll(pattern)]
        .filter(([, ...words]) => !check(view, ...words))
        .map(([claim]) => `"${claim}" of "${text}" at ${view.nowUs}`),
    ),
  );
}

function areInState(view: WorldView, list?: string, state?: string): boolean {
  return namesIn(list).every((name) => {
    const node = nodeOf(view, name);
    if (state === "down") return node.process !== "running";
    if (state === "paused") return node.isPaused;
    return nodes(view).some((other) => other !== node && isApart(view, name, other.name));
  });
}

/** Whether at least one direction between the two nodes is disconnected. */
const isApart = ({ cuts, links }: WorldView, a: string, b: string): boolean =>
  cuts.some(({ nodes: group }) => group.includes(a) !== group.includes(b)) ||
  links.some(({ isCut, from, to }) => isCut && [from, to].includes(a) && [from, to].includes(b));

const namesIn = (list = ""): string[] => list.match(/n\d+/g) ?? [];
const nodes = (view: WorldView): NodeView[] => view.nodeNames.map((name) => nodeOf(view, name));
const nodeOf = (view: WorldView, name = ""): NodeView => view.nodes[name]!;
const isActive = ({ process, isPaused }: NodeView): boolean => process === "running" && !isPaused;
const linkOf = (view: WorldView, from?: string, to?: string): LinkView | undefined =>
  view.links.find((link) => link.from === from && link.to === to);
const logOf = (logs: readonly ReplicaLogView[], name?: string): ReplicaLogView =>
  logs.find(({ node }) => node === name)!;
const hasOnDisk = ({ logs, nodes: all }: WorldView, name: string, index: number): boolean =>
  !all[name]!.hasDiskLied &&
  logs[name]!.cells.some((cell) => cell.index === index && cell.state !== "memory");
const shortOf = ({ partitions }: WorldView) =>
  Object.values(partitions).filter(({ underReplicated }) => underReplicated);
