import type { DiskFile } from "../../machines/disk/diskFaults.ts";
import { diskItem } from "./diskItem.ts";
import type { DiskItem, FoundIn } from "./diskItem.ts";
import { SegmentScan } from "./segmentScan.ts";
import type { FoundUnreadable } from "./segmentScan.ts";
import { DISK_ITEMS_MAX } from "../model/disk.ts";

/** A log file and its decoded items. */
export class SegmentFile {
  readonly #place: Omit<FoundIn, "bytes">;
  #scan: SegmentScan;
  /** Null while the items are not shown, to save memory. */
  #items: readonly DiskItem[] | null = [];
  #damaged: DiskItem | null = null;
  #end: {
    readonly found: FoundUnreadable;
    readonly isTorn: boolean;
    readonly item: DiskItem;
  } | null = null;

  constructor(place: Omit<FoundIn, "bytes">) {
    this.#place = place;
    this.#scan = new SegmentScan(place.segment);
  }

  /** The last `DISK_ITEMS_MAX` items, oldest first. */
  get items(): readonly DiskItem[] {
    const items = this.#items ?? [];
    return this.#end === null ? items : [...items, this.#end.item];
  }

  /** The first unreadable item. */
  get unreadable(): DiskItem | null {
    return this.#damaged ?? this.#end?.item ?? null;
  }

  get recordCount(): number {
    return this.#scan.recordCount;
  }

  get lastSequence(): number {
    return this.#scan.lastSequence;
  }

  /** `isLast` marks the final segment, the only one that can have a torn tail. */
  read(file: DiskFile, lastSequence: number, isLast: boolean, isShown: boolean): void {
    if (isShown && this.#items === null) {
      this.#scan = new SegmentScan(this.#place.segment);
    }
    const { isNew, found } = this.#scan.read(file, lastSequence);
    const place = { ...this.#place, bytes: file.bytes.subarray(0, file.sizeBytes) };
    if (isNew) {
      this.#items = [];
      this.#damaged = null;
    }
    if (!isShown) {
      this.#items = null;
    } else if (found.length > 0) {
      const described = found.slice(-DISK_ITEMS_MAX).map((one) => diskItem(one, place, false));
      this.#items = [...(this.#items ?? []), ...described].slice(-DISK_ITEMS_MAX);
    }
    const damaged = found.find(({ kind }) => kind === "unreadable");
    if (damaged !== undefined) this.#damaged ??= diskItem(damaged, place, false);
    this.#readEnd(place, isLast);
  }

  #readEnd(place: FoundIn, isLast: boolean): void {
    const found = this.#scan.end;
    const isTorn = isLast && found !== null && found.isUnfinished;
    if (found === null) this.#end = null;
    else if (this.#end?.found !== found || this.#end.isTorn !== isTorn) {
      this.#end = { found, isTorn, item: diskItem(found, place, isTorn) };
    }
  }
}
