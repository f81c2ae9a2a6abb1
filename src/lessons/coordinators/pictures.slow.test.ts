import type { WorldView } from "@chronik/core/view";
import { expect, test } from "vitest";
import { groupsPicture } from "../../../ui/scenes/group/groupPicture.ts";
import { ownerBars } from "../../../ui/scenes/group/ownerBars.ts";
import { sceneBox } from "../../../ui/scenes/sceneBox.ts";
import { transactionLayout } from "../../../ui/scenes/transaction/transactionLayout.ts";
import { transactionPicture } from "../../../ui/scenes/transaction/transactionPicture.ts";
import { Replay } from "../../session/replay.ts";
import type { Lesson } from "../lesson.ts";
import { Rehearsal } from "../play/rehearsal.ts";
import { lesson as rebalances } from "./rebalances.ts";
import { lesson as transactions } from "./transactions.ts";
import { lesson as zombieProducer } from "./zombieProducer.ts";

/** The views at a step's question, at its last narration and at its result. */
function viewsOf(lesson: Lesson, step: number): readonly [WorldView, WorldView, WorldView] {
  const { start, narration, end } = new Rehearsal(lesson).step(step);
  const replay = new Replay(end.run, null);
  const viewAt = ({ atUs }: { readonly atUs: number }): WorldView => {
    while (replay.runChunk(end.run.actions, atUs).kind === "unfinished");
    return replay.view();
  };
  return [viewAt(start), viewAt(narration.at(-1) ?? start), viewAt(end)];
}

const pictureOf = (world: WorldView) =>
  transactionPicture(world, { topic: "orders", showsEpochs: false }, null)!;

function firstRow(world: WorldView): string {
  const { cells, stableOffset } = pictureOf(world).rows[0]!;
  return `${cells.map(({ labels, note }) => `${labels[0]} ${note}`.trim()).join(", ")}; LSO ${stableOffset}`;
}

test("a record is drawn as open until the next coordinator's marker is replicated", () => {
  const views = viewsOf(transactions, 1);
  expect(views.map(firstRow)).toEqual([
    "a open, c held back; LSO 0",
    "a open, c held back, COMMIT marker; LSO 0",
    "a committed, c no transaction, COMMIT marker; LSO 3",
  ]);
  const picture = pictureOf(views[2]);
  expect(picture.coordinator.former).toEqual({ name: "n3", condition: "down" });
  expect(picture.coordinator.states.map(({ text, note }) => `${text} ${note}`)).toEqual([
    "Empty by n3",
    "Ongoing by n3",
    "PrepareCommit by n3",
    "CompleteCommit by n4",
  ]);
  expect(pictureOf(views[0]).producers[0]?.isZombie, "while its commit raises the epoch").toBe(
    false,
  );
  expect(transactionLayout(sceneBox(344, 303), picture).rows, "on a small phone").toHaveLength(2);
});

test("a replaced producer is drawn as a zombie, with its rejected record", () => {
  const [question, , result] = viewsOf(zombieProducer, 1);
  expect(pictureOf(question).producers).toMatchObject([
    { name: "c2", isZombie: true, links: [{ isRejected: false }, { isRejected: false }] },
    { name: "c4", isZombie: false },
  ]);
  expect(pictureOf(result).producers[0]).toMatchObject({
    links: [
      { peer: "coordinator", isRejected: false },
      { peer: "partitions", isRejected: true },
    ],
    records: [{ key: "c" }],
  });
  expect(firstRow(result)).toBe("a aborted, ABORT marker, b open; LSO 2");
});

test.each([
  [1, "partitions", "rejected: epoch 0 < n1’s epoch 2"],
  [2, "coordinator", "rejected: epoch 0 < n3’s epoch 3"],
])(
  "a zombie's rejection after step %i compares its epoch with that of the %s",
  (step, peer, text) => {
    const [, , result] = viewsOf(zombieProducer, step);
    const { links } = transactionPicture(result, { topic: "orders", showsEpochs: true }, null)!
      .producers[0]!;
    const rejected = links.filter(({ isRejected }) => isRejected);
    expect(rejected.map((link) => [link.peer, link.words.texts[0]])).toEqual([[peer, text]]);
  },
);

test("the timeline has a gap wherever a partition had no reader", () => {
  const [question, , result] = viewsOf(rebalances, 0);
  const { groups, range } = groupsPicture(result, { topic: "orders" }, question.nowUs);
  const readers = groups.map(({ lanes }) =>
    lanes.map(({ lane }) =>
      ownerBars(lane.owners, [], [range[0], result.nowUs])
        .map(({ look, labels }) => (look === "waiting" ? "gap" : labels.at(-1)))
        .join(" "),
    ),
  );
  expect(readers).toEqual([
    ["c2 gap c2", "c2 gap c3", "c3 gap c6"],
    ["c4", "c4 gap c7", "c5"],
  ]);
});
