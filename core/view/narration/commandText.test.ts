import { expect, test } from "vitest";
import type { NodeId } from "../../base/ids.ts";
import { encodeConfChange } from "../../raft/membership/confChange.ts";
import { entryFacts } from "./commandText.ts";

test.each([
  ["learners", ["ConfChangeAddLearnerNode"]],
  ["removal", ["ConfChangeRemoveNode"]],
  ["none", ["ConfChangeUpdateNode"]],
  ["enterJoint", ["ConfChangeAddLearnerNode", "ConfChangeAddLearnerNode"]],
  ["enterJoint", ["ConfChangeAddNode", "ConfChangeRemoveNode"]],
  ["leaveJoint", []],
  ["voters", ["ConfChangeAddNode"]],
] as const)("recognizes a membership entry as %s", (change, types) => {
  const changes = types.map((type, at) => ({ type, nodeId: (at + 1) as NodeId }));
  const entry = encodeConfChange({ transition: "auto", changes, context: new Uint8Array() });
  expect(entryFacts(entry, null)).toMatchObject({ kind: "membership", change });
});
