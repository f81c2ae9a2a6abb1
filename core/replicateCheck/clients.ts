import { Call } from "../replicate/call.ts";
import type { ReplicationError, Subject } from "../replicate/call.ts";
import type { Report } from "../invariants/checker.ts";
import type { Life, MemberNode } from "./memberNode.ts";
import type { Envelope, Replicas } from "./replicas.ts";
import { APPLIED_ONCE, IN_ORDER } from "./rules.ts";

/** Calls the members, and checks the outcomes against what the state machines apply. */
export class Clients {
  /** The unfinished calls, oldest first, with their descriptions. */
  readonly open = new Map<Call, { readonly node: MemberNode; readonly text: string }>();
  readonly #report: Report;
  /** The ID of each client's last applied command. */
  readonly #lastApplied = new Map<string, number>();
  /** The IDs of the commands whose errors said that they did not take effect. */
  readonly #ruledOut = new Set<number>();
  #lastId = 0;

  constructor(report: Report) {
    this.#report = report;
  }

  call(
    node: MemberNode,
    subject: Subject,
    text: string,
    resolve: (result: unknown) => void = () => {},
    reject: (error: ReplicationError) => void = () => {},
  ): Call {
    const call = new Call(subject, resolve, reject);
    this.open.set(call, { node, text });
    call.onEnd(() => this.open.delete(call));
    return call;
  }

  request(
    node: MemberNode,
    { calls, replica, member }: Life,
    replicas: Replicas,
    draw: number,
  ): void {
    const request = replicas.workload.requestOf(draw, node.node);
    const id = ++this.#lastId;
    const reject = (error: ReplicationError): void => {
      if (!error.mayTakeEffect) this.#ruledOut.add(id);
      request.reject?.(error);
    };
    const call = (subject: Subject): Call =>
      this.call(node, subject, subject, request.resolve, reject);
    if ("query" in request) return calls.read(() => request.query(replica.machine), call("read"));
    const client = `${node.address}/${member.config.start}`;
    if (replicas.admit(id, request.command))
      calls.propose({ id, client, draw } satisfies Envelope, call("command"));
  }

  applied({ id, client }: Envelope): void {
    const last = this.#lastApplied.get(client) ?? 0;
    const was = `Command ${id} of ${client} was applied`;
    if (id === last) this.#report(APPLIED_ONCE, `${was} twice.`, {});
    if (id < last) this.#report(IN_ORDER, `${was} after its command ${last}.`, {});
    if (this.#ruledOut.has(id))
      this.#report(APPLIED_ONCE, `${was}, although it had been rejected.`, {});
    this.#lastApplied.set(client, id);
  }
}
