import { expect, test } from "vitest";
import type { Edit } from "@chronik/core/workshop";
import { encodeBase64Url } from "../share/base64Url.ts";
import { deflate } from "../share/deflate.ts";
import { formatEditLink, parseEditLink } from "./editLink.ts";
import { parseAddress } from "../share/address.ts";

const ONE = "core/raft/log/log.ts#isUpToDate";
const TWO = "core/raft/log/log.ts#maybeCommit";
const STARTER: Edit = { [ONE]: "one", [TWO]: "two" };

const hashOf = async (json: string): Promise<string> =>
  `#code=${encodeBase64Url(await deflate(json))}`;

async function errorOf(hash: string): Promise<string> {
  const parsed = await parseEditLink(hash, STARTER);
  return parsed.ok ? "accepted" : parsed.problem.detail;
}

test("carries an edit of several functions, and survives trailing punctuation", async () => {
  const edit = { [ONE]: "// ≠ 😀\nreturn true;", [TWO]: "" };
  const hash = await formatEditLink(edit);
  if (!hash.ok) throw new Error(hash.problem.detail);
  expect(await parseEditLink(hash.value, STARTER)).toEqual({ ok: true, value: edit });
  const copied = parseAddress({ search: "", hash: `${hash.value}).` });
  expect(await parseEditLink(copied.hash, STARTER)).toEqual({ ok: true, value: edit });
});

test("opens a link in format 1", async () => {
  const hash =
    "#code=q1YqU7Iy1FFKTcksUbKqVkrOL0rVL0pMK9HPyU8HYb2SYuXM4tCCkHyXxJJUJSulxJiimLwkpdpaAA";
  expect(await parseEditLink(hash, STARTER)).toEqual({
    ok: true,
    value: { [ONE]: "a\nb", [TWO]: "two" },
  });
});

test("rejects every truncation of a link", async () => {
  const hash = await hashOf(JSON.stringify({ v: 1, edit: { [ONE]: "return true;" } }));
  for (let length = 1; length < hash.length; length++) {
    expect(await errorOf(hash.slice(0, length))).toContain("corrupt or truncated");
  }
});

test.each([
  ["null", "corrupt"],
  ['{"v":1,"edit":{}}', "corrupt"],
  ['{"v":1,"edit":["a"]}', "corrupt"],
  [`{"v":1,"edit":{"${ONE}":5}}`, "corrupt"],
  ['{"v":2}', "newer release"],
  ['{"v":1,"edit":{"__proto__":"a"}}', "“__proto__”, which is not part of this task"],
])("rejects the payload %s", async (json, reason) => {
  expect(await errorOf(await hashOf(json))).toContain(reason);
});

test("neither creates nor opens an oversized link", async () => {
  const edit = { [ONE]: " ".repeat(70_000) };
  expect(await formatEditLink(edit)).toMatchObject({
    problem: { title: "This code is too long for a link." },
  });
  expect(await errorOf(await hashOf(JSON.stringify({ v: 1, edit })))).toContain("decompresses");
  expect(await errorOf(`#code=${"A".repeat(20_000)}`)).toContain("20000 characters long");
});
