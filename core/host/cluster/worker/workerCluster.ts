import { Worker } from "node:worker_threads";
import { programUrl } from "../../packageFiles.ts";
import { checkOptions } from "../clusterOptions.ts";
import type { ClusterOptions } from "../clusterOptions.ts";
import { disposal } from "../disposal.ts";
import { Log } from "../log.ts";
import type { LogLine } from "../log.ts";
import { RemoteCalls } from "./remoteCalls.ts";
import type { RemoteMessage } from "./remoteCalls.ts";
import type { Cluster } from "../testCluster.ts";

export type FromWorker =
  | RemoteMessage
  /** `cluster` is encoded by `RemoteCalls`. */
  | { readonly kind: "started"; readonly cluster: unknown }
  | { readonly kind: "logged"; readonly line: LogLine };

const NO_PREDICATE =
  'A function cannot be passed to a cluster with "worker: true". Use a string condition, such as "orders-0 leader=n2".';

/** A stopped cluster can still be saved, so its thread ends only when the cluster is garbage collected. */
const threads = new FinalizationRegistry<Worker>((worker) => void worker.terminate());

/** Starts a test cluster in a worker thread. */
export async function startInWorker(options: ClusterOptions): Promise<Cluster> {
  checkOptions(options);
  const thread = new ClusterThread(options);
  const remote = await thread.started;
  const stop = (): Promise<void> => {
    threads.register(cluster, thread.worker);
    thread.isStopped = true;
    return remote.stop();
  };
  const cluster: Cluster = {
    ...remote,
    get log() {
      return thread.log.lines;
    },
    waitFor: async (condition, wait) => {
      // A predicate needs the world, which cannot leave its thread.
      if (typeof condition === "function") throw new TypeError(NO_PREDICATE);
      await remote.waitFor(condition, wait);
    },
    stop,
    ...disposal(stop),
  };
  return cluster;
}

class ClusterThread {
  readonly worker: Worker;
  readonly log: Log;
  readonly started: Promise<Cluster>;
  isStopped = false;

  constructor({ onLog, ...options }: ClusterOptions) {
    const worker = new Worker(programUrl("clusterWorker"), { workerData: options });
    // A stopped cluster must not keep the process alive.
    const calls: RemoteCalls = new RemoteCalls(worker, () =>
      this.isStopped && calls.isIdle ? worker.unref() : worker.ref(),
    );
    this.worker = worker;
    this.log = new Log(onLog);
    this.started = new Promise((resolve, reject) => {
      worker.on("message", (message: FromWorker) => {
        if (message.kind === "started") resolve(calls.decode(message.cluster) as Cluster);
        else if (message.kind === "logged") this.log.write(message.line);
        else calls.receive(message);
      });
      const fail = (error: Error): void => {
        reject(error);
        calls.fail(error);
      };
      worker.on("error", fail);
      worker.on("exit", () => fail(new Error("The cluster's worker thread has exited.")));
    });
  }
}
