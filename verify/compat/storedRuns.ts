import { readFileSync } from "node:fs";
import type { Opening, OpenRequest } from "../../src/share/openRequest.ts";
import { openingOf } from "../../src/share/opening.ts";

/** Opens a run file, or a text file with a link, as the page does. Throws the page's error. */
export async function openStoredRun(path: string): Promise<Opening> {
  const opening = await openingOf(requestFor(path));
  if (!opening.ok) throw new Error(opening.problem.detail);
  return opening.value;
}

function requestFor(path: string): OpenRequest {
  const bytes = readFileSync(path);
  if (path.endsWith(".jsonl")) return { kind: "openFile", name: path, bytes };
  const { search, hash } = new URL(bytes.toString().trim());
  return { kind: "openAddress", search, hash };
}
