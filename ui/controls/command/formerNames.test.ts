import { expect, test } from "vitest";
import { paletteOptions } from "../palette/paletteOptions.ts";
import { pageWith } from "./testing.ts";

const state = pageWith({
  nodes: [
    { name: "n2", role: "leader" },
    { name: "n3", process: "crashed" },
  ],
  world: {
    cuts: [{ nodes: ["n3"], sinceUs: 0 }],
    diskFaults: { n1: {}, n2: {}, n3: {} } as never,
  },
  playback: { endUs: 5_000_000 },
});

test.each([
  ["Cut power of n1", "kill:n1"],
  ["cut power", "kill:n1"],
  ["Power cut for all nodes", "powerCut"],
  ["Power on for all nodes", "powerOn"],
  ["End process of n1", "killProcess:n1"],
  ["Cut links of n1", "cut:n1"],
  ["Cut the network", "cut:n2"],
  ["Kill the leader", "kill:n2"],
  ["Power loss", "kill:n1"],
  ["Heal links of n3", "cut:n3"],
  ["Start a cut with n1", "draftCut:n1"],
  ["Heal every cut", "healAll"],
  ["Run the clock of n1 at another rate", "clock:n1"],
  ["Run the clock of n1 at 50 %", "typed:Set clock rate on n1 to 50%"],
  ["Cut off n1, n2", "typed:Isolate n1, n2"],
  ["Lose 10 % between n1 and n2", "loss:n1:n2:10"],
  ["Lost names on the disk of n1", "fault:lostNames:n1"],
  ["No room on the disk of n1", "fault:full:n1"],
  ["Slow writes on the disk of n1", "fault:slow:n1"],
  ["Tear the next write of n1", "tear:n1"],
  ["Fail the next fsync of n1", "failSync:n1"],
  ["Take a snapshot of n1", "snapshot:n1"],
  ["Wipe disk of n1", "wipeDisk:n1"],
  ["Back up disk of n1", "backUpDisk:n1"],
  ["Next Ready of n2", "nextReady:n2"],
  ["Menu of link n1 to n2", "linkMenu:n1:n2"],
  ["Elect preferred leaders of orders", "electPreferred:orders"],
  ["Start a producer of orders", "producer:orders"],
  ["Send a record to orders-0 at n1", "sendTo:n1"],
  ["Read orders-0 back", "read:orders-0"],
  ["Write a record", "partitions"],
  ["10 ms back", "back"],
  ["10 ms on", "on"],
  ["Slow down by itself when it matters", "autoSlow"],
  ["Set the network and the timers", "dials"],
  ["Show figures, and what has changed", "figures"],
  ["Scorecard: play the planned tests", "scorecard"],
  ["Do anything by its name", "palette"],
  ["Keys and signs", "help"],
  ["Close, or leave a field", "close"],
  ["Close a dialog or leave a field", "close"],
  ["Show the Cluster scene", "overview"],
  ["Copy as story", "share:story"],
  ["Copy the code that embeds this", "share:embed"],
  ["Use the system’s theme", "theme:system"],
  ["Show the node’s disk, or its Ready", "disk"],
])("the palette still finds “%s” first", (formerName, id) => {
  expect(paletteOptions(formerName, state, [], [])[0]?.id).toBe(id);
});
