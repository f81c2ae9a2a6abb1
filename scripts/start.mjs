/** `npm start`: installs missing packages, builds the page, serves it and prints its URL. */
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { checkNode, ensurePackages, fail, root, run, say, startTool, tool } from "./install.mjs";
import { pageOf } from "./build/releases.mjs";
import { documentationInBackground } from "./manual/inBackground.mjs";

const PORT_DEFAULT = 4173;

const { port, release } = readOptions(process.argv.slice(2));
checkNode();
if (!(await isFree(port))) {
  fail(`Port ${port} is already in use. Choose another: npm start -- --port ${port + 1}`);
}
const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const page = release === undefined || release === version ? null : await pageOf(release);
ensurePackages();
if (page === null) {
  say("Building the page ...");
  run(tool("vite"), ["build", "--logLevel", "warn"]);
}

const { preview } = await startTool("vite", root, () => import("vite"));
const server = await preview({
  root,
  logLevel: "warn",
  plugins: page === null ? [documentationInBackground()] : [],
  build: { outDir: page ?? "dist" },
  preview: { port, strictPort: true, host: "localhost" },
});
const name = release === undefined ? "Chronik Playground" : `Chronik Playground ${release}`;
say(`\n${name} runs at ${server.resolvedUrls.local[0]}`);
if (page === null) say(`The manual is at ${server.resolvedUrls.local[0]}manual/`);
say("Press Ctrl+C to stop.");

function readOptions(args) {
  const text = { type: "string" };
  const options = { port: text, release: text, help: { type: "boolean", short: "h" } };
  let values;
  try {
    ({ values } = parseArgs({ args, options }));
  } catch {
    fail(`Invalid arguments "${args.join(" ")}". See npm start -- --help.`);
  }
  if (values.help) {
    say(`npm start [-- --port N] [--release VERSION]

  --port N           serves the page on http://localhost:N (default ${PORT_DEFAULT})
  --release VERSION  serves that of an earlier release, for runs that were shared with it`);
    process.exit(0);
  }
  const { port = `${PORT_DEFAULT}`, release } = values;
  if (!/^\d{1,5}$/.test(port) || Number(port) < 1 || Number(port) > 65_535) {
    fail(`Invalid port "${port}". Use a number from 1 to 65535.`);
  }
  return { port: Number(port), release };
}

/** Checked before the build, so that a busy port is reported immediately. */
function isFree(candidate) {
  return new Promise((resolve) => {
    const probe = createServer();
    probe.once("error", () => resolve(false));
    probe.listen(candidate, "localhost", () => probe.close(() => resolve(true)));
  });
}
