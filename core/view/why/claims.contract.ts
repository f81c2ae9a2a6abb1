import { formatSeconds } from "../../base/format.ts";
import type { World, WorldEvent } from "../../sim/index.ts";

/** The state at the time of a question, and the raw events of the group up to then. */
export interface Evidence {
  readonly world: World;
  readonly events: readonly WorldEvent[];
}

type Check = (evidence: Evidence, ...words: string[]) => boolean;

const NODES = String.raw`(n\d(?:(?:, | and )n\d)*)`;
const SLOTS = {
  N: String.raw`(n\d)`,
  L: NODES,
  D: String.raw`(\d+)`,
  T: String.raw`(\d+\.\d+\ss)`,
};
const nodesIn = (list: string): number[] => list.match(/\d/g)!.map(Number);
const idOf = (name: string): number => Number(name[1]);
const raftOf = ({ world }: Evidence, name: string) => world.processes[idOf(name) - 1]?.broker?.raft;

/** The events on these nodes that have these fields and, if it is given, this time. */
function find(
  { events }: Evidence,
  nodes: string,
  fields: Record<string, unknown>,
  time?: string,
): WorldEvent[] {
  return events.filter(
    ({ node, atUs, event }) =>
      nodes.includes(`n${node}`) &&
      Object.entries(fields).every(
        ([name, value]) => String(Reflect.get(event, name)) === String(value),
      ) &&
      (time === undefined || formatSeconds(atUs) === time),
  );
}

const had = (
  evidence: Evidence,
  nodes: string,
  fields: Record<string, unknown>,
  time?: string,
): boolean => nodesIn(nodes).every((node) => find(evidence, `n${node}`, fields, time).length > 0);

const ANY = "n1 n2 n3 n4 n5";
const votesFor = (evidence: Evidence, name: string, term: string): number =>
  1 +
  new Set(
    find(evidence, ANY, { kind: "voteGranted", preVote: false, candidate: idOf(name), term }).map(
      ({ node }) => node,
    ),
  ).size;
const majority = ({ world }: Evidence): number => (world.options.nodeCount >> 1) + 1;
const acted =
  (kind: string): Check =>
  ({ world }, time, name) =>
    world.run.actions.some(
      (one) =>
        one.kind === kind &&
        "node" in one &&
        one.node === idOf(name) &&
        formatSeconds(one.atUs) === time,
    );
const committedTerms = ({ world }: Evidence, index: string): unknown[] =>
  world.processes.flatMap(({ broker }) =>
    broker?.raft && broker.raft.commit >= Number(index)
      ? broker.raft.termAt(Number(index) as never)
      : [],
  );

/** Statements that answers make. <N> is a node, <L> a list of nodes, <D> a number and <T> the time of a step. */
export const CLAIMS: Readonly<Record<string, Check>> = {
  "Why is <N> the Raft leader": (e, n) => raftOf(e, n)?.role === "leader",
  "Why is <N> a follower\\?": (e, n) => raftOf(e, n)?.role === "follower",
  "Why is <N> (?:still )?in term <D>": (e, n, term) => raftOf(e, n)?.term === Number(term),
  "<N> won (?:the election for )?term <D>\\b(?! in the partition)": (e, n, term) =>
    had(e, n, { kind: "roleChanged", to: "leader", term }),
  "<N> not w[io]n term <D>": (e, n, term) =>
    !had(e, n, { kind: "roleChanged", to: "leader", term }),
  "<T> <N> became a candidate in term <D>": (e, at, n, term) =>
    had(e, n, { to: "candidate", term }, at),
  "<T> <N>'s election timer expired": (e, at, n) => had(e, n, { cause: "electionTimeout" }, at),
  "<T> <N> stepped down": (e, at, n) => had(e, n, { from: "leader" }, at),
  "<T> <N> (?:gave up|became a follower)": (e, at, n) =>
    had(e, n, { kind: "roleChanged", to: "follower" }, at),
  "<L> confirmed [^,.]*, which with n\\d's own copy made a majority \\(<D> of": (_, nodes, size) =>
    nodesIn(nodes).length + 1 === Number(size),
  "<L> voted for n\\d in term <D>, .*?\\(<D> of": (e, voters, term, size) =>
    had(e, voters, { kind: "voteGranted", preVote: false, term }) &&
    nodesIn(voters).length + 1 === Number(size) &&
    Number(size) >= majority(e),
  "<N> not w[io]n term <D>\\?.* votes from <D> of \\d voters, and a majority is <D>": (
    e,
    n,
    term,
    got,
    needed,
  ) => Number(got) <= votesFor(e, n, term) && Number(needed) === majority(e),
  "The vote in term <D> \\w+ split: <D> for <N>": (e, term, size, n) =>
    Number(size) === votesFor(e, n, term) && find(e, ANY, { to: "leader", term }).length === 0,
  "<L> (?:rejected|ignored) <N>, because": (e, voters, n) =>
    had(e, voters, { kind: "voteRefused", candidate: idOf(n) }),
  "<N> is still waiting for <L>": (e, n, voters) => {
    const start = find(e, n, { kind: "roleChanged" }).at(-1)!;
    const refusals = find(e, voters, {
      kind: "voteRefused",
      candidate: idOf(n),
      term: raftOf(e, n)?.term,
      preVote: false,
    });
    return /andidate/.test(raftOf(e, n)?.role ?? "") && refusals.every(({ id }) => id < start.id);
  },
  "carried term <D> to <N>": (e, to, n) => had(e, n, { kind: "termRaised", to }),
  "<N> appended entry <D> in term <D>": (e, n, index, term) =>
    had(e, n, { kind: "entryProposed", index, term }),
  "Why is entry <D> committed\\?.*? n\\d appended entry \\d+ in term <D>": (e, index, term) =>
    committedTerms(e, index).every((one) => one === Number(term)),
  "Why is entry <D> of term <D> not committed": (e, index, term) =>
    !committedTerms(e, index).includes(Number(term)),
  "<N> truncated entr\\w+ <D>": (e, n, fromIndex) => had(e, n, { kind: "logTruncated", fromIndex }),
  "<N> appended record \\w+ at offset <D>": (e, n, baseOffset) =>
    had(e, n, { kind: "recordsAppended", baseOffset }),
  "<T> You powered off <N>": acted("kill"),
  "<T> You paused <N>": acted("pause"),
  "<T> You timed out <N>": acted("timeOut"),
};

/** Finds the statements in a text, and checks each. */
export function* claimsIn(
  text: string,
  evidence: Evidence,
): Generator<{ pattern: string; claim: string; isTrue: boolean }> {
  for (const [pattern, check] of Object.entries(CLAIMS)) {
    const source = pattern.replaceAll(/<(\w)>/g, (_, slot: keyof typeof SLOTS) => SLOTS[slot]);
    for (const [claim, ...words] of text.matchAll(new RegExp(source, "g")))
      yield { pattern, claim, isTrue: check(evidence, ...words) };
  }
}

const WORDS_MAX = 34;

/** Whether an answer has one or two short sentences, without semicolons that would hide more. */
export function isBrief(answer: string): boolean {
  const sentences = answer.split(/(?<=\.) /);
  const isShort = (one: string): boolean => one.split(" ").length <= WORDS_MAX && one.endsWith(".");
  return sentences.length <= 2 && sentences.every(isShort) && !answer.includes(";");
}

export const KAFKA_WORDS: RegExp =
  /orders|topic|(?<!network )partition|broker|acks=|offset|[Pp]roduce|idempotent|ISR|controller|[Mm]etadata|watermark|[A-Z]_[A-Z]/;
