/** Gives our goroutine node the folders and the interface of a year of MIT's lab. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

export type Edit = readonly [before: string, after: string];

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");

const APPLY_MSG = "type ApplyMsg struct { CommandValid bool; Command any; CommandIndex int }\n";
const BEFORE_2021: readonly Edit[] = [
  ['"renamed/raftapi"', ""],
  ['"renamed/tester1"', ""],
  ["raftapi.", ""],
  ["tester.", ""],
  ["persister.Save(", "persister.SaveStateAndSnapshot("],
  [") Snapshot(", ") snapshot("],
];
const YEARS: Readonly<Record<2017 | 2020 | 2025, readonly Edit[]>> = {
  2017: [
    ...BEFORE_2021,
    ["renamed/", ""],
    ["CommandValid bool;", ""],
    ["CommandValid: true,", ""],
    ["CommandIndex", "Index"],
    // This one spins.
    ["for ; ; time.Sleep(7 * time.Millisecond) {", "for {"],
  ],
  2020: [...BEFORE_2021, ["renamed/", "../"], ["CommandIndex", "CommandId"]],
  2025: [],
};

export function writeSolution(
  folder: string,
  year: keyof typeof YEARS,
  edits: readonly Edit[],
): void {
  const [raft, api] = year === 2025 ? ["raft1", "raftapi"] : ["raft", "raft"];
  const host = read("../../../core/starters/go-goroutines/host.go");
  const node = read("../goroutines/raft.go").replace("package main", "package raft");
  const files = {
    // Without a module, the iterations of a loop share its variables.
    [`${raft}/raft.go`]:
      year === 2025 ? node : node.replaceAll("range rf.host.Peers {", "$& peer := peer"),
    [`${raft}/types.go`]: `package raft\n${host.slice(host.indexOf("type NodeID"), host.indexOf("type Host"))}`,
    [`${raft}/wrapper.go`]: `\u{FEFF}${read("wrapper.go").replace(/\r?\n/g, "\r\n")}`,
    [`${raft}/config.go`]:
      'package raft\nimport "testing"\nconst timeout = 300 * time.Millisecond\n',
    [`${api}/message.go`]: `package ${api}\n${APPLY_MSG}`,
    ...(year === 2025 && { "go.mod": "module renamed\ngo 1.22\n" }),
  };
  const unmatched = new Set(edits);
  for (const [name, source] of Object.entries(files)) {
    const path = join(folder, "src", name);
    mkdirSync(dirname(path), { recursive: true });
    let text = source;
    for (const edit of [...YEARS[year], ...edits]) {
      if (text.includes(edit[0])) unmatched.delete(edit);
      text = text.replaceAll(...edit);
    }
    writeFileSync(path, text);
  }
  const [stale] = unmatched;
  if (stale) throw new Error(`The solution does not contain "${stale[0]}". Update the edit.`);
}
