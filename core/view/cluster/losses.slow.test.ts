import { describe, expect, test } from "vitest";
import { scriptedRun } from "../../scenario/scriptedRun.ts";
import { CauseLog, World } from "../../sim/index.ts";
import { Ledger } from "../../world/ledger.ts";
import { plainText } from "../narration/richText.ts";
import { Projector } from "../project.ts";
import { explain } from "../why/explain.ts";

/** n1 leads orders-0. */
function play(script: string, { cluster = "", topic = "", ledger = new Ledger() } = {}) {
  const setup = `cluster seed=7 ${cluster}; timeOut n3; run until=2s; createTopic orders ${topic}; run 1s`;
  const { run, endsAtUs } = scriptedRun(`${setup}; ${script}`.replaceAll("; ", "\n"));
  const [causes, projector] = [new CauseLog(), new Projector()];
  const world = new World(run, { causes, ledger, onEvent: projector.onEvent });
  world.runUntil(endsAtUs);
  const view = projector.project(world);
  return {
    view,
    world,
    headline: plainText(view.sentence.what),
    lost: view.sent.map(({ isLost }) => isLost),
    ask: (ref = view.sentence.subject!) => explain({ ref, atUs: endsAtUs }, { world, causes }),
  };
}

const send = (fields = ""): string => `produce orders 0 key=a value=x ${fields}; run 200ms`;
const DROP_RESPONSE = "injectFault dropResponse api=Produce";

describe("records with the same key and value", () => {
  test.each(["acks=0", "acks=1"])("the one that an isolated leader got with %s is lost", (acks) => {
    const { headline, lost, ask } = play(
      `${send(acks)}; cut n1; ${send(acks)}; run 4s; heal; run 3s`,
    );
    expect(lost).toEqual([false, true]);
    expect(headline).toMatch(/^Record a is lost/);
    expect(ask().title).toBe("Why was record a lost?");
  });

  test("a later one at the same offset does not hide a loss", () => {
    const { lost } = play(`cut n1; ${send("acks=1")}; run 4s; heal; run 1s; ${send()}; run 1s`);
    expect(lost).toEqual([true, false]);
  });

  test("two that are sent at the same time are lost separately", () => {
    const both = `produce orders 0 key=a value=x acks=0 node=n1; ${send("acks=0 node=n2")}`;
    expect(play(`${both}; run 3s`).lost).toEqual([false, true]);
  });

  test("in a Raft group, the one that an isolated leader proposed is lost", () => {
    const script = `run 2s; ${send("acks=0")}; cut n1; ${send("acks=0")}; run 5s; heal; run 3s`;
    expect(play(script, { topic: "replicationMode=raft" }).lost).toEqual([false, true]);
  });

  test("only the one that was retried is a duplicate", () => {
    const { view, headline } = play(`${send()}; ${DROP_RESPONSE}; ${send()}; run 6s`);
    expect(view.duplicates).toMatchObject([{ key: "a", offsets: [1, 2] }]);
    expect(headline).toBe("Record a is stored twice.");
  });
});

test("the records of a deleted topic are not missing from its successor", () => {
  const script = `${send()}; ${send("acks=0")}; deleteTopic orders; run 1s; createTopic orders; run 3s`;
  expect(play(script).view.losses).toEqual([]);
});

test("a record with acks=0 is lost as soon as a stale leader appends it", () => {
  const { lost, view } = play(`${send()}; cut n1; run 4s; ${send("acks=0 node=n1")}`);
  expect(lost).toEqual([false, true]);
  expect(view.sent.map(({ copies }) => copies)).toEqual(
    [0, 1].map((offset) => [{ offset, leaderEpoch: 0 }]),
  );
});

test("a forwarded record with acks=0 is not lost", () => {
  const { lost } = play(`${send("acks=0 node=n2")}; run 3s`, { cluster: "forwardProduce=true" });
  expect(lost).toEqual([false]);
});

test("a record is no longer lost once a replica that still has it leads again", () => {
  const topic = "replicationFactor=2 minInsyncReplicas=1 uncleanLeaderElection=true";
  const lose = `kill n2; run 3s; ${send()}; kill n1; restart n2; run 5s`;
  expect(play(lose, { topic }).lost).toEqual([true]);
  const { lost, ask } = play(`${lose}; kill n2; restart n1; run 6s`, { topic });
  expect(lost).toEqual([false]);
  expect(ask("record").fact).toBe("acknowledged");
});

test("a single replica that loses power before its fsync loses a record with acks=0", () => {
  const script = `${send()}; diskFault n1 slow on; produce orders 0 key=b value=y acks=0; run 40ms; kill n1; restart n1; run 4s`;
  const { lost, ask } = play(script, { topic: "replicationFactor=1 minInsyncReplicas=1" });
  expect(lost).toEqual([false, true]);
  expect(ask("record").fact).toBe("lost");
});

describe("a ledger that has forgotten old records", () => {
  const BYTES_MAX = 12_000;
  const many = (count: number, fields = ""): string =>
    Array.from(
      { length: count },
      (_, at) => `produce orders 0 key=k${at} value=v ${fields}; run 20ms`,
    ).join("; ");

  test("stays within its limit, which the world's size counts", () => {
    const { world } = play(many(100), { ledger: new Ledger(BYTES_MAX) });
    const whole = play(many(100)).world;
    expect(world.ledger.sizeBytes).toBeLessThanOrEqual(BYTES_MAX);
    expect(world.ledger.logs[0]!.kept.length).toBeLessThan(25);
    expect(world.ledger.logs[0]!.writes.size).toBeLessThan(25);
    expect(whole.ledger.logs[0]!.kept).toHaveLength(100);
    expect(whole.measureBytes() - world.measureBytes()).toBe(
      whole.ledger.sizeBytes - world.ledger.sizeBytes,
    );
  });

  test("does not take a forgotten record with acks=0 for lost", () => {
    const script = `${many(60, "acks=0")}; run 3s`;
    const { view, ask } = play(script, { ledger: new Ledger(BYTES_MAX) });
    expect(view.losses).toEqual([]);
    expect(ask("record:k0").fact).toBe("forgotten");
    expect(ask("record:k59").fact).toBe("unacknowledged");
  });

  test("says that more records are lost than it can name", () => {
    const script = `${send()}; cut n1; ${many(40, "acks=1")}; run 4s`;
    expect(play(script).headline).toMatch(/^40 records of orders-0 are lost/);
    const { headline, ask } = play(script, { ledger: new Ledger(BYTES_MAX) });
    expect(headline).toMatch(/^At least \d+ records of orders-0 are lost/);
    expect(plainText(ask("record:k0").answer)).toBe(
      "The cause is older than the history that is kept.",
    );
    expect(ask("record:k39").fact).toBe("lost");
  });
});
