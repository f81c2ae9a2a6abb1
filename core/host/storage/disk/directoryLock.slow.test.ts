import { fork } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { rmSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "vite";
import { afterEach, beforeAll, beforeEach, describe } from "vitest";
import { expect, onTestFinished, test } from "vitest";
import { scaled } from "../../../base/testScale.contract.ts";
import type { LockRequest, LockResponse } from "../../broker/testing/lockContender.ts";
import { lockDirectory } from "./directoryLock.ts";

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const IS_WINDOWS = process.platform === "win32";

let program: string;
let root: string;
let folder: string;
let lockFile: string;

// A bundle starts many times faster than the sources, and it is started often.
beforeAll(async () => {
  const outDir = mkdtempSync(join(tmpdir(), "chronik-contender-"));
  const rolldownOptions = { output: { entryFileNames: "contender.mjs" } };
  await build({
    configFile: false,
    logLevel: "warn",
    publicDir: false,
    build: {
      ssr: pathOf("../../broker/testing/lockContender.ts"),
      outDir,
      emptyOutDir: false,
      rolldownOptions,
    },
  });
  program = join(outDir, "contender.mjs");
  return () => rmSync(outDir, { recursive: true });
});

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "chronik-lock-"));
  // Longer than the path of a Unix socket can be.
  folder = join(root, "d".repeat(120));
  lockFile = join(folder, "lock");
  mkdirSync(folder);
});

afterEach(() => rmSync(root, { recursive: true }));

interface Contender {
  readonly pid: number | undefined;
  request(request: LockRequest): Promise<LockResponse>;
  suspend(): void;
  kill(): Promise<void>;
}

async function startContender(disguise: string): Promise<Contender> {
  const NODE_PATH = disguise === "without-flock" ? "" : pathOf("../../../../node_modules");
  const env = { ...process.env, NODE_PATH };
  const child = fork(program, [disguise], { execArgv: [], env });
  const exited = once(child, "exit");
  const response = async (): Promise<LockResponse> => String((await once(child, "message"))[0]);
  const kill = async (): Promise<void> => {
    child.kill("SIGKILL");
    await exited;
  };
  onTestFinished(kill);
  await response();
  return {
    pid: child.pid,
    request(request) {
      child.send(request);
      return response();
    },
    suspend: () => void child.kill("SIGSTOP"),
    kill,
  };
}

async function startHolder(disguise: string): Promise<Contender> {
  const holder = await startContender(disguise);
  expect(await holder.request({ lock: folder })).toBe("locked");
  return holder;
}

async function lock(path: string = folder): Promise<() => Promise<void>> {
  const unlock = await lockDirectory(path, "Stop it.");
  onTestFinished(unlock);
  return unlock;
}

const inUseBy = (pid: number | undefined): string =>
  `The data directory ${folder} is in use by process ${pid} on ${hostname()}. Stop it.`;

const writeLockFile = (holder: object): void => writeFileSync(lockFile, JSON.stringify(holder));

// On Linux, "darwin" leaves flock as the only protection.
describe.each(IS_WINDOWS ? ["win32"] : ["linux", "darwin"])("as on %s", (platform) => {
  test("exactly one of 20 simultaneous starts wins, also after the last winner was killed", async () => {
    const starts = Array.from({ length: 20 }, () => startContender(platform));
    const contenders = await Promise.all(starts);
    for (let round = 0; round < scaled(50); round++) {
      const responses = await Promise.all(contenders.map((each) => each.request({ lock: folder })));
      const rejections = responses.filter((response) => response !== "locked");
      expect(rejections).toEqual(Array(19).fill(expect.stringContaining("is in use by")));
      const at = responses.indexOf("locked");
      if (round % 3 === 0) {
        await contenders[at]!.kill();
        contenders[at] = await startContender(platform);
      } else {
        expect(await contenders[at]!.request("unlock")).toBe("unlocked");
      }
    }
  });

  test.runIf(!IS_WINDOWS)("a suspended holder keeps the lock until it is killed", async () => {
    const [holder, other] = await Promise.all([startHolder(platform), startContender(platform)]);
    holder.suspend();
    // A holder in a container has a host name and a process id that mean nothing here.
    const stored = JSON.parse(readFileSync(lockFile, "utf8")) as object;
    writeLockFile({ ...stored, pid: 1, host: "container" });
    expect(await other.request({ lock: folder })).toContain("is in use by process 1 on container");
    await holder.kill();
    expect(await other.request({ lock: folder })).toBe("locked");
  });

  test("deleting the lock file does not release the lock", async () => {
    const [, other] = await Promise.all([startHolder(platform), startContender(platform)]);
    rmSync(lockFile);
    expect(await other.request({ lock: folder })).toContain("is in use by another process");
  });
});

