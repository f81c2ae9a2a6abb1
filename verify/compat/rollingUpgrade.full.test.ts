import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, onTestFailed, test } from "vitest";
import { scaled } from "../../core/base/testScale.contract.ts";
import { utf8Decode } from "../../core/base/utf8.ts";
import { PLAIN } from "../../core/host/replicate/testing/exampleValues.ts";
import * as member from "../../core/host/replicate.ts";
import { runCommand } from "../../core/host/testing/runCommand.ts";
import { testPort } from "../../core/host/testing/testPorts.ts";
import * as metadata from "../../core/metadata/index.ts";
import { mayPropose, withMetadataVersion } from "../../core/metadata/metadataVersion.ts";
import { longLog } from "../../core/metadata/testing/anyLog.ts";
import { CLUSTER_VERSION } from "../../core/replicate/cluster.ts";
import { RELEASE as NEW } from "../../core/run/release.ts";
import { bundled } from "../../scripts/build/testBundle.ts";
import { bundledRelease, importRelease, PREVIOUS_RELEASE as OLD } from "./releaseBuild.ts";
import { FOUNDERS, UpgradeBrokers, WAIT } from "./upgradeBrokers.ts";
import { UpgradeClients } from "./upgradeClients.ts";

/** The release before the oldest one that may join a cluster. */
const TOO_OLD = "0.8.0";
const PROGRAMS = {
  [TOO_OLD]: await bundledRelease(TOO_OLD),
  [OLD]: await bundledRelease(OLD),
  [NEW]: await bundled(),
};
const PORT = testPort("rollingUpgrade");
const MODES = ["isr", "raft"];

