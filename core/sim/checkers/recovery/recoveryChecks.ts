import { nodeName } from "../../../base/format.ts";
import type { NodeId } from "../../../base/ids.ts";
import { finish } from "../../../base/steps.ts";
import { Broker } from "../../../broker/index.ts";
import type { BrokerInput } from "../../../broker/index.ts";
import { recover } from "../../../broker/storage/recover.ts";
import { metadataFingerprint } from "../../../metadata/index.ts";
import { splitChance } from "../../chance.ts";
import type { DiskWrite } from "../../disk/disk.ts";
import type { NodeProcess } from "../../process.ts";
import type { Breach, Evidence } from "../checker.ts";
import type { SyncedLog } from "../protocol/syncedLog.ts";
import { RECOVERY_COMPLETE } from "../rules.ts";
import { corruptedCopy, crashedCopy } from "./diskCopies.ts";
import type { DiskCopy } from "./diskCopies.ts";
import { unfinishedWork } from "./idleDisk.ts";
import { wrongRecovery } from "./recoveredState.ts";

/** The fixed cost of a recovery, and of each file, as a number of bytes that take as long to read. */
const RECOVERY_BYTES = 4_096;
const FILE_BYTES = 256;
/** Starting a broker costs more than its recovery, so only one of this many copies is started. */
const START_ODDS = 4;
/** A broker starts its background work at a tick, and one piece of work may wait for another. */
const IDLE_TICKS = 5;

interface DiskActivity {
  write: DiskWrite | null;
  idleTicks: number;
}

/**
 * Checks recovery without waiting for a crash. When a disk starts or ends an operation, it recovers a copy of that
 * disk, as a power failure or a corruption would leave it.
 */
export class RecoveryChecks {
  readonly #bytesPerOperation: number;
  readonly #disks = new Map<NodeId, DiskActivity>();
  #creditBytes = 0;

  /** See `RunOptions.recoveryCheckBytes`. */
  constructor(bytesPerOperation: number) {
    this.#bytesPerOperation = bytesPerOperation;
  }

  /** Called after a step of a broker with a healthy disk, once the disk has received its operations. */
  stepped(
    process: NodeProcess,
    input: BrokerInput,
    synced: SyncedLog,
    nowUs: number,
  ): Breach | null {
    const { node, disk, incarnation } = process;
    const broker = process.broker!;
    const activity = this.#disks.get(node) ?? { write: null, idleTicks: 0 };
    this.#disks.set(node, activity);
    const isChanged = activity.write !== disk.current;
    activity.write = disk.current;
    if (isChanged) {
      activity.idleTicks = 0;
      return this.#checkCopy(process, synced, nowUs);
    }
    const isIdle = disk.current === null && !disk.faults.full && broker.heldStages.size === 0;
    if (!isIdle || process.sinceUs + broker.config.tickUs >= nowUs) activity.idleTicks = 0;
    if (input.kind !== "tick" || ++activity.idleTicks !== IDLE_TICKS) return null;
    const work = unfinishedWork(broker, disk.files, incarnation);
    return work && { ...work, text: `${nodeName(node)} ${work.text}.`, nodes: [node] };
  }

  #checkCopy(process: NodeProcess, synced: SyncedLog, nowUs: number): Breach | null {
    const { node, disk } = process;
    const broker = process.broker!;
    this.#creditBytes = Math.min(0, this.#creditBytes) + this.#bytesPerOperation;
    if (this.#creditBytes <= 0) return null;
    const chance = splitChance(nowUs, "recovery", node, 0);
    const isIdle = disk.current === null && !broker.isDiskFull;
    const copy =
      (isIdle && chance.below(4) > 0 ? corruptedCopy(disk, broker.config, chance) : null) ??
      crashedCopy(disk, chance);
    this.#creditBytes -= RECOVERY_BYTES;
    for (const { length } of copy.files.values()) this.#creditBytes -= FILE_BYTES + length;
    const wrong = wrongStart(copy, broker, synced, chance.below(START_ODDS) === 0);
    if (wrong === null) return null;
    const text = `If ${copy.cause}, ${nodeName(node)} would ${wrong.text}`;
    return { rule: RECOVERY_COMPLETE, ...wrong, text, nodes: [node] };
  }
}

/** The text of the result completes "the broker would ...". */
function wrongStart(
  { files, starts, config: changed }: DiskCopy,
  broker: Broker,
  synced: SyncedLog,
  isStarted: boolean,
): Evidence | null {
  const config = { ...broker.config, random: () => 0, events: false, ...changed };
  const recovery = finish(recover(config, files));
  if (!recovery.ok) return starts === "always" ? { text: `not start: ${recovery.reason}` } : null;
  if (starts === "never") return { text: "start anyway." };
  const { lastSequence } = recovery.recovered.walStart;
  const { durableSequence } = broker.wal!;
  if (lastSequence < durableSequence)
    return { text: `recover its WAL up to record ${lastSequence} instead of ${durableSequence}.` };
  // Unsynced records that survive may replace synced ones.
  const wrong =
    lastSequence === durableSequence ? wrongRecovery(recovery.recovered, broker, synced) : null;
  if (wrong !== null) return { ...wrong, text: `recover ${wrong.text}.` };
  if (!isStarted) return null;
  const { stopped, appliedIndex, metadata } = new Broker(config, recovery, 0);
  if (stopped !== null) return { text: `stop while it starts: ${stopped}` };
  // State Machine Safety compares the members of a cluster, but does not cover a standalone node.
  if (broker.raft !== null || appliedIndex > broker.appliedIndex) return null;
  return metadataFingerprint(metadata) === metadataFingerprint(broker.metadata)
    ? null
    : { text: "recover different metadata." };
}
