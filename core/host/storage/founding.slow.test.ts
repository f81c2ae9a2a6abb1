import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { Broker, nodeId, observeBroker, PRODUCTION_BROKER_CONFIG } from "../../broker/index.ts";
import type { BrokerInput, NodeId } from "../../broker/index.ts";
import { openBrokerStorage } from "../storage.ts";
import type { BrokerStorage } from "../storage.ts";

const IDS = [1, 2, 3].map(nodeId);
/** A session outlasts the first election, so that a broker with a stuck disk still sends heartbeats. */
const CONFIG = {
  ...PRODUCTION_BROKER_CONFIG,
  reservedDiskBytesMax: 0,
  brokerSessionTimeoutUs: 9_000_000,
};
const TICKS_MAX = 500;

interface Process {
  readonly storage: BrokerStorage;
  readonly broker: Broker;
  operations: number;
}

/** Three founders on real directories, with a network and a clock that the test drives one input at a time. */
class Founders {
  readonly running = new Map<NodeId, Process>();
  readonly #root = mkdtempSync(join(tmpdir(), "chronik-founding-"));
  readonly #inputs: [NodeId, BrokerInput][] = [];
  #nowUs = 0;
  #ticks = 0;
  #draws = 0;

  async start(id: NodeId) {
    const storage = await openBrokerStorage(join(this.#root, `${id}`), { id, initialVoters: IDS });
    const random = (n: number) => (++this.#draws * 7_919) % n;
    const { config, recovery } = await storage.load({ ...CONFIG, random }, (completion) => {
      process.operations--;
      this.#inputs.push([id, { kind: "diskCompletion", completion }]);
    });
    const process = { storage, broker: new Broker(config, recovery, ++this.#nowUs), operations: 0 };
    this.running.set(id, process);
  }

  /** The broker's messages are still delivered, but nothing of its last step reaches its disk. */
  async crash(id: NodeId) {
    const { storage } = this.running.get(id)!;
    this.running.delete(id);
    await storage.close();
    this.#inputs.splice(0, Infinity, ...this.#inputs.filter(([to]) => to !== id));
  }

  /** Returns false once all brokers are in service. `victims` keep their operations back, as if about to crash. */
  async step(victims: readonly NodeId[] = []) {
    const all = [...this.running.values()];
    if (all.every(({ broker }) => broker.isInService)) return false;
    while (this.#inputs.length === 0 && all.some(({ operations }) => operations > 0))
      await nextTurn();
    if (this.#inputs.length === 0) {
      expect(++this.#ticks).toBeLessThan(TICKS_MAX);
      this.#nowUs += CONFIG.tickUs;
      for (const id of IDS) this.#inputs.push([id, { kind: "tick" }]);
    }
    const [id, input] = this.#inputs.shift()!;
    const process = this.running.get(id)!;
    const { broker, storage } = process;
    broker.step(input, this.#nowUs);
    for (const output of broker.takeOutputs()) {
      if (output.kind === "send")
        this.#inputs.push([output.to, { kind: "peerMessage", from: id, message: output.message }]);
      else if (output.kind === "disk" && !victims.includes(id)) {
        process.operations++;
        storage.submit(output.operation);
      }
    }
    storage.saveMarks(broker.diskMarks);
    expect([broker.stopped, broker.outOfService]).toEqual([null, null]);
    return true;
  }

  async close() {
    for (const { storage } of this.running.values()) await storage.close();
    rmSync(this.#root, { recursive: true });
  }
}

test.each([[[3]], [[1, 2, 3]]])(
  "a cluster is still founded after a crash of the brokers %j at any moment",
  async (numbers) => {
    const victims = numbers.map(nodeId);
    let isFounded = false;
    for (let steps = 0; !isFounded; steps += 10) {
      const founders = new Founders();
      onTestFinished(() => founders.close());
      for (const id of IDS) await founders.start(id);
      for (let step = 0; step < steps; step++) isFounded = !(await founders.step());
      for (let step = 0; step < 10; step++) await founders.step(victims);
      for (const id of victims) await founders.crash(id);
      for (const id of victims) await founders.start(id);
      while (await founders.step());
    }
  },
);

test("a founder whose first write never completes can start again, after the others have gone ahead", async () => {
  const founders = new Founders();
  onTestFinished(() => founders.close());
  const late = nodeId(3);
  for (const id of IDS) await founders.start(id);
  for (let step = 0; step < 500; step++) await founders.step([late]);
  expect(founders.running.get(nodeId(1))!.broker.isInService).toBe(true);
  await founders.crash(late);
  await founders.start(late);
  while (await founders.step());
});

test("an observer sees why a founder waits, and does not take it for a standalone broker", async () => {
  const founders = new Founders();
  onTestFinished(() => founders.close());
  await founders.start(nodeId(1));
  const { broker } = founders.running.get(nodeId(1))!;
  expect(observeBroker(broker, 0, 0).outOfService).toContain("Waiting for n2 and n3.");
});
