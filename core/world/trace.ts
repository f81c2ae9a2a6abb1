import { hexWord } from "../base/hex.ts";
import { NO_BYTES } from "../base/bytes.ts";
import type { Message } from "../raft/message.ts";
import type { Request, Response } from "../wire/index.ts";
import type { DiskOperation } from "../wal/disk.ts";
import type { ClientPayload, Flight, Payload } from "../machines/network/network.ts";

/** The codes that a trace hashes for each event. Changing one changes every trace. */
const EVENTS = {
  tick: 1,
  diskCompletion: 2,
  messageLost: 3,
  messageArrived: 4,
  clientTimer: 5,
  writeTorn: 7,
  diskWiped: 8,
  processKilled: 9,
} as const;
export type TracedEvent = keyof typeof EVENTS;

/** An odd constant with irregular bits. Multiplying by it spreads each input bit to the higher bits. */
const SPREAD = 0x9e3779b1;

/**
 * A rolling hash of everything that happens in a world. Runs with the same hash had the same events in the
 * same order. Only integers, characters and bytes are hashed, field by field, so the result is the same in
 * every JavaScript engine.
 */
export class Trace {
  #a = 0x811c9dc5 | 0;
  #b = 0x2f0b4c47 | 0;

  /** Hashes a 32-bit integer. */
  word(word: number): void {
    this.#a = Math.imul(this.#a ^ word, 0x01000193);
    this.#a ^= this.#a >>> 15;
    this.#b = Math.imul(this.#b + word, 0x85ebca6b);
    this.#b ^= this.#b >>> 13;
  }

  /** Hashes an integer of up to 53 bits. */
  number(value: number): void {
    this.word(value | 0);
    this.word(Math.floor(value / 4_294_967_296) | 0);
  }

  text(value: string): void {
    this.word(value.length);
    for (let i = 0; i < value.length; i++) this.word(value.charCodeAt(i));
  }

  /** Uses four parallel sums, because records dominate the trace and a CRC would take three times as long. */
  bytes(bytes: Uint8Array): void {
    const { length } = bytes;
    let a = 0;
    let b = 0;
    let c = 0;
    let d = 0;
    let at = 0;
    // Most partitions of a fetch response have no records.
    if (length >= 16) {
      const view = new DataView(bytes.buffer, bytes.byteOffset, length);
      for (const end = length - 15; at < end; at += 16) {
        a = mixed(a, view.getInt32(at, true));
        b = mixed(b, view.getInt32(at + 4, true));
        c = mixed(c, view.getInt32(at + 8, true));
        d = mixed(d, view.getInt32(at + 12, true));
      }
    }
    for (; at < length; at++) a = mixed(a, bytes[at]!);
    this.word(length);
    this.word(a);
    this.word(b);
    this.word(c);
    this.word(d);
  }

  /** `subject` is the number of a node, a message or a client. */
  event(kind: TracedEvent, nowUs: number, subject: number): void {
    this.number(nowUs);
    this.number(EVENTS[kind]);
    this.number(subject);
  }

  flight(flight: Flight): void {
    this.text(flight.from.name);
    this.text(flight.to.name);
    this.number(flight.sentAtUs);
    this.number(flight.arrivesAtUs);
    this.#payload(flight.payload);
  }

  disk(operation: DiskOperation): void {
    this.text(operation.kind);
    this.word(operation.id);
    if (operation.kind === "syncDirectory") return;
    this.text(operation.file);
    switch (operation.kind) {
      case "append":
        this.word(operation.sync ? 1 : 0);
        return this.bytes(operation.bytes);
      case "read":
        this.number(operation.position);
        return this.number(operation.sizeBytes);
      case "truncate":
        return this.number(operation.sizeBytes);
      case "rename":
        return this.text(operation.to);
      default:
        return;
    }
  }

  /** The hash as 16 hexadecimal digits. */
  hex(): string {
    return hexWord(this.#a) + hexWord(this.#b);
  }

  #payload(payload: Payload): void {
    this.text(payload.kind);
    if (payload.kind === "raft") {
      this.number(payload.generation);
      this.number(payload.toGeneration);
      return this.#raft(payload.message);
    }
    if (payload.kind === "request") {
      this.number(payload.correlationId);
      this.number(payload.generation);
      return this.#request(payload.request);
    }
    if (payload.kind === "response") {
      this.number(payload.correlationId);
      return this.#response(payload.response);
    }
    if (payload.kind === "program") return this.text(payload.body.type);
    this.#client(payload);
  }

  #client(payload: ClientPayload): void {
    this.number(payload.connection);
    if (payload.kind === "serverFrame") return this.bytes(payload.traced ?? payload.frame);
    if ("frame" in payload) return this.bytes(payload.frame);
    if (payload.kind === "connectionClosed") return;
    this.number(payload.correlationId);
    if (payload.kind === "adminRequest") return this.text(payload.request.command.kind);
    this.word(payload.response.errorCode);
    this.word(payload.response.controllerId);
  }

  #raft(message: Message): void {
    this.text(message.type);
    this.number(message.term);
    this.number(message.logTerm);
    this.number(message.index);
    this.number(message.commit);
    this.word(message.entries.length);
    this.word(message.reject ? 1 : 0);
    this.number(message.rejectHint);
    for (const { term, index, data } of message.entries) {
      this.number(term);
      this.number(index);
      this.bytes(data);
    }
    if (message.snapshot === null) return;
    const { metadata, data } = message.snapshot;
    this.number(metadata.index);
    this.number(metadata.term);
    this.bytes(data);
  }

  /** Hashes an inter-broker request. Client requests are hashed as frames. */
  #request(request: Request): void {
    this.text(request.api);
    switch (request.api) {
      case "produce":
        this.word(request.acks);
        for (const { topic, partition, records } of request.partitions) {
          this.text(topic);
          this.word(partition);
          this.bytes(records ?? NO_BYTES);
        }
        return;
      case "fetch":
        this.word(request.replicaId);
        this.number(request.replicaEpoch);
        for (const partition of request.partitions) {
          this.text(partition.topic);
          this.word(partition.partition);
          this.number(partition.fetchOffset);
          this.number(partition.currentLeaderEpoch);
          this.number(partition.lastFetchedEpoch);
        }
        return;
      case "brokerHeartbeat":
        this.word(request.brokerId);
        return this.number(request.incarnation);
      case "join":
        this.word(request.node);
        return this.number(request.generation);
      default:
        return;
    }
  }

  #response(response: Response): void {
    this.text(response.api);
    switch (response.api) {
      case "produce":
        for (const partition of response.partitions) {
          this.text(partition.topic);
          this.word(partition.partition);
          this.word(partition.errorCode);
          this.number(partition.baseOffset);
        }
        return;
      case "fetch":
        for (const partition of response.partitions) {
          this.text(partition.topic);
          this.word(partition.partition);
          this.word(partition.errorCode);
          this.number(partition.highWatermark);
          this.number(partition.divergingEpoch?.endOffset ?? -1);
          this.bytes(partition.records);
        }
        return;
      case "brokerHeartbeat":
      case "join":
        return this.word(response.errorCode);
      default:
        return;
    }
  }
}

/** Mixes a word into a sum, so that the result depends on both the words and their order. */
function mixed(sum: number, word: number): number {
  return Math.imul(((sum << 13) | (sum >>> 19)) ^ word, SPREAD);
}
