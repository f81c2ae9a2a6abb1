import { createReadStream, existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { buffer } from "node:stream/consumers";
import { decodeText } from "../../../base/decodeText.ts";
import { CommandError } from "../../terminal/commandError.ts";
import { withFileErrors } from "../../terminal/fileError.ts";
import { readPort } from "../command.ts";
import type { Command } from "../command.ts";
import { NOT_BUILT, pageFolder } from "../../packageFiles.ts";
import { serveFolder } from "../../web/staticServer.ts";

const PORT_DEFAULT = "4173";
/** The URL path of the file given with `--open`. */
const RUN = "run.jsonl";
const HEADER_BYTES_MAX = 1_048_576;

export const page: Command = {
  summary: "Serve Chronik Playground on localhost",
  options: {
    port: { value: "N", summary: `HTTP port (default ${PORT_DEFAULT})` },
    open: { value: "FILE", summary: "run file to open in the page" },
  },
  async run({ port: text = PORT_DEFAULT, open }) {
    const port = readPort(String(text));
    const file = open === undefined ? null : String(open);
    if (file !== null) await withFileErrors("open", file, () => checkRunFile(file));
    const folder = pageFolder();
    if (folder === null) throw new CommandError(NOT_BUILT);
    try {
      await serveFolder(folder, port, (request, response) => {
        if (file === null || request.url !== `/${RUN}`) return false;
        pipeline(createReadStream(file), response, () => undefined);
        return true;
      });
    } catch (error) {
      throw listenError(error, port);
    }
    const query = file === null ? "" : `?file=${RUN}`;
    console.log(`Chronik Playground runs at http://localhost:${port}/${query}`);
    if (existsSync(join(folder, "api"))) {
      console.log(`The API reference is at http://localhost:${port}/api/`);
    }
    console.log("Press Ctrl+C to stop.");
  },
};

/** Looks only for the header. The page validates the rest, and shows the line of an error. */
async function checkRunFile(file: string): Promise<void> {
  // A pipe can be read only once.
  if (statSync(file).isFIFO()) return;
  const start = await buffer(createReadStream(file, { end: HEADER_BYTES_MAX - 1 }));
  if (/"format"\s*:\s*"chronik-run"/.test(decodeText(start, TextDecoder).text)) return;
  throw new CommandError(
    `${file} is not a run file. Open a file from the page's Share dialog, a test or "chronik dev --save".`,
  );
}

/** Turns a failure to listen into an error that suggests another port. */
function listenError(error: unknown, port: number): unknown {
  const code = error instanceof Error && "code" in error ? error.code : null;
  const other = port < 1024 ? PORT_DEFAULT : port === 65_535 ? port - 1 : port + 1;
  if (code === "EADDRINUSE") {
    return new CommandError(`Port ${port} is already in use. Try --port ${other}.`);
  }
  if (code === "EACCES") {
    return new CommandError(`No permission to listen on port ${port}. Try --port ${other}.`);
  }
  return error;
}
