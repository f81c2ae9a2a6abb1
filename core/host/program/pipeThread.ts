/** The entry point of the thread that owns a program's pipes, and relays them to a `Connection`. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { setImmediate, setTimeout } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import { STEP_BYTES_MAX } from "./connection.ts";
import type { FromPipes, ToPipes } from "./connection.ts";
import { deliver } from "./mailbox.ts";
import type { Mailbox } from "./mailbox.ts";
import { describeSpawnError, killTree, spawnTree } from "./processTree.ts";
import type { Launch } from "./processTree.ts";

export interface PipeThreadData {
  readonly launch: Launch;
  readonly mailbox: Mailbox;
}

export interface ProcessChange {
  readonly pid: number;
  readonly isRunning: boolean;
}

/** The wait for the rest of stdout after an exit, because a daemon may keep the pipe open. */
const DRAIN_MS = 100;

const { launch, mailbox } = workerData as PipeThreadData;
const send = (message: FromPipes): void => deliver(mailbox, message);
const announce = (change: ProcessChange): void => parentPort!.postMessage(change, []);

let current: ChildProcess | null = null;
let bytesInStep = 0;

mailbox.port.on("message", (message: ToPipes) => {
  bytesInStep = 0;
  if (typeof message === "string") current?.stdin!.write(message);
  else if (message.kind === "start") void start(message.stderr);
  else void stop();
});

async function start(stderr: number): Promise<void> {
  let child: ChildProcess;
  try {
    child = spawnTree(launch, { stdio: ["pipe", "pipe", stderr] });
    await once(child, "spawn");
  } catch (error) {
    return send({ kind: "ready", error: describeSpawnError(launch.command[0]!, error as Error) });
  }
  const [pid, stdout] = [child.pid!, child.stdout!];
  const relay = (message: FromPipes): void => void (current === child && send(message));
  current = child;
  announce({ pid, isRunning: true });
  child.stdin!.on("error", () => relay({ kind: "stdinClosed" }));
  stdout.on("data", (chunk: Buffer) => {
    relay(chunk.toString("latin1"));
    if ((bytesInStep += chunk.length) > STEP_BYTES_MAX) stdout.pause();
  });
  const closed = new Promise((resolve) => stdout.on("error", () => {}).on("close", resolve));
  void closed.then(() => relay({ kind: "stdoutClosed" }));
  send({ kind: "ready" });

  const [code, signal] = await once(child, "exit");
  killTree(pid);
  announce({ pid, isRunning: false });
  await Promise.race([closed, setTimeout(DRAIN_MS).then(() => setImmediate())]);
  relay({ kind: "exit", status: signal ? `signal ${signal}` : `code ${code}` });
}

async function stop(): Promise<void> {
  const child = current;
  current = null;
  if (child?.exitCode === null && child.signalCode === null) {
    killTree(child.pid!);
    await once(child, "exit");
  }
  child?.stdout!.destroy();
  send({ kind: "ready" });
}
