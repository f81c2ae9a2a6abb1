import type { Selection } from "../../ui/page.ts";

const PANELS = ["messages", "requests", "clients", "faults", "admin", "events", "compare"] as const;

/** The value of the URL's `select` parameter, such as "ready:n3" or "why:node:n1@5450000". */
export function formatSelection(selection: Selection): string {
  switch (selection.kind) {
    case "log":
    case "ready":
    case "disk":
      return `${selection.kind}:${selection.node}`;
    case "partition":
      return `partition:${selection.partition}`;
    case "group":
      return `group:${selection.group}`;
    case "transaction":
      return `transaction:${selection.transactionalId}`;
    case "message":
      return `message:${selection.message}`;
    case "why":
      return `why:${selection.question.ref}@${selection.question.atUs}`;
    default:
      return selection.kind;
  }
}

/** Returns null if the text is not a selection. The object that it names may not exist. */
export function parseSelection(text: string): Selection | null {
  const panel = PANELS.find((kind) => kind === text);
  if (panel !== undefined) return { kind: panel };
  const [, kind, name = ""] = /^(\w+):(.*)$/s.exec(text) ?? [];
  switch (kind) {
    case "log":
    case "ready":
    case "disk":
      return name === "" ? null : { kind, node: name };
    case "partition":
      return { kind, partition: name };
    case "group":
      return { kind, group: name };
    case "transaction":
      return { kind, transactionalId: name };
    case "message":
      return /^\d{1,15}$/.test(name) ? { kind, message: Number(name) } : null;
    case "why": {
      const [, ref, atUs] = /^([\w.:-]+)@(\d{1,15})$/.exec(name) ?? [];
      return ref === undefined ? null : { kind, question: { ref, atUs: Number(atUs) } };
    }
    default:
      return null;
  }
}

export const withSelection = (address: string, selection: Selection | null): string =>
  withParameter(address, "select", selection && formatSelection(selection));

const METADATA = "metadata";

/** Names the followed Raft group in an address, unless it is the one that the run follows by default. */
export const withGroup = (
  address: string,
  followed: string | null,
  byDefault: string | null,
): string => withParameter(address, "raft", followed === byDefault ? null : (followed ?? METADATA));

/** The Raft group that a query string follows. It may not exist. */
export function parseGroup(search: string, byDefault: string | null): string | null {
  const name = new URLSearchParams(search).get("raft") ?? byDefault;
  return name === METADATA ? null : name;
}

/** Replaces a parameter. It comes first, so that trailing punctuation never changes a name. */
export function withParameter(address: string, name: string, value: string | null): string {
  const [, search = "", hash = ""] = /^\??([^#]*)(.*)$/s.exec(address) ?? [];
  const parts = search.split("&").filter((part) => part !== "" && !part.startsWith(`${name}=`));
  if (value !== null) {
    const encoded = new URLSearchParams({ [name]: value }).toString();
    parts.unshift(encoded.replace(/%3A|%40/g, decodeURIComponent));
  }
  return `${parts.length === 0 ? "" : "?"}${parts.join("&")}${hash}`;
}