describe("while clients write and read, three brokers", () => {
  let brokers: UpgradeBrokers;
  let clients: UpgradeClients;

  beforeEach(() => {
    brokers = new UpgradeBrokers(PROGRAMS, PORT);
    const places = MODES.flatMap((topic) => [0, 1, 2].map((partition) => ({ topic, partition })));
    clients = new UpgradeClients(brokers.addresses, places);
    onTestFailed(() => console.error(brokers.logs));
  });

  afterEach(async () => {
    await clients.stop();
    await brokers.remove();
  });

  async function startAll(release: string): Promise<void> {
    for (const id of FOUNDERS) brokers.start(id, release);
    await brokers.settle();
    for (const mode of MODES) {
      const config = `replication.mode=${mode},min.insync.replicas=2`;
      const args = ["topics", "create", mode, "--partitions", "3", "--config", config];
      expect(await runCommand(brokers.addressOf(1), args)).toMatchObject({ code: 0 });
    }
    await clients.start();
    await clients.expectProgress(`all brokers run ${release}`);
  }

  async function restart(id: number, release: string, signal: NodeJS.Signals): Promise<void> {
    await brokers.stop(id, signal);
    await clients.expectProgress(`n${id} is down`);
    brokers.start(id, release);
    await brokers.settle();
    await clients.expectProgress(`n${id} runs ${release}`);
  }

  /** Each replica that leaves is copied again, and each leader hands over. */
  async function moveThrough(...targets: readonly (readonly number[])[]): Promise<void> {
    for (const target of targets) {
      await Promise.all(MODES.map((topic) => brokers.move(topic, target)));
      await clients.expectProgress(`a partition has moved to ${target.join()}`);
    }
  }

  async function expectStatus(
    id: number,
    version: number,
    ...releases: readonly string[]
  ): Promise<void> {
    await expect
      .poll(() => brokers.statusOf(id), WAIT)
      .toMatchObject({
        "metadata version": version,
        releases: releases.map((release, at) => `n${at + 1} ${release}`).join(", "),
      });
  }

  /** Moves partitions under a controller of each release, and takes n2 back. Only n2 is left to upgrade. */
  async function upgradeAllButOne(old: string, version: number): Promise<void> {
    await startAll(old);
    await restart(1, NEW, "SIGTERM");
    expect(await brokers.controllerRelease()).toBe(old);
    await moveThrough([2, 3], [1, 3], [1, 2], [1, 2, 3]);

    await restart(2, NEW, "SIGTERM");
    await restart(3, old, "SIGKILL");
    expect(await brokers.controllerRelease()).toBe(NEW);
    await moveThrough([1, 2], [3, 2], [3, 1], [3, 1, 2]);
    await expectStatus(1, version, NEW, NEW, old);

    await restart(2, old, "SIGKILL");
    await expectStatus(1, version, NEW, old, old);
    await restart(3, NEW, "SIGTERM");
  }

  test(`are upgraded from ${OLD} one at a time, and go back because their metadata version stays`, async () => {
    await upgradeAllButOne(OLD, 3);
    await restart(2, NEW, "SIGTERM");
    for (const id of FOUNDERS) await expectStatus(id, 3, NEW, NEW, NEW);

    await restart(1, OLD, "SIGTERM");
    await restart(2, OLD, "SIGKILL");
    await restart(3, OLD, "SIGTERM");
    await expectStatus(1, 3, OLD, OLD, OLD);
    await clients.expectEachRecordOnce();
  });

  test(`agree on the topics that controllers of ${OLD} and later created`, async () => {
    const create = async (topic: string): Promise<void> => {
      const created = await runCommand(brokers.addressOf(1), [
        "topics",
        "create",
        topic,
        "--partitions",
        "7",
      ]);
      expect(created).toMatchObject({ code: 0 });
    };
    const expectMinIsr = async (topic: string, count: number): Promise<void> => {
      for (const id of FOUNDERS)
        await expect.poll(() => brokers.minIsrOf(id, topic), WAIT).toBe(count);
    };
    await startAll(OLD);
    await create("stored");
    await restart(1, NEW, "SIGTERM");
    await restart(2, NEW, "SIGTERM");
    await restart(3, OLD, "SIGKILL");
    expect(await brokers.controllerRelease()).toBe(NEW);
    await create("inheriting");
    await expectMinIsr("inheriting", 2);
    await brokers.move("inheriting", [3]);
    await expectMinIsr("inheriting", 1);
    await brokers.move("inheriting", [3, 1, 2]);
    await expectMinIsr("inheriting", 2);
    await expectMinIsr("stored", 2);
    await brokers.settle();
    await clients.expectEachRecordOnce();
  });

  test(`of ${TOO_OLD} name the upgrade step in a mixed cluster, and are upgraded together`, async () => {
    await startAll(TOO_OLD);
    await brokers.stop(1, "SIGTERM");
    brokers.start(1, NEW);
    const tooOld = `n2 runs release ${TOO_OLD}, which is too old for a cluster with ${NEW}. Upgrade all brokers to ${OLD} first`;
    await expect.poll(() => brokers.healthz(1), WAIT).toContain(tooOld);
    await expect.poll(() => brokers.logOf(2), WAIT).toContain(`n1 rejected this broker. ${tooOld}`);
    expect(brokers.logOf(1).split(`WARN ${tooOld}`)).toHaveLength(2);

    for (const id of FOUNDERS) await brokers.stop(id, "SIGTERM");
    for (const id of FOUNDERS) brokers.start(id, NEW);
    await brokers.settle();
    await clients.expectProgress(`all brokers run ${NEW}`);
    for (const id of FOUNDERS) await expectStatus(id, 3, NEW, NEW, NEW);

    await brokers.stop(3, "SIGTERM");
    await once(brokers.start(3, TOO_OLD), "close");
    expect(brokers.logOf(3)).toMatch(/identity\.json has version 3, .* Upgrade the broker\./);
    await restart(3, NEW, "SIGTERM");
    await clients.expectEachRecordOnce();
  });
});

