import { describe, expect, test } from "vitest";
import { encodeRecordBatch, encodeRequest, decodeResponse } from "../wire/index.ts";
import type { ClientApi, ClientRequest, ResponseOf } from "../wire/index.ts";
import type { SocketAnswer } from "./clientSide.ts";
import { createWorld, replay } from "../world/world.ts";
import type { Run } from "../run/run.ts";
import { threeBrokers } from "../run/scenario.ts";
import type { World } from "../world/world.ts";

const READY_US = 5_000_000;
const END = { topic: "orders", partition: 0, currentLeaderEpoch: -1, timestampMs: -1 } as const;

/** An external client that sends one request at a time. */
class Guest {
  readonly answers: SocketAnswer[] = [];
  readonly world: World;
  #socket = 0;
  #correlationId = 0;

  constructor(changed: Partial<Run["options"]> = {}) {
    const { options, ...run } = threeBrokers(1);
    const advertisedAddresses = ["127.0.0.1:9092", "127.0.0.1:9093", "127.0.0.1:9094"];
    const reachable = { ...run, options: { ...options, ...changed, advertisedAddresses } };
    this.world = createWorld(reachable, { onSocketAnswer: (answer) => this.answers.push(answer) });
    this.world.runUntil(READY_US);
  }

  connect(node: number, clientId = "payments"): number {
    const socket = ++this.#socket;
    expect(this.world.act({ kind: "connect", socket, node, clientId })).toEqual({ ok: true });
    return socket;
  }

  send(socket: number, frame: Uint8Array): void {
    const text = Buffer.from(frame).toString("base64");
    expect(this.world.act({ kind: "send", socket, frame: text })).toEqual({ ok: true });
  }

  ask<Api extends ClientApi>(
    socket: number,
    request: Extract<ClientRequest, { api: Api }>,
    apiVersion: number,
  ): ResponseOf<Api> {
    const correlationId = ++this.#correlationId;
    const clientId = "payments";
    this.send(socket, encodeRequest(request, { apiVersion, correlationId, clientId }));
    const answer = this.next();
    if (answer.kind !== "frame") throw new Error(answer.reason);
    const decoded = decodeResponse(answer.frame, request.api, apiVersion);
    if (!decoded.ok) throw new Error(decoded.message);
    expect(decoded.correlationId).toBe(correlationId);
    return decoded.response;
  }

  next(): SocketAnswer {
    const limitUs = this.world.nowUs + 5_000_000;
    while (this.answers.length === 0) {
      if (!this.world.stepTimestamp() || this.world.nowUs > limitUs) throw new Error("no answer");
    }
    return this.answers.shift()!;
  }

  produce(socket: number, value: string) {
    const records = [{ key: null, value: new TextEncoder().encode(value) }];
    const batch = encodeRecordBatch({
      baseOffset: 0,
      leaderEpoch: 0,
      firstTimestampMs: 0,
      records,
    });
    const partitions = [{ topic: "orders", partition: 0, records: batch }];
    const request = { api: "produce", transactionalId: null, acks: -1, timeoutMs: 5_000 } as const;
    return this.ask(socket, { ...request, partitions }, 9).partitions[0]!;
  }

  /** Looks up the leader of orders-0 with a Metadata request. */
  leader(): number {
    const socket = this.connect(1);
    const topics = [{ topic: "orders", topicId: "" }];
    const request = { api: "metadata", topics, allowAutoTopicCreation: false } as const;
    const { topics: described } = this.ask(socket, request, 8);
    this.world.act({ kind: "close", socket });
    return described[0]!.partitions[0]!.leaderId;
  }

  /** Checks that the run replays identically without the client. */
  expectEqualReplay(): void {
    const { world } = this;
    expect(world.violation).toBeNull();
    const run = JSON.parse(JSON.stringify(world.run)) as Run;
    expect(replay(run, world.nowUs).traceHash()).toBe(world.traceHash());
  }
}

