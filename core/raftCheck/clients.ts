import { KeyHistory } from "../invariants/linearizability.ts";
import type { KeyRequest, KeyResult } from "../invariants/linearizability.ts";
import type { MessageBody } from "../machines/network/network.ts";
import type { NodeHost } from "./programNode.ts";
import { CLIENT_COUNT } from "./protocol.ts";
import { addClientEvent, type ClientEvent } from "./recording.ts";

/** The number of times that a client follows a hint or retries, unless it is checking for progress. */
const RETRIES_MAX = 3;
/** The pause before a retry if the previous attempt was a retry too. */
const BACKOFF_US = 100_000;

const ERRORS: Readonly<Record<number, KeyResult>> = {
  11: { type: "rejected" },
  20: { type: "missing" },
  22: { type: "mismatch" },
};

/** The work of a busy client. */
export interface Task {
  readonly client: number;
  readonly type: KeyRequest["type"];
  readonly key: string;
  /** The nodes that the client tries in turn. */
  readonly nodes: readonly string[];
  /** Whether the client continues until it has a result. */
  readonly insists: boolean;
  node: string;
  /** The position in `nodes` of the last node that the client tried without a hint. */
  turn: number;
  attempts: number;
  /** Null between two operations. */
  request: KeyRequest | null;
  /** Identifies the timeout or backoff that is running. */
  timer: object | null;
  isDone: boolean;
}

/** The clients of the key-value store, and their history. */
export class Clients {
  readonly history = new KeyHistory();
  readonly events: ClientEvent[] = [];
  /** The node that last returned a result, or that another one named as its leader. */
  presumedLeader: string | null = null;
  readonly #host: NodeHost;
  /** By client, oldest first. */
  readonly #tasks = new Map<number, Task>();
  readonly #messageIds = new Map<number, number>();
  /** The value that a client last saw for each key, which the next `cas` expects. */
  readonly #seen = new Map<string, number>();
  #lastValue = 0;

  constructor(host: NodeHost) {
    this.#host = host;
  }

  /** Returns null if all clients are busy. */
  start(work: Pick<Task, "type" | "key" | "node" | "nodes" | "insists">): Task | null {
    let client = 1;
    while (this.#tasks.has(client)) client++;
    if (client === CLIENT_COUNT && !work.insists) return null;
    const turn = work.nodes.indexOf(work.node);
    const task = {
      ...work,
      client,
      turn,
      attempts: 0,
      request: null,
      timer: null,
      isDone: false,
    };
    this.#tasks.set(client, task);
    this.#attempt(task);
    return task;
  }

  /** Times out the client that has waited longest. Returns false if all are idle. */
  expire(retryAt: string): boolean {
    const [task] = this.#tasks.values();
    if (task !== undefined) this.#retry(task, retryAt, null);
    return task !== undefined;
  }

  receive(client: number, from: string, body: MessageBody): void {
    const task = this.#tasks.get(client);
    if (task?.request == null || body["in_reply_to"] !== this.#messageIds.get(client)) return;
    const result = resultOf(body);
    if (result === null || result.type === "rejected") {
      const hint = (body["leader"] ?? null) as string | null;
      this.presumedLeader = hint ?? this.presumedLeader;
      return this.#retry(task, hint, result);
    }
    const { request } = task;
    if (result.type === "read_ok") this.#seen.set(task.key, result.value);
    else if (request.type === "write") this.#seen.set(task.key, request.value);
    else if (request.type === "cas" && result.type === "cas_ok")
      this.#seen.set(task.key, request.to);
    this.presumedLeader = from;
    this.#record({ client, result });
    this.#end(task);
  }

  #attempt(task: Task): void {
    const host = this.#host;
    const { client } = task;
    if (task.request === null) {
      task.request = this.#newRequest(task);
      this.#record({ client, request: task.request });
      this.#messageIds.set(client, (this.#messageIds.get(client) ?? 0) + 1);
    }
    task.attempts++;
    const body = { ...task.request, msg_id: this.#messageIds.get(client) };
    host.send(`c${client}`, task.node, body);
    this.#wait(task, host.options.clientRequestTimeoutUs, () => this.#retry(task, null, null));
  }

  #newRequest({ type, key }: Task): KeyRequest {
    if (type === "read") return { type, key };
    const value = ++this.#lastValue;
    if (type === "write") return { type, key, value };
    return { type, key, from: this.#seen.get(key) ?? value - 1, to: value };
  }

  /** Handles an attempt without a result. Only a program with `retries` may get the same request again. */
  #retry(task: Task, hint: string | null, rejection: KeyResult | null): void {
    const { client, nodes, request } = task;
    const repeats = this.#host.features.includes("retries");
    const hasReason = repeats || (rejection !== null && hint !== null);
    const continues = task.insists || (hasReason && task.attempts <= RETRIES_MAX);
    if (request !== null && !(repeats && continues)) {
      this.#record(rejection === null || repeats ? { client } : { client, result: rejection });
      task.request = null;
    }
    if (!continues) return this.#end(task);
    // Stale hints can form a cycle, so a client that insists follows only one before the next node's turn.
    const mayFollow = !task.insists || (task.node === nodes[task.turn] && hint !== task.node);
    if (hint !== null && nodes.includes(hint) && mayFollow) task.node = hint;
    else {
      task.turn = (task.turn + 1) % nodes.length;
      task.node = nodes[task.turn]!;
    }
    if (task.attempts === 1) this.#attempt(task);
    else this.#wait(task, BACKOFF_US, () => this.#attempt(task));
  }

  #record(facts: Omit<ClientEvent, "atUs">): void {
    const event = { ...facts, atUs: this.#host.nowUs };
    this.events.push(event);
    addClientEvent(this.history, event);
  }

  #wait(task: Task, us: number, fire: () => void): void {
    task.timer = fire;
    this.#host.startTimer(us, () => void (task.timer === fire && fire()));
  }

  #end(task: Task): void {
    task.timer = null;
    task.isDone = true;
    this.#tasks.delete(task.client);
  }
}

/** Null if the outcome is unknown. */
function resultOf({ type, code, value }: MessageBody): KeyResult | null {
  if (type === "error") return ERRORS[code as number] ?? null;
  return (type === "read_ok" ? { type, value } : { type }) as KeyResult;
}
