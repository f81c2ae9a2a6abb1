import type { Edit } from "@chronik/core/workshop";
import { decodeBase64Url, encodeBase64Url } from "../share/base64Url.ts";
import { deflate, inflate } from "../share/deflate.ts";
import { LINK_LENGTH_MAX } from "../share/limits.ts";
import { rejectLink } from "../share/link.ts";
import { parseJson, reject, shorten } from "../share/parsed.ts";
import type { Parsed } from "../share/parsed.ts";
import { formatEdit, parseEdit } from "./edits.ts";

/** A link carries an edit as deflated, base64url-encoded JSON in its fragment, which no server receives. */
const HASH = "#code=";
/** More than anyone would read before running it. */
const CODE_BYTES_MAX = 65_536;

export async function formatEditLink(edit: Edit): Promise<Parsed<string>> {
  const text = formatEdit(edit);
  const encoded = encodeBase64Url(await deflate(text));
  const bytes = new TextEncoder().encode(text).length;
  if (bytes <= CODE_BYTES_MAX && encoded.length <= LINK_LENGTH_MAX) {
    return { ok: true, value: `${HASH}${encoded}` };
  }
  return reject(
    "This code is too long for a link.",
    `It has ${bytes} bytes, or ${encoded.length} characters when compressed; the limits are ${CODE_BYTES_MAX} and ${LINK_LENGTH_MAX}.`,
    "Shorten it, or send it as a file.",
  );
}

/** Parses a URL's fragment as an edit of the functions in `starter`. */
export async function parseEditLink(hash: string, starter: Edit): Promise<Parsed<Edit>> {
  const encoded = hash.startsWith(HASH) ? hash.slice(HASH.length) : "";
  if (encoded.length > LINK_LENGTH_MAX) {
    return rejectEditLink(
      `It is ${encoded.length} characters long; the limit is ${LINK_LENGTH_MAX}.`,
    );
  }
  const bytes = decodeBase64Url(encoded);
  const json = bytes === null ? null : await inflate(bytes, CODE_BYTES_MAX);
  if (json?.kind === "tooLarge") {
    return rejectEditLink(`It decompresses to more than ${CODE_BYTES_MAX} bytes.`);
  }
  const parsed = parseEdit(json?.kind === "text" ? parseJson(json.text) : undefined, starter);
  switch (parsed.kind) {
    case "edit":
      return { ok: true, value: parsed.edit };
    case "damaged":
      return rejectEditLink("It is corrupt or truncated.", "Copy the whole link again.");
    case "newer":
      return rejectEditLink("It was created by a newer release.", "Reload the page to update it.");
    case "foreign":
      return rejectEditLink(
        `It replaces “${shorten(parsed.name)}”, which is not part of this task.`,
      );
  }
}

const rejectEditLink = (reason: string, advice = "Ask the sender for a new link."): Parsed<never> =>
  rejectLink(reason, advice);
