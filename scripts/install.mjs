/** Installs missing tools. Uses only Node.js built-ins, because it runs before any package is installed. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";

export const root = fileURLToPath(new URL("..", import.meta.url));

/** Exits with a clear message instead of a stack trace if Node.js is outside the range that Vite supports. */
export function checkNode() {
  const [major, minor] = process.versions.node.split(".").map(Number);
  if (major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19)) return;
  fail(
    `Node.js ${process.version} cannot build this project. Install Node.js 22.12 or newer, or 20.19 or a later 20.x.`,
  );
}

/** Installs the packages in a folder's package-lock.json unless its node_modules is up to date. */
export function ensurePackages(folder = root) {
  const stamp = join(folder, STAMP);
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === lockHash(folder)) return;
  say("Installing npm packages ...");
  installPackages(folder);
  notePackages(folder);
}

/**
 * Installs the locked packages of a checkout. `npm ci` would reject a lock file that lacks the optional
 * binaries of other platforms.
 */
export function installPackages(folder) {
  const flags = ["--no-save", "--no-audit", "--no-fund", "--loglevel=error"];
  // An outer npm command, such as `npm pack --dry-run`, passes its flags on in the environment.
  run("npm", ["install", ...flags, "--no-dry-run", "--no-global"], {}, folder);
}

/** Marks node_modules as up to date with package-lock.json. */
export function notePackages(folder = root) {
  writeFileSync(join(folder, STAMP), lockHash(folder));
}

const STAMP = join("node_modules", ".chronik-lock-sha256");

function lockHash(folder) {
  return createHash("sha256")
    .update(readFileSync(join(folder, "package-lock.json")))
    .digest("hex");
}

/**
 * Returns the path of a Chromium: CHRONIK_CHROMIUM if set, otherwise a headless build (which uses half the
 * CPU time), otherwise any other build.
 *
 * @returns {string}
 */
export function ensureChromium() {
  const present = pathIn("CHRONIK_CHROMIUM") ?? findHeadless();
  if (present !== null) return present;

  const other = findWithScreen();
  if (other === null) {
    say("Chromium not found. Downloading Playwright's build ...");
    spawnSync(process.execPath, [tool("playwright"), "install", "--only-shell", "chromium"], {
      cwd: root,
      stdio: "ignore",
      timeout: 300_000,
    });
    const downloaded = playwrightChromium();
    if (downloaded !== null) return downloaded;
  }
  // Avoid sudo if the user already has a browser.
  if (other === null || process.getuid?.() === 0) installDebianPackage(HEADLESS_NAME);
  const installed = findHeadless() ?? other;
  if (installed !== null) return installed;
  fail(
    "Could not install Chromium. Install Chromium or Chrome, or set CHRONIK_CHROMIUM to its path, " +
      "and try again.",
  );
}

/** The name of both the Debian package and its executable. */
const HEADLESS_NAME = "chromium-headless-shell";

/**
 * Returns the path of a Firefox: CHRONIK_FIREFOX if set, otherwise any build. Playwright's own is not needed.
 *
 * @returns {string}
 */
export function ensureFirefox() {
  const applications = [
    "/Applications/Firefox.app/Contents/MacOS/firefox",
    "C:\\Program Files\\Mozilla Firefox\\firefox.exe",
  ];
  return (
    pathIn("CHRONIK_FIREFOX") ??
    applications.find((path) => existsSync(path)) ??
    ensureProgram(["firefox-esr", "firefox"], "firefox-esr")
  );
}

/** Puts WebKitGTK's WebDriver server and a virtual display on the PATH. Both exist only for Linux. */
export function ensureWebKit() {
  // Newer distributions have only the second package.
  ensureProgram(["WebKitWebDriver"], "webkit2gtk-driver", "webkitgtk-webdriver");
  ensureProgram(["Xvfb"], "xvfb");
}

/**
 * Returns the path of dnsmasq. Unlike the package `dnsmasq`, this one starts no service.
 *
 * @returns {string}
 */
export function ensureDnsmasq() {
  return ensureProgram(["dnsmasq"], "dnsmasq-base");
}

/** Returns the path of the first of `names` on the PATH, installing the package if there is none. */
function ensureProgram(names, ...packages) {
  for (const name of packages) if (findOnPath(names) === null) installDebianPackage(name);
  return (
    findOnPath(names) ??
    fail(
      `Could not install ${names.at(-1)}. Install the Debian package ${packages[0]}, or your system's ` +
        "equivalent, and try again.",
    )
  );
}

/** The path in an environment variable, or null if it is not set. */
function pathIn(variable) {
  const path = process.env[variable] ?? "";
  if (path === "") return null;
  if (existsSync(path)) return path;
  fail(`${variable} is set to ${path}, which does not exist. Correct or unset it.`);
}

