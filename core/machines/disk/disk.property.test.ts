import * as fc from "fast-check";
import { expect, test } from "vitest";
import { scaled } from "../../base/testScale.contract.ts";
import { nodeId } from "../../base/ids.ts";
import type { DiskOperation } from "../../wal/disk.ts";
import { Disk } from "./disk.ts";
import type { DiskTimer, DiskWrite } from "./disk.ts";
import type { DiskFault } from "./diskFaults.ts";
import { DEFAULT_RUN_OPTIONS } from "../options/runOptions.ts";
import { Scheduler } from "../../world/scheduler.ts";
import { SharedBytes } from "./sharedBytes.ts";

/** A reference model of a disk, with two full copies of its files: the visible and the durable state. */
class ModelDisk {
  visible = new Map<string, ModelFile>();
  durable = new Map<string, ModelFile>();
  lies = false;
  losesNames = false;
  failsSync = false;

  /** Returns whether the operation succeeds. */
  do(operation: DiskOperation): boolean {
    if (operation.kind === "syncDirectory") return this.#syncNames();
    const file = this.visible.get(operation.file);
    switch (operation.kind) {
      case "create":
        if (file === undefined) {
          this.visible.set(operation.file, { visible: [], durable: [], reportedBytes: 0 });
        }
        return file === undefined;
      case "remove":
        this.visible.delete(operation.file);
        return true;
      case "append":
        file?.visible.push(...operation.bytes);
        return file !== undefined && (!operation.sync || this.#sync(file));
      case "sync":
        return file !== undefined && this.#sync(file);
      case "truncate":
        if (file === undefined || operation.sizeBytes > file.visible.length) return false;
        file.visible.length = operation.sizeBytes;
        file.reportedBytes = Math.min(file.reportedBytes, operation.sizeBytes);
        return this.#sync(file);
      case "rename":
        if (file === undefined) return false;
        this.visible.delete(operation.file);
        this.visible.set(operation.to, file);
        return true;
      case "read":
        return file !== undefined;
    }
  }

  losePower(): void {
    if (this.losesNames) this.visible = new Map(this.durable);
    else this.durable = new Map(this.visible);
    for (const file of this.visible.values()) {
      file.visible = [...file.durable];
      file.reportedBytes = file.visible.length;
    }
  }

  #sync(file: ModelFile): boolean {
    if (this.#fails()) {
      file.visible.length = file.reportedBytes;
      return false;
    }
    if (!this.lies) file.durable = [...file.visible];
    file.reportedBytes = file.visible.length;
    return true;
  }

  #syncNames(): boolean {
    const fails = this.#fails();
    if (fails) this.visible = new Map(this.durable);
    else if (!this.lies) this.durable = new Map(this.visible);
    return !fails;
  }

  #fails(): boolean {
    const { failsSync } = this;
    this.failsSync = false;
    return failsSync;
  }
}
interface ModelFile {
  visible: number[];
  durable: number[];
  reportedBytes: number;
}

type Step =
  | DiskOperation
  | { readonly kind: "losePower" }
  | { readonly kind: "failSync" }
  | { readonly kind: "fault"; readonly fault: DiskFault; readonly on: boolean };

const file = fc.constantFrom("a", "b", "c");
const id = fc.constant(0);
/** Either tiny or about the size of a disk block. */
const sizeBytes = fc.oneof(fc.nat(6), fc.integer({ min: 4_094, max: 4_098 }));
const bytes = fc.oneof(
  fc.uint8Array({ maxLength: 5 }),
  fc.tuple(sizeBytes, fc.nat(255)).map(([size, byte]) => new Uint8Array(size).fill(byte)),
);
const name = fc.oneof({ weight: 3, arbitrary: fc.constant("a") }, file);
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ kind: fc.constantFrom("create", "sync", "remove"), id, file }),
  fc.record({ kind: fc.constant("syncDirectory"), id }),
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant("append"),
      id,
      file: name,
      bytes,
      sync: fc.boolean(),
    }),
  },
  fc.record({ kind: fc.constant("truncate"), id, file: name, sizeBytes }),
  fc.record({ kind: fc.constant("read"), id, file, position: sizeBytes, sizeBytes }),
  fc.record({ kind: fc.constant("rename"), id, file, to: file }),
  fc.record({ kind: fc.constantFrom("losePower", "failSync") }),
  fc.record({
    kind: fc.constant("fault"),
    fault: fc.constantFrom<DiskFault>("lyingSync", "lostNames", "slow"),
    on: fc.boolean(),
  }),
);

/** Strings compare much faster than arrays of numbers. */
const textOf = (bytes: Iterable<number>): string => Buffer.from([...bytes]).toString("hex");

test("the disk matches the reference model, including after power failures", () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const scheduler = new Scheduler<{ moment: DiskTimer; write: DiskWrite }>();
      const options = { ...DEFAULT_RUN_OPTIONS, tornTails: false };
      const disk = new Disk(
        nodeId(1),
        1,
        options,
        (atUs, moment, write) => scheduler.schedule(atUs, { moment, write }),
        false,
        new SharedBytes(),
      );
      const model = new ModelDisk();
      const apply = (operation: DiskOperation): void => {
        disk.submit(operation, scheduler.nowUs);
        const [due] = scheduler.takeNext();
        const { completion } = disk.complete(due!.write, scheduler.nowUs)!;
        expect(completion.error === null).toBe(model.do(operation));
        if (operation.kind !== "read" || completion.error !== null) return;
        const { position, sizeBytes } = operation;
        const read = model.visible
          .get(operation.file)!
          .visible.slice(position, position + sizeBytes);
        expect(textOf(completion.bytes!)).toBe(textOf(read));
      };
      apply({ kind: "create", id: 0, file: "a" });
      apply({ kind: "append", id: 0, file: "a", bytes: Uint8Array.of(1, 2, 3, 4), sync: true });
      for (const one of steps) {
        if (one.kind === "losePower") {
          disk.losePower(scheduler.nowUs, false);
          model.losePower();
        } else if (one.kind === "failSync") {
          disk.failNextSync();
          model.failsSync = true;
        } else if (one.kind === "fault") {
          disk.setFault(one.fault, one.on);
          if (one.fault === "lyingSync") model.lies = one.on;
          if (one.fault === "lostNames") model.losesNames = one.on;
        } else {
          apply(one);
        }
        const shown = [...disk.image()].map(([name, bytes]) => [name, textOf(bytes)] as const);
        const expected = [...model.visible].map(
          ([name, { visible }]) => [name, textOf(visible)] as const,
        );
        expect(new Map(shown)).toEqual(new Map(expected));
        for (const { name, durableBytes, isNameDurable } of disk.files) {
          expect(durableBytes).toBe(model.visible.get(name)!.reportedBytes);
          expect(isNameDurable).toBe(model.durable.get(name) === model.visible.get(name));
        }
      }
    }),
    { numRuns: scaled(2_000) },
  );
});
