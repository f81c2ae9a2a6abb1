import { onTestFinished } from "vitest";
import { startCluster } from "../cluster.ts";
import type { Cluster, ClusterOptions } from "../cluster.ts";

/** Starts a cluster that is stopped when the current test ends. */
export async function clusterForTest(options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await startCluster(options);
  onTestFinished(() => cluster.stop());
  return cluster;
}
