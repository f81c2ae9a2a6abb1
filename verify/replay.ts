/**
 * `npm run replay -- LINK | FILE`: replays a link or a run file in Node.js and prints its trace hash, which
 * the page shows next to the seed. Warns if the run had a different hash when it was shared, or is from another
 * release and has none. Fails if it violates an invariant.
 */
import { createReadStream, existsSync } from "node:fs";
import { basename, resolve } from "node:path";
import { buffer } from "node:stream/consumers";
import { describeFileError } from "../core/host/terminal/fileError.ts";
import { printable } from "../core/host/terminal/printable.ts";
import type { WorldHooks } from "../core/world/hooks.ts";
import { openingOf } from "../src/share/opening.ts";
import { otherCourse } from "../src/share/otherCourse.ts";
import { FILE_BYTES_MAX } from "../core/base/runFileLimits.ts";
import { AuditedWorld, RECOVERY_BYTES } from "./audits/auditedWorld.ts";
import { callerFolder } from "../scripts/callerFolder.ts";

/** The default for links that specify no time. */
const SECONDS_SHOWN = 10;

// The shell splits a path with spaces, or a wrapped link, into several arguments.
const what = process.argv.slice(2).join(" ").trim();
if (what === "") {
  fail("Usage: npm run replay -- LINK | FILE (a link or run file from the Share dialog)");
}
const opening = await openingOf((await fileToOpen(what)) ?? linkToOpen(what));
if (!opening.ok) fail(`${opening.problem.title} ${opening.problem.detail}`);

const { run, viewAtUs, title } = opening.value;
const hooks: WorldHooks = {
  onEvent: ({ atUs, event }) => {
    if (event.kind === "actionRefused")
      console.log(`skipped an action at ${atUs} us: ${event.message}`);
  },
};
// A search may have saved the run because an audit failed.
const world = new AuditedWorld(run, hooks, RECOVERY_BYTES);
world.runUntil(viewAtUs ?? SECONDS_SHOWN * 1_000_000);
console.log(
  `${printable(title)}: seed ${run.seed}, ${run.actions.length} actions, ${world.nowUs} us`,
);
const traceHash = world.traceHash();
console.log(`trace hash ${traceHash}`);
const { nowUs, violation } = world;
// Skipped actions were printed as they occurred.
const other = otherCourse(opening.value, { nowUs, halted: violation !== null, traceHash }, []);
if (other !== null) console.error(`${other.title} ${other.detail}`);
if (violation !== null) {
  const { rule, atUs, text } = violation;
  console.error(printable(`The run violates "${rule}" at ${atUs} us: ${text}`));
  process.exitCode = 1;
}

async function fileToOpen(name: string) {
  const path = resolve(callerFolder("replay"), name);
  // Unlike statSync, this does not throw for a link that is too long to be a path.
  if (!existsSync(path)) return null;
  // One byte beyond the limit is enough to reject the file.
  const bytes = await buffer(createReadStream(path, { end: FILE_BYTES_MAX })).catch(
    (error: unknown) => fail(describeFileError("read", name, error)),
  );
  return { kind: "openFile", name: basename(path), bytes } as const;
}

function linkToOpen(link: string) {
  const [asked = ""] = /[?#].*/s.exec(link) ?? [];
  if (!/(?:seed|scenario|run)(?:=|%3D)/i.test(asked)) {
    fail(
      `"${link}" is neither an existing file nor a link to a run. Check the path, or copy the whole link.`,
    );
  }
  const { search, hash } = new URL(asked, "http://localhost/");
  return { kind: "openAddress", search, hash } as const;
}

function fail(sentence: string): never {
  console.error(printable(sentence));
  process.exit(1);
}
