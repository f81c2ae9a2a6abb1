import { hexWord } from "../../base/hex.ts";
import { cached } from "../../base/maps.ts";
import type { DiskCrash, DiskFile, DiskProbe } from "../../machines/disk/diskFaults.ts";
import type { WorldEvent } from "../../sim/index.ts";
import {
  FORMAT_VERSION,
  payloadChecksum,
  readRecordHeader,
  RECORD_HEADER_BYTES,
  segmentOfFileName,
} from "../../wal/index.ts";
import { findReadableRecords } from "../../wal/tornTail.ts";
import { RecordReader } from "../cluster/recordReader.ts";
import type { DamageView, WritePathView, WrittenItemView } from "../model/writePath.ts";
import { METADATA_LOG } from "../model/writePath.ts";
import { nodeName } from "../narration/richText.ts";
import type { ProcessSource, WorldSource } from "../source.ts";
import { LoggedItems } from "./loggedItems.ts";
import type { Logged } from "./loggedItems.ts";
import type { FoundUnreadable } from "./segmentScan.ts";
import type { EventContext } from "../cluster/eventContext.ts";

const ITEMS_MAX = 6;
/** Only the newest segments are decoded. */
const SEGMENTS_MAX = 3;

type Flip = Extract<WorldEvent["event"], { kind: "bitFlipped" }>;

/** The effect of a crash on the log. */
interface Aftermath {
  /** The items that were only in the page cache, each in the state that the crash left it in. */
  readonly items: readonly WrittenItemView[];
  readonly torn: DamageView | null;
}

interface Corruption {
  readonly damage: DamageView;
  /** The item that the unreadable bytes used to be, if it belongs to the log. */
  readonly corrupt: Logged | undefined;
}

/** Builds each node's `WritePathView` for one log. */
export class WritePaths {
  readonly #batches = new RecordReader();
  readonly #flips = new Map<number, readonly Flip[]>();
  #log = "";
  #group: number | null = null;
  /** Keyed by node, then by file name. */
  #readers = new Map<number, ReadonlyMap<string, LoggedItems>>();
  #aftermaths = new WeakMap<DiskCrash, Aftermath>();
  #corruptions = new WeakMap<FoundUnreadable, Corruption>();

  observe({ node, event }: WorldEvent): void {
    if (event.kind === "bitFlipped")
      this.#flips.set(node, [...(this.#flips.get(node) ?? []), event]);
    if (event.kind === "diskWiped" || event.kind === "diskReplaced") this.#flips.delete(node);
  }

