import { metadataVersionOf } from "../../../metadata/index.ts";
import type { ClusterMetadata } from "../../../metadata/index.ts";
import type { AdminResponse } from "../../../wire/index.ts";
import { OWN_RELEASE } from "./handshake.ts";
import { rateLimitedLog } from "./rateLimitedLog.ts";

/** A running broker retries much sooner, so an older rejection means that the peer has stopped. */
const REJECTION_KEPT_MS = 10_000;

/** Which side opened a connection. */
type Direction = "inbound" | "outbound";

/** The outcome of the latest handshakes with other brokers, for the log, /healthz and `cluster status`. */
export class PeerReleases {
  readonly #warn: (text: string) => void;
  readonly #releases: Map<number, string>;
  readonly #rejections = new Map<`${Direction} ${number}`, { reason: string; atMs: number }>();

  constructor(id: number, warn: (text: string) => void) {
    this.#warn = rateLimitedLog(warn);
    this.#releases = new Map([[id, OWN_RELEASE.release]]);
  }

  /** `rejection` is null if the brokers can work together. */
  met(peer: number, direction: Direction, release: string, rejection: string | null): void {
    this.#releases.set(peer, release);
    if (rejection === null) this.#rejections.delete(`${direction} ${peer}`);
    else this.rejected(peer, direction, rejection);
  }

  /** Warns only once while the rejection lasts. */
  rejected(peer: number, direction: Direction, reason: string): void {
    if (!this.rejections().includes(reason)) this.#warn(reason);
    this.#rejections.set(`${direction} ${peer}`, { reason, atMs: performance.now() });
  }

  /** Why this broker cannot talk to some of its peers, as complete sentences. */
  rejections(): string[] {
    const sinceMs = performance.now() - REJECTION_KEPT_MS;
    const recent = [...this.#rejections.values()].filter(({ atMs }) => atMs > sinceMs);
    return [...new Set(recent.map(({ reason }) => reason))];
  }

  /** Adds the releases to a response to `status`. The metadata cannot hold them, because 0.6.0 would reject it. */
  status(response: AdminResponse, metadata: ClusterMetadata): AdminResponse {
    const { result } = response;
    if (result === null) return response;
    const releases = [...metadata.nodes.values()]
      .filter(({ state }) => state !== "removed")
      .sort((a, b) => a.node - b.node)
      .map(({ node }) => `n${node} ${this.#releases.get(node) ?? "unknown"}`);
    const facts = [
      ...result.facts,
      { name: "metadata version", value: metadataVersionOf(metadata) },
      { name: "releases", value: releases.join(", ") },
    ];
    return { ...response, result: { ...result, facts } };
  }
}