describe("an external client", () => {
  test("can produce and fetch, and the run replays to the same trace without the client", () => {
    const guest = new Guest();
    const socket = guest.connect(guest.leader());
    expect(guest.produce(socket, "one")).toMatchObject({ errorCode: 0, baseOffset: 0 });
    expect(guest.produce(socket, "two")).toMatchObject({ errorCode: 0, baseOffset: 1 });
    const ends = { api: "listOffsets", replicaId: -1, partitions: [END] } as const;
    expect(guest.ask(socket, ends, 7).partitions[0]?.offset).toBe(2);
    expect(guest.world.clients.at(-1)).toMatchObject({
      kind: "guest",
      client: 21,
      clientId: "payments",
      socketCount: 1,
      requestCount: 4,
      answerCount: 4,
    });
    expect(guest.world.act({ kind: "close", socket })).toEqual({ ok: true });
    guest.world.runUntil(guest.world.nowUs + 1_000_000);
    guest.expectEqualReplay();
  });

  test("keeps a recorded connection to a broker that has not caught up", () => {
    const guest = new Guest();
    const { world } = guest;
    const restart = (): void => {
      world.act({ kind: "kill", node: 1 });
      world.act({ kind: "restart", node: 1 });
    };
    restart();
    expect(guest.leader()).toBeGreaterThan(0);
    restart();
    expect(world.processes[0]!.broker!.servesClients).toBe(false);
    guest.expectEqualReplay();
  });

  test("loses its connections when a broker crashes, and fails over to another broker", () => {
    const guest = new Guest();
    const leader = guest.leader();
    const [used, idle] = [guest.connect(leader), guest.connect(leader)];
    guest.produce(used, "one");
    guest.world.act({ kind: "kill", node: leader });
    expect([guest.next(), guest.next()]).toEqual([
      { kind: "closed", socket: used, reason: "The broker has stopped." },
      { kind: "closed", socket: idle, reason: "The broker has stopped." },
    ]);
    expect(guest.world.act({ kind: "close", socket: used })).toEqual({
      ok: false,
      message: `Socket ${used} is not open.`,
    });
    const refused = guest.world.act({
      kind: "connect",
      socket: 99,
      node: leader,
      clientId: "payments",
    });
    expect(refused).toMatchObject({ ok: false });
    guest.world.runUntil(guest.world.nowUs + 5_000_000);
    const other = guest.connect((leader % 3) + 1);
    expect(guest.ask(other, { api: "metadata", topics: [], allowAutoTopicCreation: false }, 8));
    guest.expectEqualReplay();
  });

  test("gets a version 0 error response if its ApiVersions request is too new", () => {
    const guest = new Guest();
    const socket = guest.connect(1);
    const hello = { api: "apiVersions", clientSoftwareName: "x", clientSoftwareVersion: "1" };
    const frame = encodeRequest(hello as ClientRequest, {
      apiVersion: 3,
      correlationId: 7,
      clientId: "payments",
    });
    new DataView(frame.buffer).setInt16(6, 99);
    guest.send(socket, frame);
    const answer = guest.next();
    const decoded = answer.kind === "frame" && decodeResponse(answer.frame, "apiVersions", 0);
    expect(decoded).toMatchObject({ ok: true, correlationId: 7, response: { errorCode: 35 } });
    guest.expectEqualReplay();
  });

  test.each(["AAA", "AA=A", "A===", "AA-_", "AAA_", "AAAA\n", "ÄAAA"])(
    "cannot send %j, which is not Base64",
    (frame) => {
      const guest = new Guest();
      const socket = guest.connect(1);
      expect(guest.world.act({ kind: "send", socket, frame }).ok).toBe(false);
    },
  );

  test("receives the advertised addresses, and cannot connect without them", () => {
    const guest = new Guest();
    const request = { api: "metadata", topics: [], allowAutoTopicCreation: false } as const;
    const { brokers } = guest.ask(guest.connect(1), request, 8);
    expect(brokers.map(({ host, port }) => `${host}:${port}`)).toContain("127.0.0.1:9094");
    const connect = { kind: "connect", socket: 1, node: 1, clientId: "" } as const;
    expect(createWorld(threeBrokers(1)).act(connect)).toEqual({
      ok: false,
      message: "External clients require the run option advertisedAddresses.",
    });
  });

  test("is disconnected with a reason after sending an invalid frame", () => {
    const guest = new Guest();
    const socket = guest.connect(1, "");
    guest.send(socket, new Uint8Array([0, 0, 0, 3, 1, 2, 3]));
    const answer = guest.next();
    expect(answer).toMatchObject({ kind: "closed", socket });
    expect(answer.kind === "closed" && answer.reason).toContain("Malformed frame");
    guest.expectEqualReplay();
  });

  test("may reuse a correlation ID for concurrent requests", () => {
    const guest = new Guest();
    const socket = guest.connect(1);
    const request = { api: "metadata", topics: [], allowAutoTopicCreation: false } as const;
    const frame = encodeRequest(request, { apiVersion: 8, correlationId: 1, clientId: null });
    guest.send(socket, frame);
    guest.send(socket, frame);
    expect([guest.next().kind, guest.next().kind]).toEqual(["frame", "frame"]);
    guest.expectEqualReplay();
  });
});