function installDebianPackage(name) {
  if (spawnSync("apt-get", ["--version"], { stdio: "ignore" }).status !== 0) return;
  say(`Installing the Debian package ${name} ...`);
  const sudo = process.getuid?.() === 0 ? [] : ["sudo", "-n"];
  const environment = { ...process.env, DEBIAN_FRONTEND: "noninteractive" };
  for (const step of [["update"], ["install", "-y", "--no-install-recommends", name]]) {
    const [command, ...rest] = [...sudo, "apt-get", ...step];
    spawnSync(command, rest, { stdio: ["ignore", "ignore", "inherit"], env: environment });
  }
}

function findHeadless() {
  return findOnPath([HEADLESS_NAME]) ?? playwrightChromium();
}

function findWithScreen() {
  const applications = [
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    "/Applications/Chromium.app/Contents/MacOS/Chromium",
    "C:\\Program Files\\Google\\Chrome\\Application\\chrome.exe",
  ];
  return (
    findOnPath(["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"]) ??
    applications.find((path) => existsSync(path)) ??
    null
  );
}

function findOnPath(names) {
  // Debian installs servers in /usr/sbin, which only root has on the PATH.
  for (const folder of [...(process.env.PATH ?? "").split(delimiter), "/usr/sbin"]) {
    for (const name of names) {
      const path = join(folder, name);
      if (folder !== "" && existsSync(path)) return path;
    }
  }
  return null;
}

/**
 * Launches the browser to get its path, because `executablePath()` reports the full build, not the headless
 * one.
 */
function playwrightChromium() {
  const question = `
    import { chromium } from "@playwright/test";
    const server = await chromium.launchServer();
    process.stdout.write(server.process().spawnfile);
    await server.close();`;
  const answer = spawnSync(process.execPath, ["--input-type=module", "-e", question], {
    cwd: root,
    encoding: "utf8",
  });
  return answer.status === 0 ? answer.stdout : null;
}

/** Runs a command, by default in the project root, and exits with its status if it fails. */
export function run(command, args, environment = {}, folder = root) {
  const result = spawnSync(...withoutShell(command, args), {
    cwd: folder,
    stdio: "inherit",
    env: { ...process.env, ...environment },
  });
  const name = command.startsWith(MODULES) ? packageOf(command) : command;
  checkExited(name, result);
  if (result.status === 0) return;
  const fix =
    name === command ? "" : ` If ${name} itself is broken, delete ${MODULES} and try again.`;
  console.error(
    `"${[name, ...args].join(" ")}" failed with exit code ${result.status}. Fix any error above.${fix}`,
  );
  process.exit(result.status);
}

/**
 * Exits if a program could not start or was killed, because it has then printed no error of its own.
 *
 * @param {string} name
 * @param {import("node:child_process").SpawnSyncReturns<unknown>} result
 */
export function checkExited(name, { status, signal, error }) {
  if (status !== null) return;
  fail(
    signal === null
      ? `Could not start ${name} (${error.code}). Install ${name}, and make sure that it is on the PATH.`
      : `${name} was killed by ${signal}. Check that enough memory is free, and try again.`,
  );
}

/**
 * Runs `start`, which loads or launches a tool, and exits with the tool's name if that fails.
 *
 * @template T
 * @param {string} name
 * @param {string} folder The folder whose package.json lists the tool.
 * @param {() => Promise<T>} start
 * @returns {Promise<T>}
 */
export async function startTool(name, folder, start) {
  try {
    return await start();
  } catch (error) {
    return failToStart(name, error.message.split("\n")[0], folder);
  }
}

/** @type {(name: string, cause: string, folder: string) => never} */
const failToStart = (name, cause, folder) =>
  fail(
    `Could not start ${name} (${cause}). Delete ${join(folder, "node_modules")}, and run the command again to reinstall it.`,
  );

function packageOf(/** @type {string} */ script) {
  const [first, second] = relative(MODULES, script).split(sep);
  return first.startsWith("@") ? `${first}/${second}` : first;
}

const MODULES = join(root, "node_modules");
/** The packages whose command has another name. */
const PACKAGES = {
  attw: "@arethetypeswrong/cli",
  playwright: "@playwright/test",
  tsc: "typescript",
};

/** The script behind an installed command. Start it with `run` or `withoutShell`. */
export function tool(name) {
  const folder = join(MODULES, PACKAGES[name] ?? name);
  const manifest = join(folder, "package.json");
  if (!existsSync(manifest)) failToStart(name, "it is not installed", root);
  const { bin } = JSON.parse(readFileSync(manifest, "utf8"));
  return join(folder, bin[name] ?? bin);
}

/**
 * Starts npm and the tools with Node.js. Their commands on Windows need a shell, which splits a path at its spaces.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @returns {[string, string[]]}
 */
export function withoutShell(command, args) {
  if (command === "npm" && process.platform === "win32") {
    const bundled = join(dirname(process.execPath), "node_modules/npm/bin/npm-cli.js");
    return [process.execPath, [process.env.npm_execpath ?? bundled, ...args]];
  }
  return command.startsWith(MODULES)
    ? [process.execPath, [command, ...args]]
    : [command, [...args]];
}

export function say(sentence) {
  console.log(sentence);
}

export function fail(sentence) {
  console.error(sentence);
  process.exit(1);
}
