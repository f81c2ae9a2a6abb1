import type { NodeId } from "../../base/ids.ts";
import type { MetadataCommand } from "../../metadata/command.ts";
import { encodeCommand, withTopicId } from "../../metadata/index.ts";
import { mayPropose } from "../../metadata/metadataVersion.ts";
import type { ConfState, Message } from "../../raft/index.ts";
import type { Outbox } from "../outbox.ts";
import { METADATA_GROUP } from "../storage/walStorage.ts";
import type { Generations } from "./generations.ts";
import type { MetadataLog } from "./metadataLog.ts";
import type { MetadataState } from "./metadataState.ts";
import type { GroupPeers, ReadyLoop } from "./readyLoop.ts";

const RESPONSES: ReadonlySet<Message["type"] | undefined> = new Set([
  "MsgAppResp",
  "MsgHeartbeatResp",
  "MsgVoteResp",
  "MsgPreVoteResp",
]);

/** The metadata log of a cluster, replicated by Raft. */
export class RaftMetadataLog implements MetadataLog {
  readonly #loop: ReadyLoop;
  readonly #state: MetadataState;
  /** The commands that were proposed while the Ready with this number was open, and so wait for the next one. */
  #queued: { readonly behind: number; readonly commands: Set<string> } | null = null;

  constructor(loop: ReadyLoop, state: MetadataState) {
    this.#loop = loop;
    this.#state = state;
  }

  get leader(): NodeId {
    return this.#loop.raft.lead;
  }

  get isActiveLeader(): boolean {
    return this.#loop.isActiveLeader;
  }

  get isApplied(): boolean {
    return this.#state.appliedIndex === this.#loop.raft.lastIndex;
  }

  get confState(): ConfState {
    return this.#loop.confState;
  }

  get restoring(): readonly NodeId[] {
    const { progress } = this.#loop.raft.status();
    return progress.filter(({ state }) => state === "snapshot").map(({ id }) => id);
  }

  /**
   * Ignores the retry of a command that has not left this node yet. Otherwise a slow disk would collect retries
   * during one write, and need even longer to write them.
   */
  propose(command: MetadataCommand): boolean {
    if (!mayPropose(this.#state.metadata, command)) return false;
    const bound = withTopicId(this.#state.metadata, command);
    const behind = this.#loop.openReady?.ready.number;
    if (behind === undefined) return this.#loop.propose(encodeCommand(bound));
    if (this.#queued?.behind !== behind) this.#queued = { behind, commands: new Set() };
    const { commands } = this.#queued;
    const key = JSON.stringify(bound);
    if (!commands.has(key) && !this.#loop.propose(encodeCommand(bound))) return false;
    commands.add(key);
    return true;
  }

  run(): void {
    this.#loop.run();
  }
}

/**
 * In the metadata group, a node keeps its ID when its disk is replaced. `Generations` drops messages from the
 * old disk.
 */
export function metadataPeers(generations: Generations, out: Outbox): GroupPeers {
  return {
    canVote: () => generations.canVote,
    // A node that has missed a disk's admission learns of it only if it responds to that disk's requests.
    isReachable: (to, message) =>
      generations.isReachable(to) || (RESPONSES.has(message?.type) && generations.hasReturned(to)),
    send: (message) => out.sendRaft(METADATA_GROUP, message, generations.of(message.to)),
  };
}
