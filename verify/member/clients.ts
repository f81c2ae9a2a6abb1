import { Call } from "../../core/member/call.ts";
import type { ReplicationError, Subject } from "../../core/member/call.ts";
import type { Report } from "../../core/sim/checkers/checker.ts";
import { KeyHistory, LINEARIZABLE } from "../../core/sim/checkers/linearizability.ts";
import type { KeyRequest, KeyResult } from "../../core/sim/checkers/linearizability.ts";
import type { Life, MemberNode } from "./memberNode.ts";
import type { Command } from "./registers.ts";
import { APPLIED_ONCE, IN_ORDER, MACHINES_AGREE } from "./rules.ts";

const KEY = "x";

/** Calls the members, and checks the outcomes against each other and against what the state machines apply. */
export class Clients {
  readonly history = new KeyHistory();
  /** The unfinished calls, oldest first, with their descriptions. */
  readonly open = new Map<Call, { readonly node: MemberNode; readonly text: string }>();
  readonly #world: { readonly nowUs: number; readonly report: Report };
  /** The commands in the order in which the first member applied them. */
  readonly #applied: Command[] = [];
  /** The IDs of the commands whose errors said that they did not take effect. */
  readonly #ruledOut = new Set<number>();
  #lastWritten = 0;

  constructor(world: { readonly nowUs: number; readonly report: Report }) {
    this.#world = world;
  }

  get appliedCount(): number {
    return this.#applied.length;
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

  request(node: MemberNode, { calls, machine, member }: Life, type: KeyRequest["type"]): void {
    const { history } = this;
    const request = this.#newRequest(type);
    const operation = history.call(node.node, request, this.#world.nowUs);
    const { id } = operation;
    const finish = (result: KeyResult): void => {
      history.finish(operation, result, this.#world.nowUs);
      if (history.misfit !== null)
        this.#world.report(LINEARIZABLE, history.misfit.text, { nodes: [node.node] });
    };
    const fail = ({ mayTakeEffect }: ReplicationError): void => {
      if (mayTakeEffect) return history.abandon(operation);
      this.#ruledOut.add(id);
      finish({ type: "rejected" });
    };
    const call = (subject: Subject): Call =>
      this.call(node, subject, type, (result) => finish(result as KeyResult), fail);
    if (type === "read") return calls.read(() => machine.execute(request), call("read"));
    const command: Command = { id, client: `${node.address}/${member.config.start}`, request };
    calls.propose(command, call("command"));
  }

  /** A state machine has applied a command as its command number `position`. */
  applied(command: Command, position: number): void {
    const { id, client } = command;
    const { report } = this.#world;
    const first = this.#applied[position];
    if (first !== undefined) {
      if (first.id !== id)
        report(
          MACHINES_AGREE,
          `Commands ${first.id} and ${id} both have position ${position}.`,
          {},
        );
      return;
    }
    if (this.#applied.some((other) => other.id === id))
      report(APPLIED_ONCE, `Command ${id} of ${client} was applied twice.`, {});
    if (this.#ruledOut.has(id))
      report(
        APPLIED_ONCE,
        `Command ${id} of ${client} was applied, although it had been rejected.`,
        {},
      );
    const later = this.#applied.find((other) => other.client === client && other.id > id);
    if (later !== undefined)
      report(IN_ORDER, `Command ${id} of ${client} was applied after its command ${later.id}.`, {});
    this.#applied.push(command);
  }

  #newRequest(type: KeyRequest["type"]): KeyRequest {
    if (type === "read") return { type, key: KEY };
    const from = this.#lastWritten++;
    return type === "write"
      ? { type, key: KEY, value: from + 1 }
      : { type, key: KEY, from, to: from + 1 };
  }
}
