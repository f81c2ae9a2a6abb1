import { formatList } from "../base/format.ts";
import { NO_NODE } from "../base/ids.ts";
import type { NodeId } from "../base/ids.ts";
import { messageOf } from "./call.ts";
import type { Call, Failure } from "./call.ts";
import type { Member } from "./member.ts";
import type { Request } from "./request.ts";
import type { Seat, Verdict } from "./roster.ts";

/** These bound a node's memory while the cluster has no quorum. */
export const WAITING_CALLS_MAX = 65_536;
export const WAITING_BYTES_MAX = 67_108_864;

/** The operations that a member offers its callers. The host calls `check` after each `work` of the member. */
export class Calls {
  readonly #member: Member;
  readonly #commandBytesMax: number;
  readonly #open = new Set<Call>();
  /** The calls that wait for the membership or the leader to change, each with a function that may end it. */
  readonly #watches = new Map<Call, () => void>();
  #failure: Failure | null = null;

  constructor(member: Member, commandBytesMax: number) {
    this.#member = member;
    this.#commandBytesMax = commandBytesMax;
  }

  propose(command: unknown, call: Call): void {
    this.#request("command", command, call, (result) => call.finish(result));
  }

  read(query: () => unknown, call: Call): void {
    if (this.#accept(call)) this.#member.reads.add(call, () => call.finish(query()));
  }

  /** Finishes with the ID of the member at this address, which is new unless there already is one. */
  admit(address: string, call: Call): void {
    this.#change("add", address, call, (id) => call.finish(id));
  }

  addMember(address: string, call: Call): void {
    this.#change("add", address, call, (id) =>
      this.#watch(call, () => {
        const seat = this.#member.state.roster.get(id);
        if (seat?.role === "voter") call.finish();
        if (seat === undefined) call.reject(`${address} was removed before it became a voter.`);
      }),
    );
  }

  removeMember(address: string, call: Call): void {
    const member = this.#member;
    let removed: NodeId | null = null;
    this.#change("remove", address, call, (id) => (removed = id));
    this.#watch(call, () => {
      // A member may learn of its own removal from a peer, and never apply its request.
      const isGone = address === member.config.address && member.removal !== null;
      if (isGone || (removed !== null && member.state.roster.isRemoved(removed))) call.finish();
    });
  }

  /** Without an address, finishes once any other member leads. */
  transferLeadership(address: string | undefined, call: Call): void {
    if (!this.#accept(call)) return;
    const { node, reads, config } = this.#member;
    let attempt = { term: -1, endTick: 0 };
    const transfer = (): void => {
      if (node.lead === NO_NODE) return;
      const target = address === undefined ? this.#successor() : this.#voterAt(address);
      if (typeof target === "string") return call.reject(target);
      if (node.lead === target.id) return call.finish();
      if (attempt.term !== node.term) {
        // The leader takes no commands during a transfer, so it gets one attempt.
        attempt = { term: node.term, endTick: this.#member.ticks + 2 * config.electionTicks };
        call.mayTakeEffect = true;
        node.transferLeader(target.id);
      } else if (this.#member.ticks > attempt.endTick) {
        const message = `${target.address} did not become the leader. Check that it is running and has caught up.`;
        call.fail({ code: "TIMEOUT", message });
      }
    };
    // The read makes the roster current.
    reads.add(call, () => this.#watch(call, transfer));
  }

  check(): void {
    for (const watch of this.#watches.values()) watch();
    const { removal } = this.#member;
    if (removal !== null) this.close(removal);
  }

  /** Fails all calls, also later ones. */
  close(failure: Failure): void {
    this.#failure ??= failure;
    for (const call of this.#open) call.fail(failure);
  }

  /** The state that keeps calls waiting, as far as this member knows. */
  get obstacle(): string {
    const { node, state } = this.#member;
    const { seats } = state.roster;
    const list = (isListed: (seat: Seat) => boolean): string =>
      formatList(seats.filter(isListed).map(({ address }) => address));
    const voters = list(({ role }) => role === "voter");
    const joining = list(({ role, isLeaving }) => role !== "voter" && !isLeaving);
    const leaving = list(({ isLeaving }) => isLeaving);
    const sentences = [
      node.lead === NO_NODE &&
        `This node knows no leader. Check that it can reach a majority of ${voters}.`,
      joining !== "" && `A new member (${joining}) votes once it is running and has caught up.`,
      leaving !== "" &&
        `A removal (${leaving}) waits until a majority of the remaining voters have caught up.`,
    ];
    return sentences.filter(Boolean).join(" ");
  }

  #accept(call: Call, sizeBytes: number = 0): boolean {
    const waitingBytes = this.#member.proposals.sizeBytes;
    const isFull =
      sizeBytes > 0 && waitingBytes > 0 && waitingBytes + sizeBytes > WAITING_BYTES_MAX;
    if (this.#failure !== null) call.fail(this.#failure);
    else if (isFull || this.#open.size >= WAITING_CALLS_MAX) {
      const message = `This node already has ${this.#open.size} unfinished calls with ${waitingBytes} bytes. Wait for some of them, and try again.`;
      call.fail({ code: "OVERLOADED", message });
    }
    if (call.isOver) return false;
    this.#open.add(call);
    call.onEnd(() => this.#open.delete(call));
    return true;
  }

  #request(
    kind: Request["kind"],
    value: unknown,
    call: Call,
    applied: (result: unknown) => void,
  ): void {
    let payload: Uint8Array;
    try {
      payload = this.#member.config.codec.encode(value);
    } catch (cause) {
      const message = `Cannot serialize the command: ${messageOf(cause)}. Pass plain data.`;
      return call.fail({ code: "INVALID_COMMAND", message, cause });
    }
    if (kind === "command" && payload.length > this.#commandBytesMax) {
      const message = `The command has ${payload.length} bytes, but the limit is ${this.#commandBytesMax}. Split it, or raise the option "commandBytesMax".`;
      return call.fail({ code: "COMMAND_TOO_LARGE", message });
    }
    if (this.#accept(call, payload.length))
      this.#member.proposals.add({ kind, payload, call, applied });
  }

  #change(kind: "add" | "remove", address: string, call: Call, then: (id: NodeId) => void): void {
    this.#request(kind, address, call, (result) => {
      const verdict = result as Verdict;
      if ("rejection" in verdict) call.reject(verdict.rejection);
      else then(verdict.id);
    });
  }

  #watch(call: Call, watch: () => void): void {
    this.#watches.set(call, watch);
    call.onEnd(() => this.#watches.delete(call));
  }

  #voterAt(address: string): Seat | string {
    const seat = this.#member.state.roster.at(address);
    return seat?.role === "voter" ? seat : `${address} is not a voter, so it cannot lead.`;
  }

  /** The leader if that is another member, or else the voter that is furthest ahead. */
  #successor(): Pick<Seat, "id" | "address"> | string {
    const { node, state } = this.#member;
    if (node.lead !== node.id) return { id: node.lead, address: "" };
    const [best] = node
      .status()
      .progress.filter(({ id, learner }) => id !== node.id && !learner)
      .sort((a, b) => b.match - a.match || Number(b.recentActive) - Number(a.recentActive));
    return (
      state.roster.get(best?.id ?? NO_NODE) ?? "This node is the only voter. Add a member first."
    );
  }
}
