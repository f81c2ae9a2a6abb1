import type { LogCellView, LogRowView, WorldView } from "@chronik/core/view";
import { describe, expect, test } from "vitest";
import { termHue } from "../marks/hues.ts";
import { sceneBox } from "../sceneBox.ts";
import { commandNames, entryWords } from "./labWords.ts";
import { columnsMax, logLayout } from "./layout.ts";
import { shownMessages } from "./messages.ts";
import { logPicture } from "./picture.ts";
import type { LogPicture } from "./picture.ts";
import type { LogSpec } from "./spec.ts";
import { worldOf } from "./testing.ts";
import type { Given } from "./testing.ts";

function pictureOf(
  world: WorldView,
  spec: Omit<LogSpec, "kind"> = {},
  { before = null as WorldView | null, isAnswerHidden = false, countMax = 6 } = {},
): LogPicture {
  return logPicture({ world, spec: { kind: "log", ...spec }, before, isAnswerHidden }, countMax);
}

const notesOf = ({ rows }: LogPicture): string[] =>
  rows.map(({ note }) => (note === null ? "" : [note.title, ...note.lines].join(", ")));

describe("the picture", () => {
  const diverged = worldOf([["11111"], ["11111"], ["11112"]]);
  const entry = { index: 5, term: 1 };

  test("collapses the entries before the one in question", () => {
    const ranges = pictureOf(diverged, { entry, show: [] }).columns.map(({ first, last }) => [
      first,
      last,
    ]);
    expect(ranges).toEqual([
      [1, 3],
      [4, 4],
      [5, 5],
    ]);
  });

  test("names rival entries after their leaders and counts their replicas", () => {
    expect(notesOf(pictureOf(diverged, { entry, show: ["copies"] }))).toEqual([
      "n1’s entry 5, on 2 of 3 nodes",
      "",
      "n3’s entry 5, on 1 of 3 nodes",
    ]);
  });

  test("hides the commit index everywhere while it is the answer", () => {
    const picture = pictureOf(diverged, { entry, answer: ["commit"] }, { isAnswerHidden: true });
    expect(picture.commit).toBeNull();
    expect(picture.rows.map(({ commit }) => commit)).toEqual([null, null, null]);
    expect(notesOf(picture).join()).not.toContain("committed");
  });

  test("keeps an overwritten entry and the old commit index", () => {
    const history = { truncation: { atUs: 150, fromIndex: 5, toIndex: 5 } };
    const world = worldOf([["11112", { history }], ["11111"], ["11112", { commit: 5 }]]);
    const picture = pictureOf(world, { entry }, { before: diverged });
    expect(picture.rows[0]?.lost).toMatchObject([entry]);
    expect(notesOf(picture)[0]).toBe("n1’s entry 5, overwritten");
    expect(picture.commit).toMatchObject({ label: "n3’s commit index 5", was: 1 });
  });

  test("puts the commit line before conflicting entries, but not before missing ones", () => {
    const world = worldOf([["11111"], ["111"], ["11122", { commit: 5 }]]);
    expect(pictureOf(world).rows.map(({ commit }) => commit)).toEqual([3, 5, 5]);
  });

  test("ends a collapsed column at the commit index", () => {
    const world = worldOf([["11111111", { commit: 7 }]]);
    const { columns } = pictureOf(world, { entry: { index: 2 }, to: 3 });
    expect(columns.map(({ last }) => last)).toEqual([1, 2, 3, 7, 8]);
  });

  test("ends a collapsed column where a short log ends", () => {
    const { columns } = pictureOf(worldOf([["11"], ["112222"]]), { from: 6, show: [] });
    expect(columns.map(({ last }) => last)).toEqual([2, 5, 6]);
  });

  test("keeps the selected entry after the view's window has passed it", () => {
    const late = { cells: [], earlyTerms: [1, 1, 1, 1, 1], lastIndex: 20, persistedIndex: 20 };
    const world = worldOf([["1", late]], { log: { firstIndex: 9, columns: [] } });
    const { focus, rows } = pictureOf(world, { entry, to: 5 });
    expect(focus).toEqual(entry);
    expect(rows[0]?.pieces).toContainEqual(
      expect.objectContaining({ first: 5, term: 1, look: "solid" }),
    );
  });

  test("does not count compacted entries as lost", () => {
    const world = worldOf([["11111", { cells: [], snapshotIndex: 5 }], ["11111"], ["11112"]]);
    expect(pictureOf(world, {}, { before: diverged }).rows[0]).toMatchObject({
      lost: [],
      pieces: [],
    });
  });

  test("explains each vote by the voter's last entry", () => {
    const voted = (refusal: "logNotUpToDate" | null): Partial<LogRowView> => ({
      history: { vote: { atUs: 50, candidate: "n3", term: 3, isPreVote: false, refusal } },
    });
    const world = worldOf([
      ["1111", voted(null)],
      ["122", voted("logNotUpToDate")],
      ["12", {}, { role: "candidate" }],
    ]);
    expect(notesOf(pictureOf(world, { show: ["votes"] }))).toEqual([
      "Voted for n3, last term 1 < n3’s 2",
      "Rejected n3, last index 3 > n3’s 2, same last term",
      "2 of 3 votes, 2 needed to win",
    ]);
  });

  test("counts the voters' match indexes that have reached the entry in question", () => {
    const matched = (match: number, isLearner = false): Partial<LogRowView> => ({
      progress: {
        match,
        next: match + 1,
        state: "Replicate",
        inflight: 0,
        active: true,
        isLearner,
      },
    });
    // n2 has the entry, but the leader does not know yet.
    const world = worldOf([
      ["111", matched(3), { role: "leader" }],
      ["111", matched(2)],
      ["1", matched(1)],
      ["111", matched(3, true)],
    ]);
    expect(notesOf(pictureOf(world, { entry: { index: 3 }, show: ["matchIndex"] }))[0]).toBe(
      "matchIndex 3, 2, 1, 1 of 3 at 3 or more, 2 needed",
    );
  });

  test("puts each side of a network partition together", () => {
    const world = { ...diverged, cuts: [{ nodes: ["n2"], sinceUs: 0 }] };
    const rows = pictureOf(world).rows.map(({ name, side }) => `${name} ${side}`);
    expect(rows).toEqual(["n1 0", "n3 0", "n2 1"]);
  });
});

