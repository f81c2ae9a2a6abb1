import type { Index, NodeId } from "../../base/ids.ts";
import type { ConfChange } from "../membership/confChange.ts";
import type { RaftConfig } from "../config.ts";
import type { ConfState, Entry, Message } from "../message.ts";
import { RawNode } from "../rawNode.ts";
import type { LightReady, Ready } from "../ready.ts";
import type { StepResult } from "../stepResult.ts";
import { explain } from "./contractError.ts";
import { ContractChecker } from "./contractChecker.ts";
import type { ContractOptions } from "./contractChecker.ts";

/**
 * A drop-in replacement for RawNode that checks that the host follows the contract. A violation is
 * reported as a ContractError with the rule, the call and the fix; `contractError.ts`
 * lists all rules. It also detects violations that RawNode misses: a hard state that was
 * not stored, a modified Ready, a skipped membership change, and with `strict` any call between
 * `ready` and `advance`.
 *
 * The host may also report events outside the node to have them checked:
 *
 *     noteSent(message)     for each message, when it is sent
 *     noteDurable(number)   when the writes of the Readys up to that number are durable
 *     noteApplied(entry)    for each entry, when the state machine applies it
 *     during(step, work)    around the host's own work on Storage, to explain its errors
 *
 * A host that reports sent messages or applied entries must also report durable writes. In "pipelined" mode, `onPersistReady` and `advanceAppend` do this automatically.
 */
export class CheckedRawNode extends RawNode {
  // Not a #private field, which would not exist yet when `super` throws.
  private readonly checker: ContractChecker;

  /** Starts a node as `RawNode` does, but throws a `ContractError` for an invalid config or Storage. */
  constructor(config: RaftConfig, options: ContractOptions = {}) {
    try {
      super(config);
    } catch (error) {
      throw explain(error, "new RawNode(config)", "config-invalid");
    }
    this.checker = new ContractChecker(this, config, options);
  }

  /** Call this when you send a message, to check that the state that it depends on is durable. */
  noteSent(message: Message): void {
    this.checker.sent(message);
  }

  /** Call this when the writes of all Readys up to this number are durable. */
  noteDurable(readyNumber: number): void {
    this.checker.durable(readyNumber);
  }

  /** Call this for each entry that the state machine applies, to check the order and durability. */
  noteApplied(entry: Entry): void {
    this.checker.appliedOne(entry);
  }

  /** Runs `work`, and turns an `InvariantError` from Storage into a `ContractError` that names `step`. */
  during<T>(step: string, work: () => T): T {
    return this.checker.run(step, work);
  }

  override tick(): void {
    this.checker.input("tick()", () => super.tick());
  }

  override campaign(): void {
    this.checker.input("campaign()", () => super.campaign());
  }

  override propose(data: Uint8Array, context?: Uint8Array): StepResult {
    return this.checker.proposal("propose(data)", () => super.propose(data, context));
  }

  override proposeBatch(batch: readonly Uint8Array[]): StepResult {
    return this.checker.proposal("proposeBatch(batch)", () => super.proposeBatch(batch));
  }

  override proposeConfChange(change: ConfChange): StepResult {
    return this.checker.proposal("proposeConfChange(change)", () =>
      super.proposeConfChange(change),
    );
  }

  override applyConfChange(change: ConfChange): ConfState {
    const step = "applyConfChange(change)";
    this.checker.applyingConfChange(change, step);
    return this.checker.run(step, () => super.applyConfChange(change), "conf-change-illegal");
  }

  override transferLeader(to: NodeId): void {
    this.checker.input(`transferLeader(${to})`, () => super.transferLeader(to));
  }

  override readIndex(context: Uint8Array): StepResult {
    return this.checker.input("readIndex(context)", () => super.readIndex(context));
  }

  override requestSnapshot(): StepResult {
    return this.checker.input("requestSnapshot()", () => super.requestSnapshot());
  }

  override forgetLeader(): StepResult {
    return this.checker.input("forgetLeader()", () => super.forgetLeader());
  }

  override step(m: Message): StepResult {
    const step = `step(${m.type} from ${m.from})`;
    this.checker.delivering(m, step);
    return this.checker.input(step, () => super.step(m));
  }

  override ready(): Ready {
    const ready = this.checker.run("ready()", () => super.ready());
    this.checker.readyTaken(ready);
    return ready;
  }

  override advance(ready: Ready): void {
    const step = `advance(Ready ${ready.number})`;
    this.checker.finishing(ready, "sync", step);
    this.checker.run(step, () => super.advance(ready));
    this.checker.finished();
  }

  override advanceAppend(ready: Ready): LightReady {
    const step = `advanceAppend(Ready ${ready.number})`;
    this.checker.finishing(ready, "pipelined", step);
    const light = this.checker.run(step, () => super.advanceAppend(ready));
    this.checker.finished();
    this.checker.persisted(ready.number, step);
    this.checker.lightReadyTaken(light);
    return light;
  }

  override advanceAppendAsync(ready: Ready): void {
    const step = `advanceAppendAsync(Ready ${ready.number})`;
    this.checker.finishing(ready, "pipelined", step);
    this.checker.run(step, () => super.advanceAppendAsync(ready));
    this.checker.finished();
  }

  override onPersistReady(number: number): void {
    const step = `onPersistReady(${number})`;
    this.checker.run(step, () => super.onPersistReady(number));
    this.checker.persisted(number, step);
  }

  override advanceApply(): void {
    this.checker.applied(null, "advanceApply()");
    this.checker.run("advanceApply()", () => super.advanceApply());
  }

  override advanceApplyTo(index: Index): void {
    const step = `advanceApplyTo(${index})`;
    this.checker.applied(index, step);
    this.checker.run(step, () => super.advanceApplyTo(index));
  }
}
