import type { Selection } from "../../ui/page.ts";

const PANELS = ["messages", "requests", "clients", "faults", "admin", "compare"] as const;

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
    case "why": {
      const [, ref, atUs] = /^([\w.:-]+)@(\d{1,15})$/.exec(name) ?? [];
      return ref === undefined ? null : { kind, question: { ref, atUs: Number(atUs) } };
    }
    default:
      return null;
  }
}

/** Replaces the selection in an address. It comes first, so that trailing punctuation never changes a name. */
export function withSelection(address: string, selection: Selection | null): string {
  const [, search = "", hash = ""] = /^\??([^#]*)(.*)$/s.exec(address) ?? [];
  const parts = search.split("&").filter((part) => part !== "" && !part.startsWith("select="));
  if (selection !== null) {
    const encoded = new URLSearchParams({ select: formatSelection(selection) }).toString();
    parts.unshift(encoded.replace(/%3A|%40/g, decodeURIComponent));
  }
  return `${parts.length === 0 ? "" : "?"}${parts.join("&")}${hash}`;
}