describe("three nodes of replicate()", () => {
  type Release = typeof member;
  const founders = FOUNDERS.map((id) => PORT + id);
  const [first, second, third] = founders as [number, number, number];
  const patient = { timeoutMs: 60_000 };
  const nodes = new Map<number, member.ReplicatedNode & { readonly list: () => unknown[] }>();
  let folder: string;
  let written: unknown[];

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "chronik-upgrade-"));
    written = [];
  });

  afterEach(async () => {
    await Promise.all([...nodes.keys()].map(stop));
    rmSync(folder, { recursive: true });
  });

  async function start(address: number, { replicate }: Release): Promise<void> {
    let list: unknown[] = [];
    const machine = {
      apply: (command: unknown) => ({ count: list.push(command) }),
      snapshot: () => list,
      restore: (state: unknown[]) => void (list = state),
    };
    const directory = join(folder, `${address}`);
    const node = await replicate(machine, { directory, address, founders, snapshotEntries: 10 });
    nodes.set(address, { ...node, list: () => [...list] });
  }

  async function stop(address: number): Promise<void> {
    await nodes.get(address)!.stop();
    nodes.delete(address);
  }

  async function writeAndRead(): Promise<void> {
    for (const node of nodes.values()) {
      const commands = [...Object.values(PLAIN), written.length];
      const results = await Promise.all(commands.map((command) => node.propose(command, patient)));
      expect(results).toEqual(commands.map((command) => ({ count: written.push(command) })));
    }
    for (const node of nodes.values()) expect(await node.read(node.list, patient)).toEqual(written);
  }

  /** The node misses a snapshot of the others, which it then has to read. */
  async function restart(address: number, release: Release): Promise<void> {
    await stop(address);
    const { applied } = [...nodes.values()][0]!.status();
    while ([...nodes.values()].some((node) => node.status().firstIndex <= applied + 1))
      await writeAndRead();
    await start(address, release);
    await writeAndRead();
  }

  const versions = (): number[] =>
    founders.map((address) => {
      const text = readFileSync(join(folder, `${address}`, "member.json"), "utf8");
      return (JSON.parse(text) as { cluster: { version: number } }).cluster.version;
    });

  test(`go from ${OLD} to ${NEW} one at a time, and back until all run it`, async () => {
    const old = await importRelease<Release>(OLD, "host/replicate.js");
    await Promise.all(founders.map((address) => start(address, old)));
    await writeAndRead();
    await restart(first, member);
    await nodes.get(first)!.transferLeadership(second, patient);
    await restart(third, member);
    await nodes.get(first)!.transferLeadership(first, patient);
    await restart(second, old);
    await restart(third, old);
    await restart(third, member);
    expect(versions()).toEqual(founders.map(() => 3));

    await restart(second, member);
    await expect.poll(versions, WAIT).toEqual(founders.map(() => CLUSTER_VERSION));
    await restart(first, member);
    await stop(third);
    await expect(start(third, old)).rejects.toMatchObject({ code: "INCOMPATIBLE_RELEASE" });
    await start(third, member);
    await writeAndRead();
  });

  test(`of ${OLD} and ${NEW} work together on directories of cluster version 2`, async () => {
    const oldest = await importRelease<Release>(TOO_OLD, "host/replicate.js");
    const old = await importRelease<Release>(OLD, "host/replicate.js");
    await Promise.all(founders.map((address) => start(address, oldest)));
    await writeAndRead();
    await Promise.all(founders.map(stop));
    // While the third node is away, a leader of the previous release does not raise the version.
    await Promise.all([start(first, old), start(second, old)]);
    await nodes.get(first)!.transferLeadership(first, patient);
    await stop(second);
    await start(second, member);
    await writeAndRead();
    await nodes.get(first)!.transferLeadership(second, patient);
    await writeAndRead();
    await start(third, old);
    await writeAndRead();
    await expect.poll(versions, WAIT).toEqual([3, 3, 3]);
  });

  test.each(["0.7.0", TOO_OLD])(
    "of %s name the upgrade step in a mixed cluster, and are upgraded together",
    async (release) => {
      const old = await importRelease<Release>(release, "host/replicate.js");
      await Promise.all(founders.map((address) => start(address, old)));
      await writeAndRead();
      await Promise.all([stop(first), stop(second)]);
      await start(first, member);
      for (const address of [first, third]) {
        const read = nodes.get(address)!.read(() => 0, { timeoutMs: 3_000 });
        await expect(read).rejects.toThrow(
          /the other needs 3. .* stop all nodes before you upgrade/,
        );
      }
      await stop(third);
      await Promise.all([start(second, member), start(third, member)]);
      await writeAndRead();
      const ids = [...nodes.values()].map((node) => node.status().clusterId);
      expect([...new Set(ids)]).toEqual([expect.any(String)]);
      await expect.poll(versions, WAIT).toEqual(founders.map(() => CLUSTER_VERSION));
    },
  );
});

test.each([
  { old: "0.6.0", version: 1 },
  { old: TOO_OLD, version: 2 },
  { old: OLD, version: 3 },
])(
  "in version $version, every command has the effect, the hash and the snapshot that it has in $old",
  async ({ old, version }) => {
    const releases = [metadata, await importRelease<typeof metadata>(old, "metadata/index.js")];
    const cluster = withMetadataVersion(metadata.EMPTY_METADATA, version);
    fc.assert(
      fc.property(longLog, (log) => {
        const commands = log.filter((command) => mayPropose(cluster, command));
        const [ours, theirs] = releases.map((release) => {
          let state = withMetadataVersion(release.EMPTY_METADATA, version);
          return commands.map((command) => {
            const decoded = release.decodeCommand(metadata.encodeCommand(command));
            if (!decoded.ok) return decoded;
            ({ state } = release.applyCommand(state, decoded.command));
            return `${release.metadataHash(state)} ${utf8Decode(release.encodeMetadata(state))}`;
          });
        });
        expect(ours).toEqual(theirs);
      }),
      { numRuns: scaled(300) },
    );
  },
);
