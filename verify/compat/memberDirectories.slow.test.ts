/**
 * Starts `replicate()` on the directories that release 0.7.0 wrote. Nodes a, b and c founded a cluster, which d and e
 * joined. When they stopped, a was removed, b led, c needed a snapshot, d was leaving, and the learner e had received
 * nothing. The snapshots of b and d hold a command of c, and their logs its retry.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { recover, replicate } from "../../core/host/replicate.ts";
import type { ReplicatedNode, ReplicateOptions } from "../../core/host/replicate.ts";
import { testPort } from "../../core/host/testing/testPorts.ts";

const RELEASE = join(import.meta.dirname, "0.7.0");
const { commandIndexes } = JSON.parse(readFileSync(join(RELEASE, "expected.json"), "utf8")) as {
  readonly commandIndexes: readonly number[];
};
const NAMES = ["a", "b", "c", "d", "e", "solo"];
const PATIENT = { timeoutMs: 30_000 };

/** The stored addresses are only names, which `ENDPOINTS` maps to the loopback interface. */
const addressOf = (name: string): string => `${name}.invalid:1`;
const ENDPOINTS = Object.fromEntries(
  NAMES.map((name, at) => [addressOf(name), testPort("storedMembers") + at]),
);

/** Each command has the kinds of data that JSON lacks. */
const COMMANDS = commandIndexes.map((_, at) => ({
  name: `command ${at}`,
  text: "grün 😀",
  map: new Map([[1, new Set(["a"])]]),
  bytes: Uint8Array.of(0, 255),
  big: 2n ** 70n,
  date: new Date(0),
  none: undefined,
}));

interface Journal {
  readonly commands: unknown[];
  readonly indexes: number[];
}

interface Member extends ReplicatedNode {
  readonly journal: () => Promise<Journal>;
}

let folder: string;
const started: ReplicatedNode[] = [];
const stopAll = (): Promise<void[]> => Promise.all(started.splice(0).map((node) => node.stop()));

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "chronik-compat-"));
  cpSync(join(RELEASE, "members"), folder, { recursive: true });
});

afterEach(async () => {
  await stopAll();
  rmSync(folder, { recursive: true });
});

/** The state keeps every command, so that a lost one shows, and so does one that is applied twice. */
async function start(
  name: string,
  options: Partial<ReplicateOptions<never, never>> = {},
): Promise<Member> {
  let journal: Journal = { commands: [], indexes: [] };
  const machine = {
    apply: (command: unknown, index: number) => {
      journal.indexes.push(index);
      return journal.commands.push(command);
    },
    snapshot: () => journal,
    restore: (state: Journal) => void (journal = state),
  };
  const founders = (name === "solo" ? [name] : ["a", "b", "c"]).map(addressOf);
  const node = await replicate(machine, {
    directory: join(folder, name),
    address: addressOf(name),
    ...(founders.includes(addressOf(name)) ? { founders } : { join: addressOf("b") }),
    ...options,
    endpoints: ENDPOINTS,
    electionTimeoutMs: 500,
    snapshotEntries: 10,
  });
  started.push(node);
  return { ...node, journal: () => node.read(() => structuredClone(journal), PATIENT) };
}

const startAll = (names: readonly string[]): Promise<Member[]> =>
  Promise.all(names.map((name) => start(name)));

/** The error with which a node fails to start, or stops later. */
const endOf = (name: string): Promise<unknown> =>
  new Promise((resolve) => void start(name, { onStop: resolve }).catch(resolve));

test.each(["b", "d"])("%s has every command once, and c gets them from it", async (name) => {
  for (const member of await startAll([name, "c"])) {
    expect(await member.journal()).toStrictEqual({ commands: COMMANDS, indexes: commandIndexes });
    expect(member.status().clusterId).toHaveLength(22);
  }
});

test("the learner gets its vote, the removal ends, and a restart loses nothing", async () => {
  const remaining = ["b", "c", "e"];
  const [end, [, , learner]] = await Promise.all([endOf("d"), startAll(remaining)]);
  expect(end).toMatchObject({ code: "REMOVED" });
  await expect
    .poll(() => learner!.status().members)
    .toEqual(
      remaining.map((name) => ({ address: addressOf(name), isVoter: true, isLeaving: false })),
    );
  expect(await learner!.propose("next", PATIENT)).toBe(COMMANDS.length + 1);

  await stopAll();
  for (const member of await startAll(remaining)) {
    expect((await member.journal()).commands).toStrictEqual([...COMMANDS, "next"]);
  }
});

test("the removed node stays removed", async () => {
  await startAll(["b", "c"]);
  expect(await endOf("a")).toMatchObject({ code: "REMOVED" });
});

test("a node recognizes that a peer has lost the disk named in member.json", async () => {
  rmSync(join(folder, "c"), { recursive: true });
  await start("b");
  expect(await endOf("c")).toMatchObject({ code: "LOST_DISK" });
});

test("a recovered directory has every command once, and rejects the former members", async () => {
  await recover({ directory: join(folder, "b") });
  const b = await start("b", { founders: undefined, existing: true });
  expect(await endOf("c")).toMatchObject({ message: expect.stringContaining("recovered from") });
  expect(await b.journal()).toStrictEqual({ commands: COMMANDS, indexes: commandIndexes });
});

test("a sole founder without a snapshot replays its log", async () => {
  const member = await start("solo");
  expect((await member.journal()).commands).toStrictEqual(COMMANDS.slice(0, 3));
});

describe("the directories of 0.8.0", () => {
  const release = join(import.meta.dirname, "0.8.0");
  const stored = JSON.parse(readFileSync(join(release, "expected.json"), "utf8")) as {
    readonly commandIndexes: readonly number[];
  };
  /** The members were at these ports, which `endpoints` replaces. */
  const addresses = { b: "127.0.0.1:17002", c: "127.0.0.1:17003", d: "127.0.0.1:17004" };
  const solo = "127.0.0.1:17005";
  const endpoints = Object.fromEntries(
    [...Object.values(addresses), solo].map((each, at) => [each, testPort("storedMembers") + at]),
  );

  /** The indexes of the commands that the node has applied. */
  async function indexesIn(name: string, address: string): Promise<number[]> {
    const directory = join(folder, `0.8.0-${name}`);
    cpSync(join(release, "members", name), directory, { recursive: true });
    let journal: Journal = { commands: [], indexes: [] };
    const machine = {
      apply: (_command: unknown, index: number) => journal.indexes.push(index),
      snapshot: () => journal,
      restore: (state: Journal) => void (journal = state),
    };
    const options = { directory, address, existing: true, endpoints, electionTimeoutMs: 500 };
    const node = await replicate(machine, options);
    started.push(node);
    return node.read(() => [...journal.indexes], PATIENT);
  }

  test.each(["b", "d"] as const)("%s has every command once, and c gets them", async (name) => {
    const both = [indexesIn(name, addresses[name]), indexesIn("c", addresses.c)];
    expect(await Promise.all(both)).toEqual([stored.commandIndexes, stored.commandIndexes]);
  });

  test("a recovered directory has every command once", async () => {
    expect(await indexesIn("recovered", addresses.b)).toEqual(stored.commandIndexes);
  });

  test("a sole founder without a snapshot replays its log", async () => {
    expect(await indexesIn("solo", solo)).toEqual([3, 4, 5, 6, 7]);
  });
});
