import { nodeName } from "../base/format.ts";
import { NO_NODE } from "../base/ids.ts";
import { bareKeys, DirectiveError } from "./datadriven/arguments.ts";
import type { Directive } from "./datadriven/dataFile.ts";
import { mostUpToDateBroker } from "../machines/node/mostUpToDateBroker.ts";
import type { World } from "../world/world.ts";
import { accountOf, requestCounts, responseCounts } from "./accountText.ts";
import { hashOf } from "./clusterText.ts";
import { consumerGroupFacts } from "./consumerGroupFacts.ts";
import { groupFacts, historyFacts, readFacts } from "./electionFacts.ts";
import { names } from "./eventText.ts";
import { disksWithCommitted, leaderOf, nodeFacts } from "./nodeFacts.ts";
import { hashFacts, lastValues, recordFact } from "./recordFacts.ts";
import { nameOf, recordsOf } from "./recordsText.ts";
import { parseNode } from "./storyArguments.ts";
import type { Tally } from "./tally.ts";
import { transactionFacts } from "./transactionFacts.ts";

/** Returns the actual value of a fact in scenario file syntax, or null if the name is unknown. */
export type Facts = (name: string) => string | null;

type Comparison = (actual: string, claimed: string) => boolean;

/** The comparison operators, keyed by the character before "=". */
const COMPARISONS: Readonly<Record<string, Comparison>> = {
  "": (actual, claimed) => actual === claimed,
  "!": (actual, claimed) => actual !== claimed,
  ">": (actual, claimed) => Number(actual) >= Number(claimed),
  "<": (actual, claimed) => Number(actual) <= Number(claimed),
};

/**
 * Evaluates a `claim` directive. A failed assertion throws instead of printing output, so that rewriting the
 * transcripts cannot hide it.
 *
 *     claim acknowledged=100 read=100 lost=0         totals over all clients, as in `account`
 *     claim answers NOT_ENOUGH_REPLICAS=1            the number of responses with that error code
 *     claim requests produce=3 metadata=1            the number of requests of that kind
 *     claim fetches FENCED_LEADER_EPOCH=1            the number of rejected consumer fetches
 *     claim events n1 replicaTruncated=2             the number of events on a node
 *     claim cluster leader=n2 states=1               the cluster's state
 *     claim raft candidates=2 learners=n4            the metadata group's election and membership
 *     claim raft orders-0 leader=n2 term=2           the same for a partition's Raft group
 *     claim raft orders-0 logs=(112 11 down)         one value per node; also terms, votes, commits, inboxes
 *     claim reads n1 state=served topics=orders      the node's last `readMetadata`
 *     claim reads n1 orders-0 key=a value=1          its last `readRecord`
 *     claim history misfit=n3 order=(missing, create) the last topic's creation, and the reads since
 *     claim history orders-0 order=(none, write, a)  a group's records and reads; only for an `Observer`
 *     claim n2 role=follower term=2 last=10          a node's state
 *     claim n2 orders-0 role=follower                the same in a partition's Raft group
 *     claim orders-0 leader=n2 isr=(n2, n3)          a partition's state
 *     claim orders-0 n3 end=5 hw=4 holds=(a=1, b=2)  a replica's state
 *     claim orders-0 lastAcks=all lastSend=done      the last `produce` to a partition; also `lastKey`, `lastTookMs`
 *     claim orders-0 unreadableMs>=500               how long an acknowledged record has been uncommitted
 *     claim hash orders a=0 d=1                      the partition to which each key hashes
 *     claim transaction shop state=Ongoing epoch=0   a transactional id's state
 *     claim group readers members=2 owned=3          a consumer group's state
 *     claim group readers lag=0 processedTwice=4     also `neverProcessed`, `rebalances`, `longestPauseMs`
 *     claim c3 reads=(0, 1)                          a running client's state
 *     claim c3 read=(1, 2)                           the values that a running consumer has read
 *     claim c1 read=(a=1, b=2)                       the records of the last `consume` response
 *
 * The operators are =, !=, >= and <=.
 */
export function claim(world: World, tally: Tally, d: Pick<Directive, "args">): string {
  const { holds, text } = checkClaim(world, tally, d);
  if (!holds) throw new DirectiveError(text);
  return text;
}