test.runIf(!IS_WINDOWS)(
  "excludes a version of Node.js that names sockets differently",
  async () => {
    const holder = await startHolder("other-node-version");
    await expect(lock()).rejects.toThrow(inUseBy(holder.pid));
  },
);

test.runIf(!IS_WINDOWS)(
  "without flock, the lock file excludes others until it is deleted",
  async () => {
    const holder = await startHolder("without-flock");
    await expect(lock()).rejects.toThrow(`in use by process ${holder.pid}`);
    await holder.kill();
    await expect(lock()).rejects.toThrow(`If that process has stopped, delete ${lockFile}`);
    const next = await startContender("without-flock");
    expect(await next.request({ lock: folder })).toMatch(
      /because the optional dependency \S+ is not installed/,
    );
    rmSync(lockFile);
    expect(await next.request({ lock: folder })).toBe("locked");
  },
);

test("excludes a second open in the same process, which leaves the lock intact", async () => {
  await lock();
  await expect(lock()).rejects.toThrow(inUseBy(process.pid));
  const other = await startContender("darwin");
  expect(await other.request({ lock: folder })).toBe(inUseBy(process.pid));
});

test("unlocking leaves no files, and unlocking again does not affect the next holder", async () => {
  const unlock = await lock();
  await unlock();
  expect(readdirSync(folder)).toEqual([]);
  await lock();
  await unlock();
  await expect(lock()).rejects.toThrow(inUseBy(process.pid));
});

test("a copy of a locked directory is not locked", async () => {
  await lock();
  cpSync(folder, join(root, "copy"), { recursive: true });
  await expect(lock(join(root, "copy"))).resolves.toBeTypeOf("function");
});

describe("a lock file", () => {
  test.runIf(!IS_WINDOWS).each([
    ["from before a reboot", '{"pid":1,"host":"old","scope":{"mount":"boot/1","isLocal":true}}'],
    ["that is empty", ""],
    ["that is torn", '{"pid":1,"ho'],
  ])("%s is replaced", async (_, content) => {
    writeFileSync(lockFile, content);
    await lock();
    await expect(lock()).rejects.toThrow(inUseBy(process.pid));
  });

  test("of another machine on a network file system must be deleted by hand", async () => {
    writeLockFile({ pid: 7, host: "elsewhere", scope: { mount: "boot/1", isLocal: false } });
    await expect(lock()).rejects.toThrow(
      "may be in use by process 7 on elsewhere, which cannot be checked from this machine. " +
        `If that process has stopped, delete ${lockFile} and start again.`,
    );
    rmSync(lockFile);
    await lock();
  });
});

describe("Chronik 0.3.0", () => {
  const holder = { pid: 7, host: "elsewhere", namespace: "net:[4026531833]" };

  test("may have left a lock file without a scope, which is replaced", async () => {
    writeLockFile(holder);
    await lock();
    expect(JSON.parse(readFileSync(lockFile, "utf8"))).toMatchObject({ pid: process.pid });
  });

  test.runIf(process.platform === "linux")("keeps the directory while it listens", async () => {
    writeLockFile(holder);
    const { dev, ino } = statSync(folder, { bigint: true });
    const server = createServer().listen(`\0chronik-${dev}-${ino}`);
    onTestFinished(() => void server.close());
    await once(server, "listening");
    await expect(lock()).rejects.toThrow("is in use by process 7 on elsewhere");
  });
});
