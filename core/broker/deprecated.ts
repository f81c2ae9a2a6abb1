/** Exports that remain for programs written against earlier releases. */
import type { NodeId } from "../base/ids.ts";
import type { DiskCompletion } from "../wal/index.ts";
import type { Response } from "../wire/index.ts";
import { Admin } from "./console/admin.ts";
import { Partitions } from "./replicas/partitions.ts";
import { Serving } from "./serving.ts";
import type { ServingParts } from "./serving.ts";
import { RecoveredReplicas } from "./storage/recoveredReplicas.ts";

/**
 * @deprecated The result of `serve`, with the member names of release 0.1.0. Use `Broker`, which serves
 * clients itself.
 */
export class CompatibleServing extends Serving {
  /** @deprecated Use `runConnections`. */
  goOn(): boolean {
    return this.runConnections();
  }

  /** @deprecated Use `peerResponse`. */
  peerAnswered(from: NodeId, correlationId: number, response: Response): void {
    this.peerResponse(from, correlationId, response);
  }

  /** @deprecated Use `diskCompleted`. */
  diskAnswered(): void {
    this.diskCompleted();
  }

  /** @deprecated The node's `DiskQueue` routes completions. */
  owns(operation: number): boolean {
    return this.diskUsers.some((user) => user === this.disk.userOf(operation));
  }

  /** @deprecated Use `DiskQueue.complete`. */
  complete(completion: DiskCompletion): string | null {
    return this.disk.complete(completion);
  }
}

/** @deprecated The type of `serve`. */
export interface Serve {
  (parts: ServingParts): CompatibleServing;
  recoverReplicas(): RecoveredReplicas;
  createPartitions(...parts: ConstructorParameters<typeof Partitions>): Partitions;
}

/** @deprecated Every broker serves clients, so the constructor of `Broker` no longer needs this. */
export const serve: Serve = Object.assign((parts: ServingParts) => new CompatibleServing(parts), {
  recoverReplicas: () => new RecoveredReplicas(),
  createPartitions: (...parts: ConstructorParameters<typeof Partitions>) =>
    new Partitions(...parts),
});

/** @deprecated The type of `laterParts.createAdmin`. */
export type CreateAdmin = (...parts: ConstructorParameters<typeof Admin>) => Pick<Admin, "handle">;

/** @deprecated Every broker handles admin commands. */
export const createAdmin: CreateAdmin = (...parts) => new Admin(...parts);
