/** Shares each build among the processes of a test run. `.ci/run` passes one folder to all its steps. */
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { root } from "../install.mjs";

const FOLDER_VARIABLE = "CHRONIK_TEST_BUILDS";
/** A clone that a test creates inherits the folder, but must do its own builds. */
const CHECKOUT = createHash("sha256").update(root).digest("hex").slice(0, 8);

/**
 * Returns the folder that `build` fills. The first process of a test run builds it, and the others wait.
 *
 * @param {string} name
 * @param {(folder: string) => void | Promise<void>} build
 * @returns {Promise<string>}
 */
export async function buildOnce(name, build) {
  const folder = join(shareBuilds(), `${name}-${CHECKOUT}`);
  const [builder, failed, finished] = [`${folder}.pid`, `${folder}.failed`, `${folder}.finished`];
  if (mkdirSync(folder, { recursive: true }) !== undefined) {
    writeFileSync(builder, `${process.pid}`);
    try {
      await build(folder);
    } catch (error) {
      writeFileSync(failed, String(error));
    }
    writeFileSync(finished, "");
  }
  while (!existsSync(finished) && !hasExited(builder)) await sleep(100);
  if (!existsSync(finished))
    throw new Error(`Could not build the ${name}: its process exited. See the first error above.`);
  if (existsSync(failed))
    throw new Error(`Could not build the ${name}: ${readFileSync(failed, "utf8")}`);
  return folder;
}

/**
 * The folder of this run's builds. Call this before starting the processes that should inherit it.
 *
 * @returns {string}
 */
export function shareBuilds() {
  const inherited = process.env[FOLDER_VARIABLE];
  if (inherited !== undefined) return inherited;
  const folder = mkdtempSync(join(realpathSync(tmpdir()), "chronik-builds-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  process.env[FOLDER_VARIABLE] = folder;
  return folder;
}

/** @param {string} pidFile */
function hasExited(pidFile) {
  try {
    process.kill(Number(readFileSync(pidFile, "utf8")), 0);
    return false;
  } catch ({ code }) {
    return code === "ESRCH";
  }
}