/** The facts that a claim names, or the first one that contradicts it. */
interface Verdict {
  readonly holds: boolean;
  readonly text: string;
}

/** Does not throw for a false claim, because lessons check claims after every event and a stack trace is slow. */
export function checkClaim(world: World, tally: Tally, d: Pick<Directive, "args">): Verdict {
  return compareFacts(factsOf(world, tally, bareKeys(d)), d.args);
}

/** Compares each `name=value` argument with its fact. Throws a `DirectiveError` if the fact is unknown. */
export function compareFacts(factOf: Facts, args: Directive["args"]): Verdict {
  const claims = args.filter(({ values }) => values.length > 0);
  if (claims.length === 0)
    throw new DirectiveError("claim needs at least one assertion, such as claim lost=0");
  const results: string[] = [];
  for (const { key, values } of claims) {
    const [, name = "", sign = ""] = /^(.*?)([!<>]?)$/.exec(key) ?? [];
    const actual = factOf(name);
    if (actual === null) throw new DirectiveError(`unknown fact ${name}`);
    const claimed = values.join(" ");
    const shown = actual === "" ? "nothing" : actual;
    if (!COMPARISONS[sign]!(actual, claimed)) {
      const not = sign === "" ? "expected " : `expected ${sign}=`;
      return { holds: false, text: `${name} is ${shown}, ${not}${claimed}` };
    }
    results.push(`${name} ${shown}`);
  }
  return { holds: true, text: results.join(", ") };
}

/** Looks up one fact by its `claim` syntax, such as "n2 term" or "orders-0 n3 end". */
export function factOf(world: World, tally: Tally, words: string): string | null {
  const subject = words.split(" ");
  const name = subject.pop() ?? "";
  return factsOf(world, tally, subject)(name);
}

function factsOf(world: World, tally: Tally, [subject, node, raftGroup]: readonly string[]): Facts {
  switch (subject) {
    case undefined:
      return accountFacts(world);
    case "answers":
      return countsFacts(responseCounts(world));
    case "requests":
      return countsFacts(requestCounts(world));
    case "fetches":
      return countsFacts(tally.refusedFetches);
    case "events":
      return (name) => String(tally.events.get(`${node} ${name}`) ?? 0);
    case "hash":
      return hashFacts(world, node);
    case "transaction":
      return transactionFacts(world, node);
    case "group":
      return consumerGroupFacts(world, node);
    case "raft":
      return groupFacts(world, node);
    case "reads":
      return readFacts(
        world.processes.find((each) => nodeName(each.node) === node),
        raftGroup,
      );
    case "history":
      if (node === undefined) return historyFacts(tally.topic);
      if (tally.records?.partition === node) return historyFacts(tally.records);
      throw new DirectiveError(`the reads of ${node} are not recorded`);
    case "cluster":
      return clusterFacts(world);
    default:
      if (/^c\d+$/.test(subject)) return clientFacts(world, subject);
      if (/^n\d+$/.test(subject)) return nodeFacts(world, subject, node);
      return node === undefined
        ? partitionFacts(world, subject)
        : replicaFacts(world, subject, node);
  }
}

function countsFacts(counts: ReadonlyMap<string, number>): Facts {
  return (name) => String(counts.get(name) ?? 0);
}

function accountFacts(world: World): Facts {
  const { report, ...counts } = accountOf(world);
  return (name) => {
    for (const [key, count] of Object.entries(counts)) if (key === name) return String(count);
    for (const [key, list] of Object.entries(report)) if (key === name) return String(list.length);
    return null;
  };
}

