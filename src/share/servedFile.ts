import { readRunFile } from "../../ui/panels/share/runFile.ts";
import type { FileRequest } from "./openRequest.ts";
import type { Parsed } from "./parsed.ts";
import { reject } from "./parsed.ts";

/** Downloads the run file named by a query such as "?file=runs/failed.jsonl". */
export async function servedFile(search: string): Promise<Parsed<FileRequest>> {
  const file = parseUrl(new URLSearchParams(search).get("file") ?? "");
  // The content security policy forbids other origins too.
  if (file?.origin !== location.origin) return NOT_FOUND;
  const response = await fetch(file.href).catch(() => null);
  if (response?.ok !== true) return NOT_FOUND;
  const name = file.pathname.replace(/^.*\//, "");
  return { ok: true, value: await readRunFile(new File([await response.blob()], name)) };
}

function parseUrl(path: string): URL | null {
  try {
    return new URL(path, location.href);
  } catch {
    return null;
  }
}

const NOT_FOUND = reject(
  "There is no such run file.",
  "The URL names a file that is not on this page’s server.",
  "Correct the URL, or drop a run file on the page.",
);
