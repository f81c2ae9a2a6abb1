// One node of a replicated key-value store. Nodes talk over TCP, and clients use HTTP.
// Usage: keyValueStore.ts ID DIRECTORY RAFT_PORT_1,RAFT_PORT_2,RAFT_PORT_3 HTTP_PORT
import * as http from "node:http";
import { text } from "node:stream/consumers";
import { replicate, ReplicationError } from "@chronik/core/replicate";

/** Only the logs of earlier releases have commands without a value, which were reads. */
type Command = { readonly key: string; readonly value?: string };

const HOST = "127.0.0.1";
const [id = "", directory = "", ports = "", httpPort = ""] = process.argv.slice(2);
// A node keeps its address, such as "node:1", even if it restarts on another port.
const endpoints = Object.fromEntries(ports.split(",").map((port, at) => [`node:${at + 1}`, +port]));
const founders = Object.keys(endpoints);

let values = new Map<string, string>();
const store = {
  apply: ({ key, value }: Command) => void (value === undefined || values.set(key, value)),
  snapshot: () => values,
  restore: (state: Map<string, string>) => void (values = state),
};

const parse = (data: Uint8Array) => JSON.parse(Buffer.from(data).toString());
const node = await replicate(store, {
  directory,
  address: `node:${id}`,
  founders,
  endpoints,
  snapshotEntries: 100,
  commandBytesMax: 2 ** 29,
  // Until release 0.7.0, this example ran a Ready loop of its own, and stored JSON.
  migration: { command: parse, state: (data) => new Map<string, string>(parse(data)) },
  onStop: (reason) => {
    throw reason;
  },
});

// The API, on any node: PUT /KEY, GET /KEY, and GET / for the node's status.
async function serve(request: http.IncomingMessage): Promise<[status: number, body?: string]> {
  const { method, url: key = "/" } = request;
  const { role, leader, term, votedFor, applied, firstIndex } = node.status();
  if (method !== "GET" && method !== "PUT") return [405];
  if (key === "/" && method === "GET") {
    const [lead, vote] = [leader, votedFor].map((address) => founders.indexOf(address ?? "") + 1);
    return [200, JSON.stringify({ role, lead, term, vote, applied, firstIndex })];
  }
  if (leader === null) return [503, "No leader."];
  const limit = { timeoutMs: 3_000 };
  try {
    if (method === "GET") {
      const value = await node.read(() => values.get(key), limit);
      return value === undefined ? [404] : [200, value];
    }
    const value = await text(request);
    await node.propose({ key, value }, limit);
    return [200, value];
  } catch (error) {
    if (!(error instanceof ReplicationError)) throw error;
    return [error.code === "TIMEOUT" || error.mayTakeEffect ? 504 : 503, error.message];
  }
}

http
  .createServer((request, response) => {
    serve(request).then(
      ([status, body]) => response.writeHead(status).end(body),
      () => response.destroy(),
    );
  })
  .listen(Number(httpPort), HOST, () =>
    console.log(`Node ${id} is at http://${HOST}:${httpPort}/`),
  );
