/** One node of `replicate()` with registers as its state machine, which its parent drives by messages. */
import { replicate } from "../../core/host/replicate.ts";
import type {
  ReplicateOptions,
  ReplicationError,
  StateMachine,
} from "../../core/host/replicate.ts";
import { Registers } from "./registers.ts";
import type { Command, State } from "./registers.ts";

export type Order =
  | { readonly kind: "command"; readonly command: Command }
  | { readonly kind: "addMember" | "removeMember" | "transferLeadership"; readonly address: string }
  | { readonly kind: "burst"; readonly count: number }
  | { readonly kind: "state" }
  | { readonly kind: "read" }
  | { readonly kind: "write" };

export type Outcome =
  | { readonly value: unknown }
  | Pick<ReplicationError, "code" | "message" | "mayTakeEffect">;

/** The last kind is the error that has stopped the node. */
export type MemberReport =
  | "launched"
  | "started"
  | { readonly id: number; readonly outcome: Outcome }
  | Pick<ReplicationError, "code" | "message">;

/** A burst's commands only take this time, like a synced transaction of a database. */
const SLOW_APPLY_MS = 5;

const registers = new Registers();
const pause = new Int32Array(new SharedArrayBuffer(4));
const machine: StateMachine<Command | null, unknown, State> = {
  apply: (command) =>
    command ? registers.apply(command) : Atomics.wait(pause, 0, 0, SLOW_APPLY_MS),
  snapshot: () => registers.snapshot(),
  restore: (state) => registers.restore(state),
};
const report = (message: MemberReport): void => void process.send!(message);
const reportStop = ({ code, message }: ReplicationError): void => report({ code, message });

process.on("disconnect", () => process.exit());
report("launched");
const node = await replicate(machine, {
  ...(JSON.parse(process.argv[2]!) as Pick<ReplicateOptions, "directory" | "address">),
  electionTimeoutMs: 500,
  snapshotEntries: 300,
  onStop: (reason) => {
    if (reason.code !== "REMOVED") reportStop(reason);
  },
}).catch((error: ReplicationError) => {
  reportStop(error);
  // The parent decides whether the error is a finding, and ends this process.
  return new Promise<never>(() => {});
});

function execute(order: Order): Promise<unknown> {
  if (order.kind === "burst")
    return Promise.all(Array.from({ length: order.count }, () => node.propose(null)));
  if (order.kind === "state") return node.read(() => registers.state);
  if (order.kind === "read") return node.read(() => null, { timeoutMs: 2_000 });
  if (order.kind === "write") return node.propose(null, { timeoutMs: 1_000 });
  if (order.kind !== "command") return node[order.kind](order.address, { timeoutMs: 3_000 });
  const { command } = order;
  // Some clients give up so soon that their commands are still on the way.
  const options = { signal: AbortSignal.timeout(command.id % 50 === 0 ? 2 : 5_000) };
  if (command.request.type !== "read") return node.propose(command, options);
  return node.read(() => registers.execute(command.request), options);
}

process.on("message", ([id, order]: [number, Order]) => {
  const reply = (outcome: Outcome): void => report({ id, outcome });
  execute(order).then(
    (value) => reply({ value: value ?? null }),
    ({ code, message, mayTakeEffect }: ReplicationError) => reply({ code, message, mayTakeEffect }),
  );
});
report("started");
