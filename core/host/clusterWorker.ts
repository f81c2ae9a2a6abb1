/** The entry point of a cluster's worker thread. `cluster/worker/workerCluster.ts` is the parent's side. */
import { parentPort, workerData } from "node:worker_threads";
import type { ClusterOptions } from "./cluster/clusterOptions.ts";
import { RemoteCalls } from "./cluster/worker/remoteCalls.ts";
import type { RemoteMessage } from "./cluster/worker/remoteCalls.ts";
import { startCluster } from "./cluster/testCluster.ts";
import type { FromWorker } from "./cluster/worker/workerCluster.ts";

const port = parentPort!;
const post = (message: FromWorker): void => port.postMessage(message, []);

// An error here ends the thread, which rejects the parent's `startCluster` call.
const cluster = await startCluster({
  ...(workerData as ClusterOptions),
  onLog: (line) => post({ kind: "logged", line }),
});
const calls = new RemoteCalls(port);
port.on("message", (message: RemoteMessage) => calls.receive(message));
post({ kind: "started", cluster: calls.encode(cluster) });
