import type { Process } from "../machines/node/process.ts";
import { CLIENTS_MAX } from "../machines/options/runOptions.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";

/**
 * The test cluster starts no client before its first brokers serve, and connects an external one only to a broker
 * that does. Such a request was therefore served when it was recorded, even if this release's broker is slower.
 * Without this, the stored runs of release 0.3.0, which let clients in earlier, would lose their requests.
 */
export function wasLetIn(
  client: number,
  { node, incarnation }: Process,
  options: RunOptions,
): boolean {
  const { advertisedAddresses, nodeCount } = options;
  if (advertisedAddresses === undefined) return false;
  return client > CLIENTS_MAX || (node <= nodeCount && incarnation === 1);
}
