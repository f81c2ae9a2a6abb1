import { formatSeconds, nodeName } from "../base/format.ts";
import { NO_NODE } from "../base/ids.ts";
import {
  assertKnownKeys,
  assertNoInput,
  bareKey,
  bareKeys,
  DirectiveError,
  requiredValueOf,
  valueOf,
  valuesOf,
} from "./datadriven/arguments.ts";
import type { Directive } from "./datadriven/dataFile.ts";
import { isActionKind, TIME_MAX_US } from "../actions/actions.ts";
import type { ActionBody } from "../actions/actions.ts";
import { createWorld } from "../world/world.ts";
import type { Run } from "../run/run.ts";
import type { World } from "../world/world.ts";
import type { WorldEvent } from "../world/worldEvent.ts";
import { accountText } from "./accountText.ts";
import { responseText } from "./responseText.ts";
import { brokerEventText } from "./brokerEventText.ts";
import { claim } from "./claim.ts";
import { clientsText, metadataText } from "./clusterText.ts";
import { diskText, placeOnDisk } from "./diskText.ts";
import { eventText } from "./eventText.ts";
import { logText } from "./logText.ts";
import { compareMarks, createMark } from "./mark.ts";
import { messagesText, messageText, runToMessage, stepUntil } from "./messageText.ts";
import type { Mark } from "./mark.ts";
import { acknowledgedText, membersText, partitionsText } from "./partitionText.ts";
import { actionOf } from "./storyAction.ts";
import { recordsText } from "./recordsText.ts";
import {
  parseCluster,
  durationUs,
  parseNode,
  parseNodes,
  numberOr,
  oneOf,
  onlyNode,
} from "./storyArguments.ts";
import { Tally } from "./tally.ts";

/** The default number of log records that `disk` prints. */
const RECORDS_PRINTED = 4;
const FLIP_PLACES = ["last", "middle", "snapshot"] as const;
const NO_KEYS: ReadonlySet<string> = new Set();

interface ReportedEvent {
  readonly event: WorldEvent;
  readonly text: string;
  /** Printed only if `only` names its kind. */
  readonly isDetail: boolean;
}

/**
 * Executes the directives of a scenario file:
 *
 *     cluster seed=7 snapshotEntries=20    creates a world; accepts every run option by name
 *     run 500ms | run until=4s             advances time
 *     run operation=rename node=n3         runs until n3's disk starts such an operation
 *     run event=isrChanged node=n1         runs until that event occurs on n1
 *     run message=MsgAppResp from=n2 to=n1 runs until such a message is in flight, and names it "found"
 *     kill n3                              takes any action, given its kind and fields
 *     holdMessage found                    takes an action on the message found last
 *     flipBit n2 last|middle|snapshot      flips a bit without naming a file or byte
 *     messages                             prints the messages in flight, oldest first
 *     log                                  prints each node's Raft state, from disk if it has crashed
 *     disk n2 [records=4]                  prints a disk's files, faults and last log records
 *     events [n2] [only=(kind, kind)]      prints the events since the last `events`
 *     answers [only=(kind, kind)]          prints the requests and responses since the last `answers`
 *     partitions, members                  print the most up-to-date metadata
 *     metadata                             prints each running node's metadata hash
 *     records orders-0                     prints each replica's records
 *     clients                              prints the state of running clients
 *     account                              prints the totals of acknowledged, read and lost records
 *     claim lost=0                         asserts a fact (see `claim`)
 *     acknowledged                         checks that the leaders have every acknowledged record
 *     rules                                prints the violated invariant, if any
 *     mark, same-as-before                 save the durable state, and compare it later
 */
export class StoryWorld {
  #world: World | null = null;
  /** The printable events since the last `events` directive. */
  #events: ReportedEvent[] = [];
  #tally = new Tally();
  /** The last request that an `answers` directive has printed. */
  #reportedRequests = 0;
  #mark: Mark = [];
  /** The message most recently found by `run message=`. */
  #found: number | null = null;

