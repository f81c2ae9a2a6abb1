import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { nodeId } from "../../base/ids.ts";
import { utf8Decode, utf8Encode } from "../../base/utf8.ts";
import { CheckedRawNode } from "../../raft/index.ts";
import type { RawNode } from "../../raft/index.ts";
import { openStorage } from "../storage.ts";
import type { FileStorage, StorageOptions } from "../storage.ts";

const ID = nodeId(1);
const OPTIONS = { id: ID, initialVoters: [ID], segmentBytesMax: 512, trailingEntries: 0 };

let directory: string;
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), "chronik-storage-"))));
afterEach(() => rmSync(directory, { recursive: true }));

const filesOf = (prefix: string): string[] =>
  readdirSync(directory).flatMap((name) => (name.startsWith(prefix) ? join(directory, name) : []));

function nodeOn(storage: FileStorage): RawNode {
  const limits = { maxSizePerMsgBytes: 1 << 20, maxInflightMessages: 16 };
  const timing = { electionTicks: 10, heartbeatTicks: 1, random: () => 0 };
  return new CheckedRawNode({ id: ID, storage, ...limits, ...timing });
}

/** Processes all Readys, and returns the committed commands. */
async function work(node: RawNode, storage: FileStorage): Promise<string[]> {
  const commands: string[] = [];
  while (node.hasReady()) {
    const ready = node.ready();
    await storage.save(ready);
    commands.push(...ready.committedEntries.map(({ data }) => utf8Decode(data)));
    node.advance(ready);
  }
  return commands;
}

/** Leaves a node that leads term 1 and has committed these commands. */
async function commit(...commands: string[]): Promise<[RawNode, FileStorage]> {
  const storage = await openStorage(directory, OPTIONS);
  const node = nodeOn(storage);
  node.campaign();
  await work(node, storage);
  node.proposeBatch(commands.map(utf8Encode));
  await work(node, storage);
  return [node, storage];
}

test("a node restarts with its term, vote, snapshot and later entries after old segments were deleted", async () => {
  const [node, storage] = await commit(...Array<string>(10).fill("x".repeat(200)));
  const [oldest] = filesOf("wal-");
  await storage.saveSnapshot(node.applied, utf8Encode("state"), node.status().confState);
  expect(filesOf("wal-")).not.toContain(oldest);
  node.propose(utf8Encode("later"));
  await work(node, storage);
  await storage.close();

  const reopened = await openStorage(directory, OPTIONS);
  const restarted = nodeOn(reopened);
  expect([restarted.term, restarted.vote]).toEqual([1, 1]);
  expect(utf8Decode(reopened.snapshot().data)).toBe("state");
  expect(await work(restarted, reopened)).toEqual(["later"]);
  await reopened.close();
});

test("the stored voters take precedence over initialVoters", async () => {
  await (await openStorage(directory, { id: ID, initialVoters: [1, 2, 3].map(nodeId) })).close();
  const storage = await openStorage(directory, OPTIONS);
  expect(storage.initialState()).toMatchObject({
    hardState: null,
    confState: { voters: [1, 2, 3] },
  });
  await storage.close();
});

test("a directory cannot be opened twice, or by another node", async () => {
  const storage = await openStorage(directory, OPTIONS);
  await expect(openStorage(directory, OPTIONS)).rejects.toThrow(/in use by .* Close that storage/);
  await Promise.all([storage.close(), storage.close()]);
  await expect(openStorage(directory, { ...OPTIONS, id: nodeId(2) })).rejects.toThrow(/node 1|n1/);
  await (await openStorage(directory, OPTIONS)).close();
});

function flipBit(file: string): void {
  const bytes = readFileSync(file);
  bytes[bytes.length - 6]! ^= 1;
  writeFileSync(file, bytes);
}

test.each<[string, string, (file: string) => void, RegExp]>([
  ["a deleted log", "wal-", rmSync, /write-ahead log .* is missing/],
  ["an emptied log", "wal-", (file) => writeFileSync(file, ""), /write-ahead log .* is missing/],
  ["a corrupt log", "wal-", flipBit, /Segment 1, record \d+/],
  ["a deleted snapshot", "snapshot-", rmSync, /snapshot .* is missing or corrupt/],
  ["a corrupt snapshot", "snapshot-", flipBit, /snapshot .* is missing or corrupt/],
])("%s is reported instead of starting an empty node", async (_, prefix, damage, error) => {
  await (await commit("x"))[1].close();
  for (const file of filesOf(prefix)) damage(file);
  await expect(openStorage(directory, OPTIONS)).rejects.toThrow(error);
});

/** Leaves a closed log of several segments. Returns the last one, and its size before the last vote. */
async function closedLog(): Promise<[file: string, boundary: number]> {
  await (await commit("x".repeat(600)))[1].close();
  const file = filesOf("wal-").at(-1)!;
  const { size } = statSync(file);
  await (await commit("y"))[1].close();
  expect(filesOf("wal-").slice(1)).toEqual([file]);
  return [file, size];
}

test.each<[string, (file: string, boundary: number) => void]>([
  ["cut inside a record", (file, boundary) => truncateSync(file, boundary + 5)],
  ["cut between two records", truncateSync],
  ["emptied", (file) => truncateSync(file)],
  ["deleted", (file) => rmSync(file)],
])("a last segment that was %s is rejected until the marks are deleted", async (_, damage) => {
  recordWarnings();
  damage(...(await closedLog()));
  const error = /wal-\d+.log is truncated.* but record \d+ was synced.* new ID/;
  await expect(openStorage(directory, OPTIONS)).rejects.toThrow(error);
  // A rejected attempt must keep the evidence.
  await expect(openStorage(directory, OPTIONS)).rejects.toThrow(error);
  rmSync(join(directory, "disk-marks"));
  await (await openStorage(directory, OPTIONS)).close();
});

test.each<[string, (boundary: number) => number]>([
  ["Discarded 5 bytes at the end of wal-", (boundary) => boundary + 5],
  [".log is empty", () => 0],
])("without marks, a truncation causes the warning %j", async (warning, sizeOf) => {
  const warnings = recordWarnings();
  const [file, boundary] = await closedLog();
  rmSync(join(directory, "disk-marks"));
  truncateSync(file, sizeOf(boundary));
  await (await openStorage(directory, OPTIONS)).close();
  expect(warnings).toEqual([expect.stringContaining(warning)]);
});

function recordWarnings(): unknown[] {
  const warnings: unknown[] = [];
  const spy = vi.spyOn(process, "emitWarning").mockImplementation((text) => warnings.push(text));
  onTestFinished(() => spy.mockRestore());
  return warnings;
}

test("a broker's data directory is rejected", async () => {
  writeFileSync(join(directory, "identity.json"), "{}");
  await expect(openStorage(directory, OPTIONS)).rejects.toThrow("is a broker's data directory");
});

test.each<[object, string]>([
  [{ id: 1, voters: [1] }, 'unknown option "voters". Did you mean "initialVoters"?'],
  [{ id: 1 }, "initialVoters is required"],
  [{ ...OPTIONS, id: 0 }, "id must be an integer from 1"],
  [{ ...OPTIONS, initialVoters: [1, 1] }, "initialVoters must be a non-empty array of distinct"],
  [{ ...OPTIONS, trailingEntries: -1 }, "trailingEntries must be an integer, 0 or more, not -1"],
])("invalid options are rejected before anything is written: %j", async (options, error) => {
  await expect(openStorage(directory, options as StorageOptions)).rejects.toThrow(error);
  expect(readdirSync(directory)).toEqual([]);
});
