// One node of a replicated key-value store. Nodes talk over TCP, and clients use HTTP.
// Usage: keyValueStore.ts ID DIRECTORY RAFT_PORT_1,RAFT_PORT_2,RAFT_PORT_3 HTTP_PORT
import { randomInt, randomUUID } from "node:crypto";
import * as http from "node:http";
import * as net from "node:net";
import { text } from "node:stream/consumers";
import { decodeMessage, encodeMessage, nodeId, RawNode } from "@chronik/core/raft";
import type { Entry, Message, NodeId, Snapshot } from "@chronik/core/raft";
import { openStorage } from "@chronik/core/storage";
import { FrameSplitter } from "@chronik/core/wire";

/** A command without a value is a read. Reads go through the log too, so they are never stale. */
type Command = { readonly request: string; readonly key: string; readonly value?: string };

const HOST = "127.0.0.1";
const SNAPSHOT_INTERVAL = 100;
const [idText = "", directory = "", portList = "", httpPort = ""] = process.argv.slice(2);
const id = nodeId(Number(idText));
const ports = portList.split(",").map(Number);
const initialVoters = ports.map((_, at) => nodeId(at + 1));

const storage = await openStorage(directory, { id, initialVoters, trailingEntries: 10 });
const timing = { electionTicks: 10, heartbeatTicks: 1, preVote: true, checkQuorum: true };
const limits = { maxSizePerMsgBytes: 1 << 20, maxInflightMessages: 256 };
const node = new RawNode({ id, storage, random: (n) => randomInt(n), ...timing, ...limits });

// The state machine. After a restart, the node returns the entries that follow the snapshot again.
const waiting = new Map<string, (status: number, body?: string) => void>();
let values = restore(storage.snapshot());
let isSavingSnapshot = false;

function restore({ data }: Snapshot): Map<string, string> {
  return new Map(data.length === 0 ? [] : JSON.parse(Buffer.from(data).toString()));
}

function apply({ data }: Entry): void {
  if (data.length === 0) return; // Each new leader appends an empty entry.
  const { request, key, value }: Command = JSON.parse(Buffer.from(data).toString());
  if (value !== undefined) values.set(key, value);
  waiting.get(request)?.(values.has(key) ? 200 : 404, values.get(key));
}

// The Ready loop. If a write fails, the unhandled rejection ends the process, as Raft requires.
async function work(): Promise<void> {
  while (!node.isReadyOpen && node.hasReady()) {
    const ready = node.ready();
    ready.messages.forEach(send);
    await storage.save(ready);
    ready.persistedMessages.forEach(send);
    if (ready.snapshot !== null) values = restore(ready.snapshot);
    ready.committedEntries.forEach(apply);
    node.advance(ready);

    const { index, confState } = storage.snapshot().metadata; // The membership never changes here.
    if (!isSavingSnapshot && node.applied >= index + SNAPSHOT_INTERVAL) {
      isSavingSnapshot = true; // The loop does not wait for the snapshot, so heartbeats continue.
      const data = Buffer.from(JSON.stringify([...values]));
      void storage
        .saveSnapshot(node.applied, data, confState)
        .then(() => (isSavingSnapshot = false));
    }
  }
}

setInterval(() => {
  node.tick();
  void work();
}, 100);

// The transport. Each message has a four-byte size prefix. Raft resends whatever is lost.
const sockets = new Map<NodeId, net.Socket>();

function connect(to: NodeId): net.Socket {
  const socket = net.connect({ host: HOST, port: ports[to - 1]!, noDelay: true });
  socket.on("error", () => node.reportUnreachable(to)).on("close", () => sockets.delete(to));
  sockets.set(to, socket);
  return socket;
}

function send(message: Message): void {
  const { to, type } = message;
  const encoded = encodeMessage(message);
  const size = Buffer.alloc(4);
  size.writeInt32BE(encoded.length);
  (sockets.get(to) ?? connect(to)).write(Buffer.concat([size, encoded]), (error) => {
    if (type === "MsgSnap") node.reportSnapshot(to, error ? "failed" : "finished");
  });
}

function receive(socket: net.Socket): void {
  const splitter = new FrameSplitter(2 ** 30);
  socket.on("error", (error) => console.error(error.message));
  socket.on("data", (chunk) => {
    const split = splitter.push(chunk);
    if (!split.ok) return void socket.destroy(new Error(split.message));
    for (const frame of split.frames) {
      const message = decodeMessage(frame.subarray(4));
      if ("error" in message) return void socket.destroy(new Error(message.error));
      node.step(message);
    }
    void work();
  });
}

// The API, on any node: PUT /KEY, GET /KEY, and GET / for the node's status.
async function serve(incoming: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
  const { method, url: key = "/" } = incoming;
  if (method !== "GET" && method !== "PUT") return void response.writeHead(405).end();
  if (key === "/" && method === "GET") {
    const { role, lead, term, vote, applied, firstIndex } = node;
    return void response.end(JSON.stringify({ role, lead, term, vote, applied, firstIndex }));
  }
  const request = randomUUID();
  const command: Command = {
    request,
    key,
    ...(method === "PUT" && { value: await text(incoming) }),
  };
  const timer = setTimeout(() => respond(504, "Timed out. A write may still take effect."), 3_000);
  function respond(status: number, body?: string): void {
    clearTimeout(timer);
    waiting.delete(request);
    response.writeHead(status).end(body);
  }
  waiting.set(request, respond);
  if (node.propose(Buffer.from(JSON.stringify(command))) !== "ok") respond(503, "No leader.");
  void work();
}

net.createServer(receive).listen(ports[id - 1], HOST);
http
  .createServer(
    (incoming, response) => void serve(incoming, response).catch(() => response.destroy()),
  )
  .listen(Number(httpPort), HOST, () =>
    console.log(`Node ${id} is at http://${HOST}:${httpPort}/`),
  );
