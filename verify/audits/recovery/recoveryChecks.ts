import { nodeName } from "../../../core/base/format.ts";
import type { NodeId } from "../../../core/base/ids.ts";
import { finish } from "../../../core/base/steps.ts";
import { Broker } from "../../../core/broker/index.ts";
import type { BrokerInput } from "../../../core/broker/index.ts";
import { recover } from "../../../core/broker/storage/recover.ts";
import { metadataFingerprint } from "../../../core/metadata/index.ts";
import { splitChance } from "../../../core/base/chance.ts";
import type { DiskWrite } from "../../../core/machines/disk/disk.ts";
import { isWal } from "../../../core/machines/disk/walFiles.ts";
import type { NodeProcess } from "../../../core/machines/node/process.ts";
import type { Breach, Evidence } from "../../../core/invariants/checker.ts";
import type { SyncedLog } from "../../../core/invariants/protocol/syncedLog.ts";
import { RECOVERY_COMPLETE } from "../../../core/invariants/rules.ts";
import { corruptedCopy, crashedCopy } from "./diskCopies.ts";
import type { DiskCopy } from "./diskCopy.ts";
import { NOT_FULL, STILL_FULL, unfinishedWork, wrongLeftover } from "./leftovers.ts";
import { wrongRecovery } from "./recoveredState.ts";

/** The fixed cost of a recovery, and of each file, as a number of bytes that take as long to read. */
const RECOVERY_BYTES = 4_096;
const FILE_BYTES = 256;
/** Starting a broker costs more than its recovery, so only one of this many copies is started. */
const START_ODDS = 4;
/** A broker starts its background work at a tick, and one piece of work may wait for another. */
const IDLE_TICKS = 5;
/** Far more operations than a WAL needs to repeat a write that has failed on a full disk. */
const RETRY_OPERATIONS_MAX = 20;
/** Limits the cost of one step. */
const COPIES_MAX = 8;

interface DiskActivity {
  write: DiskWrite | null;
  idleTicks: number;
  /** The operations since the WAL's last failed write, during which the disk has had space. */
  retryCount: number;
}

/**
 * Checks recovery without waiting for a crash. It recovers copies of a disk: as a power failure would leave it, when
 * an operation starts or ends, and as a corruption would leave it, when the disk is idle.
 */
export class RecoveryChecks {
  readonly #bytesPerOperation: number;
  readonly #disks = new Map<NodeId, DiskActivity>();
  readonly #creditBytes = { crash: 0, corruption: 0 };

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
    const activity = this.#disks.get(node) ?? { write: null, idleTicks: 0, retryCount: 0 };
    this.#disks.set(node, activity);
    const isChanged = activity.write !== disk.current;
    const isUnnoticed = ranOutOfSpace(activity.write, input) && !broker.isDiskFull;
    activity.write = disk.current;
    const isBusy = isChanged || disk.current !== null || disk.mayBeFull;
    const isNew = process.sinceUs + broker.config.tickUs >= nowUs;
    if (isBusy || isNew || broker.heldStages.size > 0) activity.idleTicks = 0;
    const wal = broker.wal!;
    if (disk.mayBeFull || !wal.isFull || wal.isReleasing) activity.retryCount = 0;
    let work: Breach | null = isUnnoticed ? NOT_FULL : null;
    if (wal.inFlight !== null && disk.current?.operation.id === wal.inFlight.id && isChanged)
      work = ++activity.retryCount > RETRY_OPERATIONS_MAX ? STILL_FULL : null;
    else if (input.kind === "tick" && ++activity.idleTicks === IDLE_TICKS)
      work = unfinishedWork(broker, disk.files, incarnation);
    if (work !== null) return { ...work, text: `${nodeName(node)} ${work.text}.`, nodes: [node] };
    return isChanged ? this.#checkCopies(process, synced, nowUs) : null;
  }

  #checkCopies(process: NodeProcess, synced: SyncedLog, nowUs: number): Breach | null {
    const { node, disk } = process;
    const broker = process.broker!;
    const credit = this.#creditBytes;
    credit.crash = Math.min(0, credit.crash) + this.#bytesPerOperation / 2;
    credit.corruption += this.#bytesPerOperation / 2;
    const isIdle = disk.current === null && !broker.isDiskFull;
    const chance = splitChance(nowUs, "recovery", node, 0);
    for (let left = COPIES_MAX; left > 0; left--) {
      const kind = isIdle && credit.corruption > 0 ? "corruption" : "crash";
      if (credit[kind] <= 0) break;
      const copy =
        kind === "crash" ? crashedCopy(disk, chance) : corruptedCopy(disk, broker.config, chance);
      if (copy === null) continue;
      credit[kind] -= RECOVERY_BYTES;
      for (const { length } of copy.files.values()) credit[kind] -= FILE_BYTES + length;
      const wrong = wrongStart(copy, broker, synced, chance.below(START_ODDS) === 0);
      if (wrong === null) continue;
      const text = `If ${copy.cause}, ${nodeName(node)} would ${wrong.text}`;
      return { rule: RECOVERY_COMPLETE, ...wrong, text, nodes: [node] };
    }
    return null;
  }
}

function ranOutOfSpace(write: DiskWrite | null, input: BrokerInput): boolean {
  if (input.kind !== "diskCompletion" || write?.operation.kind !== "append") return false;
  const { id, error } = input.completion;
  return id === write.operation.id && error?.kind === "full" && isWal(write.operation.file);
}

/** The text of the result completes "the broker would ...". */
function wrongStart(
  { files, starts, config: changed, isRecovered }: DiskCopy,
  broker: Broker,
  synced: SyncedLog,
  isStarted: boolean,
): Evidence | null {
  const config = { ...broker.config, random: () => 0, events: false, ...changed };
  const recovery = finish(recover(config, files));
  if (!recovery.ok) return starts === "always" ? { text: `not start: ${recovery.reason}` } : null;
  if (starts === "never") return { text: "start anyway." };
  if (isRecovered)
    return isRecovered(recovery.recovered) ? null : { text: "recover other records." };
  const { lastSequence } = recovery.recovered.walStart;
  const { durableSequence } = broker.wal!;
  if (lastSequence < durableSequence)
    return { text: `recover its WAL up to record ${lastSequence} instead of ${durableSequence}.` };
  // Unsynced records that survive may replace synced ones.
  const wrong =
    lastSequence === durableSequence ? wrongRecovery(recovery.recovered, broker, synced) : null;
  if (wrong !== null) return { ...wrong, text: `recover ${wrong.text}.` };
  const leftover = starts === "always" ? wrongLeftover(recovery.recovered, files) : null;
  if (leftover !== null) return { text: leftover };
  if (!isStarted) return null;
  const { stopped, appliedIndex, metadata } = new Broker(config, recovery, 0);
  if (stopped !== null) return { text: `stop while it starts: ${stopped}` };
  // State Machine Safety compares the members of a cluster, but does not cover a standalone node.
  if (broker.raft !== null || appliedIndex > broker.appliedIndex) return null;
  return metadataFingerprint(metadata) === metadataFingerprint(broker.metadata)
    ? null
    : { text: "recover different metadata." };
}
