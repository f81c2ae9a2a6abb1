// A Raft node. Fill in the four handlers below, following Figure 2
// of the Raft paper. Use console.log() to debug.
//
// The checker supplies time, randomness, the network and the disk,
// so use no clocks, promises or files. One process runs all nodes,
// so keep all state in the Node.

type Fields = Record<string, any>;

class Node {
  id: string;
  peers: string[];
  config: Fields; // election_ms, heartbeat_ms, max_entries, snapshot_entries
  now = 0; // The node's clock in milliseconds, which is set before each handler.
  seed: number; // Derive any randomness of your own from this.
  role: "follower" | "candidate" | "leader" = "follower";
  term = 0;
  votedFor: string | null = null;
  leader: string | null = null;
  log: { term: number; op: Fields | null }[] = []; // Raft's index 1 is log[0].
  commit = 0;
  applied = 0;
  kv: Record<string, number> = {};

  constructor(init: Fields) {
    this.id = init.node_id;
    this.peers = init.node_ids.filter((id: string) => id !== this.id);
    this.config = init.config;
    this.seed = init.seed;
  }

  /** The node starts or restarts. `disk` has everything that it has saved. */
  onStart(disk: Fields): void {
    // Start here: set the timer "election", from election_ms to twice that.
  }

  /** A timer has expired. Set it again if it should repeat. */
  onTimer(name: string): void {}

  /** A message from another node has arrived, possibly late or for the second time. */
  onMessage(peer: string, message: Fields): void {}

  /** A client sent "read" (key), "write" (key, value) or "cas" (key, from, to). */
  onRequest(client: string, request: Fields): void {
    // Reply with "read_ok" (value), "write_ok", "cas_ok" or "error" (code). The codes are
    // 11 (not the leader), 20 (no such key) and 22 (the value is not `from`).
  }

  /** Checked after every step. With snapshots, add snapshot_index and snapshot_term. */
  state(): Fields {
    const { role, term, votedFor, leader, log, commit, applied, kv } = this;
    return { role, term, voted_for: votedFor, leader, log, commit, applied, kv };
  }

  /** Sends an object with a `type`, such as "request_vote" or "request_vote_res". */
  send(dest: string, message: Fields): void {
    emit(this.id, dest, message);
  }

  reply(client: string, request: Fields, response: Fields): void {
    this.send(client, { ...response, in_reply_to: request.msg_id });
  }

  /** Writes the keys of `data` atomically. Later messages wait until the write is durable. */
  save(data: Fields): void {
    this.send("host", { type: "save", data });
  }

  /** Sets a one-shot timer with a random delay, replacing any timer of that name. */
  setTimer(name: string, minMs: number, maxMs = minMs): void {
    this.send("host", { type: "set_timer", name, min_ms: minMs, max_ms: maxMs });
  }

  cancelTimer(name: string): void {
    this.send("host", { type: "cancel_timer", name });
  }
}

// The rest is the protocol loop, which you need not change.

const nodes = new Map<string, Node>();
let outputs: Fields[] = [];

function emit(src: string, dest: string, body: Fields): void {
  // The copy keeps later changes to the log out of this output.
  outputs.push(JSON.parse(JSON.stringify({ src, dest, body })));
}

/** Handles one input, and returns its outputs. */
export function step({ step, now, src, dest, body }: Fields): Fields[] {
  outputs = [];
  if (dest === "all") {
    nodes.clear();
    return [{ src: dest, dest: "host", body: { type: "done", step, protocol: 1 } }];
  }
  if (src === "host" && body.type === "init") nodes.set(dest, new Node(body));
  const node = nodes.get(dest)!;
  node.now = now;
  if (src.startsWith("n")) node.onMessage(src, body);
  else if (src.startsWith("c")) node.onRequest(src, body);
  else if (body.type === "init") node.onStart(body.disk);
  else if (body.type === "timer") node.onTimer(body.name);
  emit(dest, "host", { type: "done", step, state: node.state() });
  return outputs;
}

// The Workshop calls step() itself. In a terminal, run `npm install`, and then:
//     npx --no-install chronik raft check --stage election -- node --import tsx node.ts
// To debug a failed run: node --import tsx --inspect-brk node.ts raft-failure.jsonl
if (typeof process !== "undefined") {
  globalThis.console = new console.Console(process.stderr); // Keeps logs out of the protocol.
  const runFile = process.argv.find((word) => word.endsWith(".jsonl"));
  const source = runFile
    ? process.getBuiltinModule("node:fs").createReadStream(runFile)
    : process.stdin;
  const lines = process.getBuiltinModule("node:readline").createInterface(source);
  lines.on("line", (line) => {
    const input = runFile ? JSON.parse(line).in : JSON.parse(line);
    if (input === undefined) return;
    try {
      outputs = step(input);
    } catch (error) {
      console.error(error);
      emit(input.dest, "host", { type: "fail", text: String(error) });
      emit(input.dest, "host", { type: "done", step: input.step });
    }
    process.stdout.write(outputs.map((output) => `${JSON.stringify(output)}\n`).join(""));
  });
}