function clusterFacts(world: World): Facts {
  const { processes, violation } = world;
  const known = mostUpToDateBroker(processes);
  if (known === null) throw new DirectiveError("no node is running");
  return (name) => {
    switch (name) {
      case "controller": {
        const leader = known.raft?.status().lead ?? NO_NODE;
        return leader === NO_NODE ? "none" : nodeName(leader);
      }
      case "leader": {
        const leader = leaderOf(processes);
        return leader === null ? "none" : nodeName(leader.node);
      }
      case "leaders":
        return String(processes.filter(({ broker }) => broker?.raft?.role === "leader").length);
      case "term":
        return String(known.raft?.term ?? 0);
      case "candidate": {
        const asks = processes.find(({ broker }) => broker?.raft?.role.endsWith("andidate"));
        return asks === undefined ? "none" : nodeName(asks.node);
      }
      case "brokenRule":
        return violation?.rule ?? "none";
      case "disagreeAt":
        return groupFacts(world)(name);
      case "safeOn":
        return String(disksWithCommitted(processes));
      case "voters":
        return names(known.raft?.status().confState.voters ?? []);
      case "topics":
        return [...known.metadata.topics.keys()].join(" ");
      case "partitions":
        return String(known.metadata.partitions.size);
      case "states": {
        const running = processes.filter(({ state }) => state === "running");
        return String(new Set(running.map(({ broker }) => hashOf(broker!.metadata))).size);
      }
      default:
        return null;
    }
  };
}

function partitionFacts(world: World, key: string): Facts {
  const metadata = mostUpToDateBroker(world.processes)?.metadata;
  const partition = metadata?.partitions.get(key);
  if (partition === undefined) throw new DirectiveError(`there is no partition ${key}`);
  return (name) => {
    switch (name) {
      case "leader":
        return partition.leader === NO_NODE ? "none" : nodeName(partition.leader);
      case "epoch":
        return String(partition.leaderEpoch);
      case "isr":
        return names(partition.isr);
      case "eligible":
        return names(partition.eligible ?? []);
      case "isrSize":
        return String(partition.isr.length);
      case "minIsr":
        return String(metadata?.topics.get(partition.topic)?.config.minInsyncReplicas);
      case "replicas":
        return names(partition.replicas);
      default:
        return recordFact(world, partition, name);
    }
  };
}

function replicaFacts({ processes }: World, key: string, node: string): Facts {
  const process = processes.find((each) => each.node === parseNode(node));
  const log = (process?.broker ?? process?.remains)?.replicas.get(key);
  return (name) => {
    if (name === "state") return log === undefined ? "none" : "held";
    if (log === undefined) throw new DirectiveError(`${node} has no replica of ${key}`);
    switch (name) {
      case "end":
        return String(log.logEndOffset);
      case "durable":
        return String(log.durableEndOffset);
      case "hw":
        return String(log.highWatermark);
      case "lso":
        return String(log.lastStableOffset);
      case "holds":
        return recordsOf(log)
          .map((record) => record.name)
          .join(" ");
      default:
        return null;
    }
  };
}

function clientFacts(world: World, name: string): Facts {
  const { clients, history } = world;
  if (name === "c1") {
    return (fact) => {
      if (fact === "weakestAcks") return weakestAcks(history);
      return fact === "read" ? lastRead(history) : null;
    };
  }
  const probe = clients.find(({ client }) => `c${client}` === name);
  if (probe === undefined || probe.kind === "person") {
    throw new DirectiveError(`${name} is not running`);
  }
  return (fact) => {
    if (fact === "lastValues") return lastValues(world, probe.client);
    if (fact === "read")
      return history.reads
        .flatMap((run) => (run.client === probe.client ? run.values : []))
        .join(" ");
    if (fact === "reads" && probe.kind === "consumer") {
      return probe.assigned.map(({ partition }) => partition).join(" ");
    }
    const value = Object.entries(probe).find(([key]) => key === fact)?.[1];
    return typeof value === "number" || typeof value === "string" ? String(value) : null;
  };
}

/** The records in the last fetch response to the interactive client. */
function lastRead({ requests }: World["history"]): string {
  const answered = requests.findLast(
    ({ client, facts, outcome }) =>
      client === 1 && facts.kind === "fetch" && outcome.kind === "answered",
  );
  if (answered?.outcome.kind !== "answered") return "";
  return answered.outcome.records.map(({ key, value }) => nameOf(key, value)).join(" ");
}

/** The weakest acks setting in any produce request so far; "all" if there was none. */
function weakestAcks({ requests }: World["history"]): string {
  const isUsed = (acks: number): boolean =>
    requests.some(({ facts }) => facts.kind === "produce" && facts.acks === acks);
  return String([0, 1].find(isUsed) ?? "all");
}
