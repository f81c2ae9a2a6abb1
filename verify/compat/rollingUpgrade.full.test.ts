import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import * as fc from "fast-check";
import { afterAll, expect, onTestFailed, onTestFinished, test } from "vitest";
import { nodeId } from "../../core/base/ids.ts";
import { scaled } from "../../core/base/testScale.contract.ts";
import { utf8Decode } from "../../core/base/utf8.ts";
import { sendAdminRequest } from "../../core/host/client/adminClient.ts";
import { runCommand } from "../../core/host/testing/runCommand.ts";
import { testPort } from "../../core/host/testing/testPorts.ts";
import * as metadata from "../../core/metadata/index.ts";
import { mayPropose } from "../../core/metadata/metadataVersion.ts";
import { longLog } from "../../core/metadata/testing/anyLog.ts";
import { RELEASE as NEW } from "../../core/sim/run/release.ts";
import type { AdminCommand } from "../../core/wire/index.ts";
import { bundled } from "../../scripts/build/testBundle.ts";
import { builtRelease } from "./releaseBuild.ts";
import { UpgradeClients } from "./upgradeClients.ts";

const OLD = "0.6.0";
const OLD_DIST = await builtRelease(OLD);
const PROGRAMS: Record<string, string> = {
  [OLD]: join(OLD_DIST, "host", "chronik.js"),
  [NEW]: await bundled(),
};
const PORT = testPort("rollingUpgrade");
const IDS = [1, 2, 3];
const MODES = ["isr", "raft"];
const WAIT = { interval: 100 };

const folder = mkdtempSync(join(tmpdir(), "chronik-upgrade-"));
const brokers = new Map<number, { readonly child: ChildProcess; release: string; log: string }>();

afterAll(async () => {
  for (const id of brokers.keys()) await stop(id, "SIGKILL");
  rmSync(folder, { recursive: true });
});

const addressOf = (id: number): string => `127.0.0.1:${PORT + id}`;
const logOf = (id: number): string => brokers.get(id)!.log;
const isRunning = (id: number): boolean => {
  const { exitCode, signalCode } = brokers.get(id)!.child;
  return exitCode === null && signalCode === null;
};

function start(id: number, release: string): void {
  const cluster = [...new Set([...IDS, id])].map(addressOf).join();
  const own = ["--id", id, "--data", join(folder, `n${id}`), "--metrics-port", PORT + 10 + id];
  const args = [PROGRAMS[release], "broker", "--cluster", cluster, ...own].map(String);
  const broker = { child: spawn(process.execPath, args), release, log: "" };
  for (const stream of [broker.child.stdout, broker.child.stderr]) {
    stream.on("data", (data) => (broker.log += String(data)));
  }
  brokers.set(id, broker);
}

async function stop(id: number, signal: NodeJS.Signals): Promise<void> {
  if (!isRunning(id)) return;
  const { child } = brokers.get(id)!;
  child.kill(signal);
  await once(child, "close");
}