  /** The run so far, or null before the first `cluster` directive. */
  get run(): Run | null {
    return this.#world?.run ?? null;
  }

  handle(d: Directive): string {
    assertNoInput(d);
    const { command } = d;
    if (command === "cluster") return this.#createWorld(d);
    if (command === "flipBit" && valueOf(d, "file") === undefined) return this.#flipBit(d);
    if (isActionKind(command)) return this.#act(actionOf(this.#withFound(d)));
    return this.#query(d);
  }

  #query(d: Directive): string {
    const world = this.#started();
    switch (d.command) {
      case "run":
        return this.#run(d);
      case "messages":
        return messagesText(world);
      case "log":
        return logText(world.processes);
      case "disk": {
        const node = onlyNode(d);
        return diskText(node, world.disk(node), numberOr(d, "records", RECORDS_PRINTED));
      }
      case "events":
        return this.#reportEvents(d);
      case "answers":
        return this.#reportResponses(world, d);
      case "partitions":
        return partitionsText(world);
      case "members":
        return membersText(world);
      case "acknowledged":
        return acknowledgedText(world);
      case "metadata":
        return metadataText(world);
      case "records":
        return recordsText(world, bareKey(d, 0, "a partition"));
      case "clients":
        return clientsText(world);
      case "account":
        return accountText(world);
      case "claim":
        return claim(world, this.#tally, d);
      case "rules":
        return rulesText(world);
      case "mark":
        this.#mark = createMark(world);
        return "ok";
      case "same-as-before":
        return compareMarks(this.#mark, createMark(world));
      default:
        throw new DirectiveError(`unknown directive ${d.command}`);
    }
  }

  #createWorld(d: Directive): string {
    const { seed, options } = parseCluster(d);
    this.#events = [];
    this.#reportedRequests = 0;
    this.#tally = new Tally();
    this.#mark = [];
    this.#found = null;
    this.#world = createWorld(
      { seed, options, actions: [] },
      { onEvent: (event) => this.#record(event), keepRecent: false },
    );
    return `${options.nodeCount} nodes, seed ${seed}`;
  }

