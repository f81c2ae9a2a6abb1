import { ByteReader, ByteWriter } from "../../base/bytes.ts";
import { crc32c } from "../../base/crc32c.ts";
import { leaderEpoch, offset } from "../../base/ids.ts";
import { cached } from "../../base/maps.ts";
import { utf8Decode, utf8Encode } from "../../base/utf8.ts";
import type { DiskCompletion, DiskOperation } from "../../wal/disk.ts";
import type { BrokerConfig } from "../config.ts";
import { diskFailure } from "../outbox.ts";
import type { DiskStep, DiskUser } from "../outbox.ts";
import type { ReplicaLog } from "../replicas/replicaLog.ts";
import { ArrivalTimes, UNKNOWN_MS } from "./arrivalTimes.ts";
import type { ArrivalSpan } from "./arrivalTimes.ts";
import { logId } from "./timeSkips.ts";

/**
 * The file is only a hint: without it, records just appear to have arrived later. Numbers are little-endian.
 *
 *     magic u32 | version u32 | for each log: key (u16 length and UTF-8), span count u16,
 *     and for each span: end offset i64, leader epoch i32, from i64, to i64
 *     | crc32c u32 of the preceding bytes
 */
export const ARRIVAL_TIMES_FILE = "arrival-times";
const TEMPORARY_FILE = `${ARRIVAL_TIMES_FILE}.tmp`;
const VERSION = 1;
/** The bytes "CHAT". */
const MAGIC = 0x5441_4843;
const CHECKSUM_BYTES = 4;
const WHOLE_FILE = 2 ** 30;

type StoredSpans = ReadonlyMap<string, readonly ArrivalSpan[]>;

/** Samples and persists the arrival times of a broker's logs. */
export class ArrivalStore implements DiskUser {
  readonly #logs: ReadonlyMap<string, ReplicaLog>;
  readonly #config: Pick<BrokerConfig, "controls">;
  readonly #nextOperationId: () => number;
  readonly #times = new WeakMap<ReplicaLog, ArrivalTimes>();
  /** Null until the file has been read. */
  #stored: StoredSpans | null = null;
  #steps: DiskStep[] = [
    { kind: "read", file: ARRIVAL_TIMES_FILE, position: 0, sizeBytes: WHOLE_FILE },
  ];
  #isInFlight = false;
  #isChanged = false;
  #sampledAtMs = UNKNOWN_MS;
  #sampleCount = 0;

  constructor(
    logs: ReadonlyMap<string, ReplicaLog>,
    config: Pick<BrokerConfig, "controls">,
    nextOperationId: () => number,
  ) {
    this.#config = config;
    this.#logs = logs;
    this.#nextOperationId = nextOperationId;
  }

  /** Takes the first sample once the file has been read. Returns false until then. */
  start(nowMs: number): boolean {
    if (this.#stored === null) return false;
    if (this.#sampleCount === 0) this.#sampleLogs(nowMs, (log) => log.group === 0);
    return true;
  }

  of(log: ReplicaLog): ArrivalTimes {
    const create = () => new ArrivalTimes(log, this.#stored?.get(logId(log)), this.#config);
    return cached(this.#times, log, create);
  }

  sample(nowMs: number): void {
    this.#sampleLogs(nowMs, () => true);
    if (this.#isChanged && !this.#isInFlight) this.#save();
  }

  nextOperation(): DiskOperation | null {
    const step = this.#isInFlight ? undefined : this.#steps.shift();
    if (step === undefined) return null;
    this.#isInFlight = true;
    return { ...step, id: this.#nextOperationId() };
  }

  complete({ error, bytes }: DiskCompletion): string | null {
    this.#isInFlight = false;
    if (this.#stored === null) this.#stored = bytes === null ? new Map() : decode(bytes);
    else if (error?.kind === "failed") return diskFailure(error.message);
    else if (error !== null) {
      this.#steps = [];
      this.#isChanged = true;
    }
    return null;
  }

  #sampleLogs(nowMs: number, isReady: (log: ReplicaLog) => boolean): void {
    for (const log of this.#logs.values()) {
      if (!isReady(log)) continue;
      // After a restart, a Raft group appends its old records again.
      const isReplayed = log.group > 0 && this.#sampleCount === 1;
      const times = this.of(log);
      const hasGrown = times.sample(isReplayed ? UNKNOWN_MS : this.#sampledAtMs, nowMs);
      if (hasGrown) this.#isChanged = true;
    }
    this.#sampledAtMs = nowMs;
    this.#sampleCount++;
  }

  #save(): void {
    const logs = [...this.#logs.values()].filter((log) => this.of(log).spans.length > 0);
    const bytes = encode(new Map(logs.map((log) => [logId(log), this.of(log).spansToStore])));
    this.#isChanged = false;
    this.#steps = [
      { kind: "remove", file: TEMPORARY_FILE },
      { kind: "create", file: TEMPORARY_FILE },
      { kind: "append", file: TEMPORARY_FILE, bytes, sync: true },
      { kind: "rename", file: TEMPORARY_FILE, to: ARRIVAL_TIMES_FILE },
      { kind: "syncDirectory" },
    ];
  }
}

function encode(stored: StoredSpans): Uint8Array {
  const writer = new ByteWriter("little");
  writer.u32(MAGIC);
  writer.u32(VERSION);
  for (const [key, spans] of stored) {
    const text = utf8Encode(key);
    writer.u16(text.length);
    writer.bytes(text);
    writer.u16(spans.length);
    for (const span of spans) {
      writer.i64(span.endOffset);
      writer.i32(span.leaderEpoch);
      writer.i64(span.fromMs);
      writer.i64(span.toMs);
    }
  }
  writer.u32(crc32c(writer.peek()));
  return writer.take();
}

/** Returns an empty map if the file is corrupt. */
function decode(bytes: Uint8Array): StoredSpans {
  const stored = new Map<string, readonly ArrivalSpan[]>();
  const end = bytes.length - CHECKSUM_BYTES;
  if (end < 0 || new ByteReader(bytes, "little", end).u32() !== crc32c(bytes, 0, end))
    return stored;
  const reader = new ByteReader(bytes, "little", 0, end);
  if (reader.u32() !== MAGIC || reader.u32() !== VERSION) return stored;
  while (reader.remaining > 0 && !reader.failed) {
    const key = utf8Decode(reader.bytes(reader.u16()));
    const spans = Array.from({ length: reader.u16() }, () => ({
      endOffset: offset(reader.i64()),
      leaderEpoch: leaderEpoch(reader.i32()),
      fromMs: reader.i64(),
      toMs: reader.i64(),
    }));
    stored.set(key, spans);
  }
  return stored;
}