async function healthz(id: number): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${PORT + 10 + id}/healthz`).catch(() => null);
  return response === null ? "no response" : `${response.status} ${await response.text()}`;
}

async function factsOf(id: number, command: AdminCommand): Promise<Record<string, unknown>> {
  const facts = (await sendAdminRequest([addressOf(id)], command))?.result?.facts ?? [];
  return Object.fromEntries(facts.map(({ name, value }) => [name, value]));
}

const statusOf = (id: number): Promise<Record<string, unknown>> =>
  factsOf(id, { kind: "clusterStatus" });

async function controllerRelease(): Promise<string | undefined> {
  const { controller } = await statusOf(1);
  return brokers.get(Number(String(controller).slice(1)))?.release;
}

/** Waits until all brokers are healthy, and have computed the same metadata. */
async function settle(): Promise<void> {
  for (const id of IDS) {
    await expect.poll(() => healthz(id), WAIT).toMatch(/^200/);
    await expect.poll(() => factsOf(id, { kind: "health" }), WAIT).toEqual({ health: "healthy" });
  }
  const hashCount = async (): Promise<number> =>
    new Set((await Promise.all(IDS.map(statusOf))).map((facts) => facts["metadata hash"])).size;
  await expect.poll(hashCount, WAIT).toBe(1);
}

async function move(topic: string, ids: readonly number[]): Promise<void> {
  const command = { kind: "reassign", topic, partition: 0, replicas: ids.map(nodeId) } as const;
  expect(await sendAdminRequest(IDS.map(addressOf), command)).toMatchObject({ errorCode: 0 });
  const replicas = async (): Promise<unknown> => {
    const info = { kind: "partitionInfo", topic, partition: 0 } as const;
    const { result } = (await sendAdminRequest([addressOf(1)], info))!;
    return result?.rows.map(([node, , isInSync, , moving]) => [node, isInSync, moving]);
  };
  await expect.poll(replicas, WAIT).toEqual(ids.map((id) => [`n${id}`, "yes", ""]));
}

test(`three brokers are upgraded from ${OLD} one at a time, while clients write and read`, async () => {
  onTestFailed(() => console.error([...brokers.keys()].map(logOf).join("\n")));
  for (const id of IDS) start(id, OLD);
  await settle();
  for (const mode of MODES) {
    const options = [
      "--partitions",
      "3",
      "--config",
      `replication.mode=${mode},min.insync.replicas=2`,
    ];
    const created = await runCommand(addressOf(1), ["topics", "create", mode, ...options]);
    expect(created).toMatchObject({ code: 0 });
  }
  const places = MODES.flatMap((topic) => [0, 1, 2].map((partition) => ({ topic, partition })));
  const clients = new UpgradeClients(IDS.map(addressOf), places);
  onTestFinished(() => clients.stop());
  await clients.start();
  await clients.expectProgress(`all brokers run ${OLD}`);

  async function restart(id: number, release: string, signal: NodeJS.Signals): Promise<void> {
    await stop(id, signal);
    await clients.expectProgress(`n${id} is down`);
    start(id, release);
    await settle();
    await clients.expectProgress(`n${id} runs ${release}`);
  }

  /** Each replica that leaves is copied again, and each leader hands over. */
  async function moveThrough(...targets: readonly (readonly number[])[]): Promise<void> {
    for (const target of targets) {
      await Promise.all(MODES.map((topic) => move(topic, target)));
      await clients.expectProgress(`a partition has moved to ${target.join()}`);
    }
  }

  await restart(1, NEW, "SIGTERM");
  expect(await controllerRelease()).toBe(OLD);
  await moveThrough([2, 3], [1, 3], [1, 2], [1, 2, 3]);

  await restart(2, NEW, "SIGTERM");
  await restart(3, OLD, "SIGKILL");
  expect(await controllerRelease()).toBe(NEW);
  await moveThrough([1, 2], [3, 2], [3, 1], [3, 1, 2]);
  expect(await statusOf(1)).toMatchObject({
    "metadata version": 1,
    releases: `n1 ${NEW}, n2 ${NEW}, n3 ${OLD}`,
  });

  await restart(2, OLD, "SIGKILL");
  expect(await statusOf(1)).toMatchObject({ releases: `n1 ${NEW}, n2 ${OLD}, n3 ${OLD}` });
  await restart(3, NEW, "SIGTERM");

  // This broker is connected when the version rises, but does not hold it back, because it is not a member.
  start(4, OLD);
  await expect.poll(() => logOf(4), WAIT).toContain("add-node");
  await restart(2, NEW, "SIGTERM");
  for (const id of IDS) {
    const status = { "metadata version": 2, releases: `n1 ${NEW}, n2 ${NEW}, n3 ${NEW}` };
    await expect.poll(() => statusOf(id), WAIT).toMatchObject(status);
  }
  const tooOld = `n4 runs release ${OLD}, which is too old for this cluster's metadata version 2. Upgrade n4 to release ${NEW}.`;
  await expect.poll(() => healthz(1), WAIT).toBe(`200 ok\n${tooOld}`);
  expect(logOf(1).split(`WARN ${tooOld}`)).toHaveLength(2);
  await expect.poll(() => logOf(4), WAIT).toContain(`n1 rejected this broker. ${tooOld}`);
  expect(isRunning(4)).toBe(true);
  await stop(4, "SIGKILL");

  await stop(3, "SIGTERM");
  start(3, OLD);
  await once(brokers.get(3)!.child, "close");
  expect(logOf(3)).toMatch(/identity\.json has version 2, .* Upgrade the broker\./);
  await restart(3, NEW, "SIGTERM");
  await clients.expectEachRecordOnce();
});

test(`in version 1, every command has the effect, the hash and the snapshot that it has in ${OLD}`, async () => {
  const url = pathToFileURL(join(OLD_DIST, "metadata", "index.js")).href;
  const old = (await import(/* @vite-ignore */ url)) as typeof metadata;
  fc.assert(
    fc.property(longLog, (log) => {
      const commands = log.filter((command) => mayPropose(metadata.EMPTY_METADATA, command));
      const [ours, theirs] = [metadata, old].map((release) => {
        let state = release.EMPTY_METADATA;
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
});
