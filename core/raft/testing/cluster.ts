import { index, nodeId, term } from "../../base/ids.ts";
import type { Index, NodeId } from "../../base/ids.ts";
import type { RaftConfig } from "../config.ts";
import { confStateOf, MemoryStorage } from "../log/memoryStorage.ts";
import type { Message } from "../message.ts";
import type { RawNode } from "../rawNode.ts";
import type { ReadState } from "../ready.ts";
import { Disk } from "./disk.ts";
import { bytes, Member, text } from "./member.ts";

export { bytes, text };

/**
 * A cluster for tests. Hosts process Readys in small steps, between which a test may crash them.
 * Messages stay in flight until the test delivers or drops them.
 */

export type Options = Partial<Omit<RaftConfig, "id" | "storage">>;

export const DEFAULTS = {
  electionTicks: 10,
  heartbeatTicks: 1,
  maxSizePerMsgBytes: 1 << 20,
  maxInflightMessages: 256,
};

/** The mulberry32 generator, so that tests are reproducible. */
function seeded(seed: number): (n: number) => number {
  let state = seed >>> 0;
  return (n) => {
    state = (state + 0x6d2b79f5) >>> 0;
    let t = Math.imul(state ^ (state >>> 15), state | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) % n;
  };
}

export class Cluster {
  readonly ids: readonly NodeId[];
  readonly members: readonly Member[];
  /** Messages in flight, in the order in which they were sent. */
  readonly inFlight: Message[] = [];
  /** The confirmed linearizable reads of each node. */
  readonly reads = new Map<number, ReadState[]>();

  /**
   * Nodes 1 to `size` form a group. The `spare` nodes after them have no configuration and may be added
   * later. They will need a snapshot, because the log does not contain the initial configuration.
   */
  constructor(size: number, options: Options = {}, seed = 1, spare = 0) {
    const random = options.random ?? seeded(seed);
    const all = Array.from({ length: size + spare }, (_, i) => nodeId(i + 1));
    this.ids = all.slice(0, size);
    const confState = confStateOf(this.ids);
    this.members = all.map((id) => {
      const storage = new MemoryStorage(id > size ? undefined : confState);
      if (spare > 0 && id <= size) {
        const metadata = { confState, index: index(1), term: term(1) };
        storage.applySnapshot({ metadata, data: bytes("0") });
      }
      const reads: ReadState[] = [];
      this.reads.set(id, reads);
      const member: Member = new Member(new Disk(storage), {
        config: { ...DEFAULTS, ...options, random, id },
        isChecked: true,
        choose: () => 0,
        changed: () => member.renewSnapshot(),
        took: (ready) => reads.push(...("readStates" in ready ? ready.readStates : [])),
        send: (messages) => this.inFlight.push(...messages),
      });
      member.restart();
      return member;
    });
  }

  member(id: number): Member {
    const member = this.members[id - 1];
    if (member === undefined) throw new Error(`no node ${id}`);
    return member;
  }

  node(id: number): RawNode {
    return this.member(id).running;
  }

  deliver(m: Message): void {
    const to = this.members[m.to - 1]?.node;
    if (to === null || to === undefined) return this.drop(m);
    to.step(m);
    if (m.type === "MsgSnap") this.members[m.from - 1]?.node?.reportSnapshot(m.to, "finished");
  }

  /** Drops a message. For a snapshot the host reports the failure to the sender. */
  drop(m: Message): void {
    if (m.type === "MsgSnap") this.members[m.from - 1]?.node?.reportSnapshot(m.to, "failed");
  }

  /**
   * Processes Readys and delivers messages until the cluster is idle. Messages that fail `passes` are
   * dropped.
   */
  settle(passes: (m: Message) => boolean = () => true): void {
    for (;;) {
      for (const member of this.members) member.workAll();
      if (this.inFlight.length === 0) return;
      for (const m of this.inFlight.splice(0)) {
        if (passes(m)) this.deliver(m);
        else this.drop(m);
      }
    }
  }

  /** Elects `id` and waits until the cluster is idle. */
  elect(id: number): void {
    this.node(id).campaign();
    this.settle();
  }

  /** The log of a node as "term:data" strings. */
  logOf(id: number): string[] {
    const node = this.node(id);
    const entries = node.entries(node.firstIndex, (node.lastIndex + 1) as Index);
    if (typeof entries === "string") throw new Error(entries);
    return entries.map((entry) => `${entry.term}:${text(entry.data)}`);
  }
}
