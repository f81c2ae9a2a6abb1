import type { PageState } from "../../page.ts";
import { acts, does, firstReason } from "./command.ts";
import type { Command } from "./command.ts";

/** The commands available while the user picks nodes to isolate. */
export function draftCommands({ cutDraft, world }: PageState): readonly Command[] {
  if (cutDraft === null || world === null) return [];
  const { nodeNames, nodes } = world;
  const ids = cutDraft.flatMap((name) => nodes[name]?.id ?? []);
  const cancel: Command = {
    id: "draft:cancel",
    name: "Cancel",
    key: "Escape",
    section: "draft",
    disabledReason: null,
    does: does({ kind: "cutDraft", nodes: null }),
  };
  return [
    {
      id: "draft:cut",
      name: cutDraft.length === 0 ? "Isolate" : `Isolate ${cutDraft.join(", ")}`,
      key: "Enter",
      section: "draft",
      disabledReason: firstReason([
        ids.length === 0 || ids.length >= nodeNames.length,
        "A network partition needs at least one broker on each side.",
      ]),
      does: [...acts({ kind: "cut", nodes: ids }), ...does({ kind: "cutDraft", nodes: null })],
    },
    cancel,
    { ...cancel, key: "P" },
    ...nodeNames.map((name, at): Command => {
      const isOn = cutDraft.includes(name);
      return {
        id: `draft:${name}`,
        name: isOn ? `Remove ${name} from the group` : `Add ${name} to the group`,
        key: `${at + 1}`,
        section: "draft",
        isOn,
        disabledReason: null,
        does: does({ kind: "cutDraft", nodes: toggled(cutDraft, name) }),
      };
    }),
  ];
}

export function toggled(names: readonly string[], name: string): readonly string[] {
  return names.includes(name) ? names.filter((one) => one !== name) : [...names, name].toSorted();
}