test.each([
  [968, 715, null],
  [776, 344, null],
  [344, 288, null],
  [724, 584, 1],
])("lays out nine long logs inside a box of %i by %i", (width, height, wall) => {
  const box = sceneBox(width, height, wall);
  const world = worldOf(Array.from({ length: 9 }, (): Given => ["111122223333"]));
  const layout = logLayout(
    pictureOf(world, {}, { countMax: columnsMax(box) }),
    { kind: "log" },
    box,
  );
  const last = layout.columns.at(-1)!;
  expect(last.x + last.width).toBeLessThanOrEqual(width);
  expect(last.width).toBeGreaterThanOrEqual(2 * box.small);
  expect(layout.rowYs.at(-1)! + layout.cellHeight).toBeLessThanOrEqual(height);
  expect(layout.cellHeight).toBeGreaterThanOrEqual(box.small);
});

test("the Lab counts only voters' disks for an entry, and tells rival entries apart", () => {
  const world = worldOf([
    ["13", {}, { role: "leader" }],
    ["13", { persistedIndex: 1 }],
    ["13", {}, { membership: "learner" }],
    ["12"],
  ]);
  expect(entryWords(world, 2, "n2")?.fate).toBe("It is on 1 disk and needs 2.");
  expect(entryWords(world, 2, "n4")?.contents).toMatch(/^of term 2/);
  expect(entryWords(world, 1, "n4")?.fate).toBe("It is committed.");
  expect(entryWords(world, 3, "n1")).toBeNull();
});

test("shows one message per pair of nodes, and prefers entries to heartbeats", () => {
  const base = { from: "n1", to: "n2", arrivesAtUs: 200, lostAtUs: null, heldAtUs: null };
  const flights = [
    { ...base, id: 1, kind: "append", logIndex: 6, arrivesAtUs: 50 },
    { ...base, id: 2, kind: "heartbeat" },
    { ...base, id: 3, kind: "append", logIndex: 7 },
    { ...base, id: 4, kind: "append", logIndex: 8 },
    { ...base, id: 5, kind: "heartbeat", to: "n3" },
  ] as never;
  expect(shownMessages(flights, 100).map(({ id }) => id)).toEqual([3, 5]);
});

describe("the table in Manual mode", () => {
  const followed = { isManual: true };
  const joint = { old: ["n1", "n2", "n3"], new: ["n3", "n4", "n5"], appliedBy: ["n1", "n5"] };
  const sentence = { decided: { n2: { text: "Stored entry 2", tone: "plain" } } };
  const tableOf = (given: readonly Given[], isAnswerHidden = false): LogPicture => {
    const world = worldOf(given, { raft: { followed, joint }, sentence } as never);
    return logPicture(
      { world, spec: { kind: "log" }, before: null, isAnswerHidden, isLab: true },
      12,
    );
  };
  const replicating: Given[] = [["13", {}, { role: "leader" }], ["13"], ["12"], ["13"], ["1"]];

  test("counts the leader's last entry in each set of voters", () => {
    expect(tableOf(replicating).voterSets).toMatchObject([
      { subject: "entry 2", counted: ["n1", "n2"], hasMajority: true },
      { counted: ["n4"], hasMajority: false },
    ]);
  });

  test("counts nothing for a leader that still uses the old configuration", () => {
    expect(tableOf([["1"], ["13", {}, { role: "leader" }]]).voterSets[0]?.hasMajority).toBeNull();
  });

  test("counts a candidate's votes in each set of voters", () => {
    const votes = { n3: "refused", n4: "granted", n5: "granted" } as const;
    expect(
      tableOf([["1"], ["1"], ["1"], ["1"], ["1", {}, { role: "candidate", votes }]]).voterSets,
    ).toMatchObject([
      { subject: "votes for n5", counted: [], hasMajority: false },
      { counted: ["n4", "n5"], hasMajority: true },
    ]);
  });

  test("hides decisions and majorities during a question", () => {
    expect(notesOf(tableOf(replicating))[1]).toBe("Stored entry 2");
    const asking = tableOf(replicating, true);
    expect(notesOf(asking).join("")).toBe("");
    expect(asking.voterSets.map(({ hasMajority }) => hasMajority)).toEqual([null, null]);
  });

  test("gives all terms different colors", () => {
    const { hues } = tableOf([["12345678", {}, { term: 13 }]]);
    expect(new Set(Object.values(hues).map(termHue)).size).toBe(9);
  });
});

test("a learner's entry does not claim to add the node, which may be a leaving voter", () => {
  const entry = { change: "learners", subject: "n1", label: "learners" } as LogCellView;
  expect(commandNames(entry)).toEqual(["learner n1", "learner", "n1"]);
});