  #run(d: Directive): string {
    const world = this.#started();
    if (valueOf(d, "message") !== undefined) {
      const flight = runToMessage(world, d);
      this.#found = flight.id;
      return `${formatSeconds(world.nowUs)}  ${messageText(flight)}`;
    }
    assertKnownKeys(d, new Set(["until", "operation", "event", "node", "bytes"]));
    const until = valueOf(d, "until");
    const [duration] = bareKeys(d);
    if (valueOf(d, "operation") !== undefined) runToOperation(world, d);
    else if (valueOf(d, "event") !== undefined) this.#runToEvent(world, d);
    else if (until !== undefined) runUntil(world, durationUs(until));
    else if (duration !== undefined) runUntil(world, world.nowUs + durationUs(duration));
    else throw new DirectiveError("run needs a time, as in run 500ms or run until=4s");
    return world.violation === null ? formatSeconds(world.nowUs) : rulesText(world);
  }

  #runToEvent(world: World, d: Directive): void {
    const kind = requiredValueOf(d, "event");
    const node = parseNode(requiredValueOf(d, "node"));
    const counted = `${nodeName(node)} ${kind}`;
    const before = this.#tally.events.get(counted);
    const hasOccurred = (): boolean => this.#tally.events.get(counted) !== before;
    stepUntil(world, hasOccurred, `no ${kind} event occurred on ${nodeName(node)}`);
  }

  /** Replaces the argument "found" with the number of the last message found. */
  #withFound(d: Directive): Directive {
    if (!d.command.endsWith("Message") || bareKeys(d)[0] !== "found") return d;
    if (this.#found === null)
      throw new DirectiveError("no message has been found yet; use run message=NAME first");
    const [, ...rest] = d.args;
    return { ...d, args: [{ key: String(this.#found), values: [] }, ...rest] };
  }

  #act(body: ActionBody): string {
    const result = this.#started().act(body);
    return result.ok ? "ok" : `rejected: ${result.message}`;
  }

  #flipBit(d: Directive): string {
    assertKnownKeys(d, NO_KEYS);
    const [node, place] = bareKeys(d);
    const id = parseNode(node ?? "");
    const where = oneOf(place, FLIP_PLACES, "the location");
    const found = placeOnDisk(this.#started().disk(id), where);
    if (found === null)
      throw new DirectiveError(
        `${nodeName(id)} has no ${where === "snapshot" ? "snapshot" : "log"} file`,
      );
    const done = this.#act({ kind: "flipBit", node: id, ...found, bit: 0 });
    return `bit 0 of byte ${found.byte} of ${found.file}: ${done}`;
  }

  #reportEvents(d: Directive): string {
    assertKnownKeys(d, new Set(["only"]));
    const nodes = parseNodes(d);
    const kinds = valuesOf(d, "only");
    const reported = this.#events.filter(
      ({ event, isDetail }) =>
        (nodes.length === 0 || nodes.includes(event.node)) &&
        (kinds.length === 0 ? !isDetail : kinds.includes(event.event.kind)),
    );
    this.#events = [];
    if (reported.length === 0) return "nothing";
    return reported
      .map(({ event: { atUs, node }, text }) => {
        const who = node === NO_NODE ? "--" : nodeName(node);
        return `${formatSeconds(atUs)}  ${who}  ${text}\n`;
      })
      .join("");
  }

  #reportResponses({ history }: World, d: Directive): string {
    assertKnownKeys(d, new Set(["only"]));
    const kinds = valuesOf(d, "only");
    const lines = history.requests.flatMap((request) => {
      const text =
        request.id > this.#reportedRequests
          ? responseText(request, kinds.length === 0 ? undefined : kinds)
          : null;
      return text === null ? [] : [`${text}\n`];
    });
    this.#reportedRequests = history.requests.at(-1)?.id ?? 0;
    return lines.length === 0 ? "nothing" : lines.join("");
  }

  #record(event: WorldEvent): void {
    this.#tally.note(event);
    const text = eventText(event);
    const detail = text ?? brokerEventText(event);
    if (detail !== null) this.#events.push({ event, text: detail, isDetail: text === null });
  }

  #started(): World {
    if (this.#world === null)
      throw new DirectiveError("a scenario file must start with a cluster directive");
    return this.#world;
  }
}

/** Runs until the node's disk starts an operation of the given kind with at least `bytes` bytes. */
function runToOperation(world: World, d: Directive): void {
  const kind = requiredValueOf(d, "operation");
  const node = parseNode(requiredValueOf(d, "node"));
  const bytesMin = numberOr(d, "bytes", 0);
  const isInFlight = (): boolean => {
    const write = world.writes(node).at(-1);
    if (write === undefined || write.endsAtUs <= world.nowUs || write.lostAtUs !== null)
      return false;
    return write.operation.kind === kind && write.sizeBytes >= bytesMin;
  };
  stepUntil(world, isInFlight, `${nodeName(node)} started no matching ${kind}`);
}

/** Exported scenario files contain this output, so its wording must not change. */
/** Links and run files have the same limit, so every scenario file can be opened as one. */
function runUntil(world: World, atUs: number): void {
  if (atUs > TIME_MAX_US) {
    throw new DirectiveError(
      `a run cannot last longer than ${TIME_MAX_US / 1e6}s (one year), but this one would end at ${atUs / 1e6}s`,
    );
  }
  world.runUntil(atUs);
}

function rulesText({ violation }: World): string {
  if (violation === null) return "all rules hold";
  return `${formatSeconds(violation.atUs)}  "${violation.rule}" is broken: ${violation.text}`;
}
