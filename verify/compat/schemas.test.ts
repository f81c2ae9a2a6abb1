import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { FIELD_VERSIONS } from "../../core/metadata/metadataVersion.ts";
import { readReleases } from "../../scripts/build/releases.mjs";
import { currentSchemas } from "./schemas.ts";
import type { Schema, Schemas } from "./schemas.ts";

const RELEASE = Object.keys(readReleases()).at(-1)!;
const PREVIOUS = JSON.parse(
  readFileSync(new URL(`${RELEASE}/schemas.json`, import.meta.url), "utf8"),
) as Schemas;
const CURRENT = currentSchemas();

type Part = "messages" | "commands" | "snapshot";

/** The new fields, without those inside a new field or message. */
function added(part: Part): [path: string, encoding: string][] {
  const fields = Object.entries(CURRENT[part]).filter(([path]) => !(path in PREVIOUS[part]));
  return fields.filter(([path]) => !fields.some(([outer]) => path.startsWith(`${outer}.`)));
}

test.each<Part>(["messages", "commands", "snapshot"])(
  `every field of the %s of ${RELEASE} keeps its encoding`,
  (part) => {
    const paths = Object.keys(PREVIOUS[part]);
    const kept: Partial<Schema> = Object.fromEntries(paths.map((at) => [at, CURRENT[part][at]]));
    expect(kept).toEqual(PREVIOUS[part]);
  },
);

test(`a new field of a message has an unused tag, so that ${RELEASE} skips it`, () => {
  const parentOf = (path: string): string => path.slice(0, path.lastIndexOf("."));
  const tagOf = (encoding: string): string | undefined => /^tag \d+/.exec(encoding)?.[0];
  const unreadable = added("messages").filter(([path, encoding]) => {
    if (!path.includes(".")) return false;
    const tags = Object.entries(PREVIOUS.messages)
      .filter(([other]) => parentOf(other) === parentOf(path))
      .map(([, other]) => tagOf(other));
    return tagOf(encoding) === undefined || tags.includes(tagOf(encoding));
  });
  expect(unreadable).toEqual([]);
});

test(`a new command or field is in FIELD_VERSIONS, with a version that ${RELEASE} lacks`, () => {
  const versions: Partial<Record<string, Partial<Record<string, number>>>> = FIELD_VERSIONS;
  const ungated = added("commands").filter(([path]) => {
    const [kind = "", field = ""] = path.split(".");
    // The controller proposes this one only after all brokers have announced its version.
    if (kind === "raiseMetadataVersion" && PREVIOUS.metadataVersion === 1) return false;
    const isNewKind = !(`${kind}.kind` in PREVIOUS.commands);
    const version = versions[kind]?.[isNewKind ? "kind" : field] ?? 1;
    return version <= PREVIOUS.metadataVersion || version > CURRENT.metadataVersion;
  });
  expect(ungated).toEqual([]);
});

test(`a new field of a snapshot is optional, so that it can be absent while ${RELEASE} runs`, () => {
  const required = added("snapshot").filter(([, encoding]) => !encoding.startsWith("optional "));
  expect(required).toEqual([]);
});