  /** `log` is a partition's name or `METADATA_LOG`. The followed partition's log consists of Raft entries. */
  of(
    world: Pick<WorldSource, "processes" | "disk">,
    log: string,
    raft?: Pick<EventContext, "followed" | "group">,
  ): Record<string, WritePathView> {
    const group = log === METADATA_LOG ? 0 : log === raft?.followed ? raft.group : null;
    if (log !== this.#log || group !== this.#group) {
      this.#group = group;
      this.#log = log;
      this.#readers = new Map();
      this.#aftermaths = new WeakMap();
      this.#corruptions = new WeakMap();
    }
    return Object.fromEntries(
      world.processes.map((one) => [nodeName(one.node), this.#path(one, world.disk(one.node))]),
    );
  }

  #path({ node, state }: ProcessSource, { files, lastCrash }: DiskProbe): WritePathView {
    let items: readonly WrittenItemView[] = [];
    let damage: DamageView | null = null;
    let hasTornTail = false;
    for (const [file, { all, unreadable }] of this.#read(node, files)) {
      let logged = all;
      let corrupt: Logged | undefined;
      if (unreadable?.isUnfinished) hasTornTail = true;
      else if (unreadable !== null && damage === null) {
        const flips = this.#flips.get(node) ?? [];
        const found = cached(this.#corruptions, unreadable, () =>
          this.#corruption(file, unreadable, flips),
        );
        ({ damage, corrupt } = found);
        if (corrupt !== undefined)
          logged = [...all, corrupt].sort((a, b) => a.position - b.position);
      }
      for (const one of logged) {
        items = items.filter(({ at }) => at < one.from);
        if (one.item === null) continue;
        const itemState = one === corrupt ? "damaged" : durability(one, file);
        items = [...items, { ...one.item, state: itemState, wasUnsynced: false }];
      }
    }
    const log = this.#log;
    if (lastCrash === undefined)
      return { log, items: items.slice(-ITEMS_MAX), crash: null, damage };

    const aftermath = cached(this.#aftermaths, lastCrash, () => this.#aftermath(lastCrash));
    const isDown = state === "crashed";
    items = withAftermath(items, aftermath.items, isDown);
    const isTornShown = hasTornTail || items.some((item) => item.state === "damaged");
    if (aftermath.torn !== null && isTornShown) {
      damage ??= { ...aftermath.torn, kind: isDown ? "torn" : "truncated" };
    }
    const hadLied = lastCrash.files.some(({ before }) => before.liedBytes > 0);
    const crash = isDown ? { cause: lastCrash.cause, hadLied } : null;
    return { log, items: items.slice(-ITEMS_MAX), crash, damage };
  }

  #read(node: number, files: readonly DiskFile[]): readonly (readonly [DiskFile, LoggedItems])[] {
    const known = this.#readers.get(node);
    const read = files
      .filter(isSegment)
      .slice(-SEGMENTS_MAX)
      .map((file) => [file, known?.get(file.name)?.read(file) ?? this.#decode(file)] as const);
    this.#readers.set(node, new Map(read.map(([file, reader]) => [file.name, reader])));
    return read;
  }

  #decode(file: DiskFile): LoggedItems {
    return new LoggedItems(file, this.#log, this.#group, this.#batches).read(file);
  }

  #aftermath({ files }: DiskCrash): Aftermath {
    const items: WrittenItemView[] = [];
    let torn: DamageView | null = null;
    for (const { before, after } of files.filter((file) => isSegment(file.before))) {
      const unreadable = after === null ? null : this.#decode(after).unreadable;
      const tail = unreadable?.isUnfinished ? unreadable : null;
      if (after !== null && tail !== null) torn = damageOf("torn", after, tail, before.bytes);
      const readableBytes = tail?.position ?? after?.sizeBytes ?? 0;
      for (const one of this.#decode(before).all) {
        if (one.item === null || durability(one, before) === "durable") continue;
        const loss = one.position === tail?.position ? "damaged" : "lost";
        const state = one.end <= readableBytes ? "durable" : loss;
        items.push({ ...one.item, state, wasUnsynced: true });
      }
    }
    return { items, torn };
  }

  /** Flips the bits back to learn which item the unreadable bytes were. */
  #corruption(file: DiskFile, range: FoundUnreadable, flips: readonly Flip[]): Corruption {
    const own = flips.filter(
      (flip) => flip.file === file.name && flip.byte >= range.position && flip.byte < range.end,
    );
    const bytes = file.bytes.slice();
    for (const { byte, bit } of own) bytes[byte]! ^= 1 << bit;
    const corrupt = this.#decode({ ...file, bytes }).all.find(
      ({ position }) => position === range.position,
    );
    const flippedByte = own[0] === undefined ? null : own[0].byte - range.position;
    const segment = {
      segment: segmentOfFileName(file.name) ?? 0,
      file: file.name,
      bytes: file.bytes,
    };
    const wasSynced = findReadableRecords(segment, range.end).durableBefore >= range.sequence;
    const damage = { ...damageOf("corrupt", file, range, bytes), flippedByte, wasSynced };
    return { corrupt, damage };
  }
}

const isSegment = ({ name }: DiskFile): boolean => segmentOfFileName(name) !== null;

function durability(
  { end }: Logged,
  { durableBytes, liedBytes }: DiskFile,
): WrittenItemView["state"] {
  if (end <= durableBytes - liedBytes) return "durable";
  return end <= durableBytes ? "lied" : "cache";
}

/** Marks the survivors while the node is down, and appends the destroyed items that nothing has replaced. */
function withAftermath(
  items: readonly WrittenItemView[],
  unsynced: readonly WrittenItemView[],
  isDown: boolean,
): readonly WrittenItemView[] {
  const isGone = ({ state }: WrittenItemView): boolean => state !== "durable";
  const last = items.at(-1)?.at ?? -1;
  return [
    ...items.map((item) => ({
      ...item,
      wasUnsynced: isDown && unsynced.some((one) => one.at === item.at && !isGone(one)),
    })),
    ...unsynced
      .filter((item) => isGone(item) && item.at > last)
      .map((item) => ({ ...item, wasUnsynced: isDown })),
  ];
}

/** `intact` is the file without the damage. */
function damageOf(
  kind: DamageView["kind"],
  { name, bytes }: DiskFile,
  { position, end }: FoundUnreadable,
  intact: Uint8Array,
): DamageView {
  const place = { segment: segmentOfFileName(name) ?? 0, version: FORMAT_VERSION } as const;
  const header = readRecordHeader(bytes, place, position);
  const payloadBytes = readRecordHeader(intact, place, position)?.payloadBytes;
  const sizeBytes =
    payloadBytes === undefined ? end - position : RECORD_HEADER_BYTES + payloadBytes;
  const foundBytes = Math.min(sizeBytes, bytes.length - position);
  const checksums = header && {
    stored: hexWord(header.payloadCrc),
    computed: hexWord(payloadChecksum(bytes, place, position, position + foundBytes)),
  };
  return {
    kind,
    headerBytes: RECORD_HEADER_BYTES,
    sizeBytes,
    foundBytes,
    flippedByte: null,
    checksums,
  };
}
