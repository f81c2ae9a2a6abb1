/** One node of a counter. Each line of stdin is a request, and gets one line of JSON. */
import { monitorEventLoopDelay } from "node:perf_hooks";
import { createInterface } from "node:readline";
import { replicate } from "../../../core/host/replicate.ts";

export interface Load {
  readonly kind: "load";
  readonly concurrency: number;
  readonly seconds: number;
  readonly commandBytes: number;
}

export type Request =
  | Load
  | { readonly kind: "status" }
  /** Adds this many blocks of 1 MB to the state. */
  | { readonly kind: "grow"; readonly megabytes: number }
  | { readonly kind: "addMember"; readonly address: string };

export interface Status {
  readonly isLeader: boolean;
  readonly term: number;
  readonly firstIndex: number;
  readonly megabytes: number;
  readonly longestDelayMs: number;
}

const BLOCK_BYTES = 1_000_000;
const [directory = "", address = "", list = ""] = process.argv.slice(2);
const founders = list.split(",");
const delay = monitorEventLoopDelay();
delay.enable();

let state = { count: 0, blocks: [] as Uint8Array[] };
const node = await replicate(
  {
    apply(command: Uint8Array): number {
      if (command.length === BLOCK_BYTES) state.blocks.push(command);
      return ++state.count;
    },
    snapshot: () => state,
    restore: (saved) => void (state = saved),
  },
  { directory, address, ...(founders.includes(address) ? { founders } : { join: founders[0] }) },
);

async function rateOf({ concurrency, seconds, commandBytes }: Load): Promise<number> {
  const startedMs = performance.now();
  const elapsed = (): number => (performance.now() - startedMs) / 1_000;
  let count = 0;
  const client = async (): Promise<void> => {
    for (; elapsed() < seconds; count++) await node.propose(Buffer.allocUnsafe(commandBytes));
  };
  await Promise.all(Array.from({ length: concurrency }, client));
  return count / elapsed();
}

async function respond(request: Request): Promise<Status | number> {
  if (request.kind === "load") return await rateOf(request);
  if (request.kind === "addMember") await node.addMember(request.address, { timeoutMs: 120_000 });
  for (let left = request.kind === "grow" ? request.megabytes : 0; left > 0; left--)
    await node.propose(Buffer.alloc(BLOCK_BYTES, left));
  const { role, term, firstIndex } = node.status();
  const [megabytes, longestDelayMs] = [state.blocks.length, delay.max / 1e6];
  return { isLeader: role === "leader", term, firstIndex, megabytes, longestDelayMs };
}

for await (const line of createInterface({ input: process.stdin }))
  console.log(JSON.stringify(await respond(JSON.parse(line) as Request)));
await node.stop();
