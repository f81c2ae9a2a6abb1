import { afterEach, describe, expect, it, vi } from "vitest";
import { ReplicaLog } from "../../broker/replicas/replicaLog.ts";
import { RaftLog } from "../../raft/log/log.ts";
import type { Action, ActionBody } from "../../actions/actions.ts";
import { judge } from "../../explore/index.ts";
import type { Verdict } from "../../explore/verdict.ts";
import type { Run } from "../../run/run.ts";
import { DEFAULT_RUN_OPTIONS } from "../../machines/options/runOptions.ts";
import { compare } from "./compare.ts";
import type { Comparison, FirstDifference, Ladder } from "./comparison.ts";
import { REFERENCE_EXTRA_US, record } from "./record.ts";
import type { Frame } from "./record.ts";

afterEach(() => void vi.restoreAllMocks());

function runOf(...actions: readonly (readonly [atMs: number, body: ActionBody])[]): Run {
  return {
    seed: 1,
    options: {
      ...DEFAULT_RUN_OPTIONS,
      preVote: false,
      checkQuorum: false,
      contractChecker: false,
      // These runs continue from the wrong vote to the harm that it does.
      skippedInvariants: ["Election restriction"],
    },
    actions: actions.map(([atMs, body]): Action => ({ ...body, atUs: atMs * 1_000 })),
  };
}

/** Plays the run with the mocks that are in place, and again without them. */
function compared(
  run: Run,
  difference: FirstDifference | null = null,
  words: Partial<Pick<Verdict, "text" | "meaning">> = {},
): Comparison {
  const verdict = { ...judge(run, 4_000_000).verdict!, ...words };
  const edited = record(run, verdict.atUs);
  vi.restoreAllMocks();
  const reference = record(run, verdict.atUs + REFERENCE_EXTRA_US);
  return compare(edited, reference, difference, { run, verdict });
}

/** n1 misses the entries that n2 and n3 commit, and then starts an election. */
const STALE_CANDIDATE = runOf(
  [1, { kind: "cut", nodes: [1] }],
  [2, { kind: "timeOut", node: 2 }],
  [700, { kind: "heal" }],
  [700, { kind: "kill", node: 2 }],
  [700, { kind: "timeOut", node: 1 }],
  [700, { kind: "timeOut", node: 1 }],
);

const acceptAnyLog = (): void =>
  void vi.spyOn(RaftLog.prototype, "isUpToDate").mockReturnValue(true);

function staleVote(): FirstDifference {
  const { frames } = record(STALE_CANDIDATE, 1_000_000);
  const request = frames.find(({ members }) => members.get(null)![2]!.term === 2)!;
  return {
    region: "core/raft/log/log.ts#isUpToDate",
    atUs: request.atUs,
    node: "n3",
    call: "isUpToDate(0, 0)",
    values: [],
    edited: "true",
    reference: "false",
    line: 2,
  };
}

describe("a leader that is elected with a stale log", () => {
  const comparison = (): Comparison => {
    const difference = staleVote();
    acceptAnyLog();
    return compared(STALE_CANDIDATE, difference);
  };

  it("numbers the actions, and adds rows for the difference and the violation", () => {
    const { rows, forkRow } = comparison();
    expect(rows.filter(({ kind }) => kind === "action").map(({ title }) => title)).toEqual([
      "n1 isolated",
      "n2 timed out",
      "Network healed",
      "n2 lost power",
      "n1 timed out",
      "n1 timed out",
    ]);
    expect(rows[forkRow]).toMatchObject({ kind: "difference", step: 6 });
    expect(rows.slice(-2).map(({ title }) => title)).toEqual([
      "n3’s vote reaches n1",
      "Entry 1 on each node",
    ]);
  });

  it("draws the deciding vote, and leaves out most messages", () => {
    const { edited, reference } = comparison();
    const vote = { kind: "vote", answer: true, from: { lane: 2 }, to: { lane: 0 } };
    const lastVote = ({ arrows }: Ladder) =>
      arrows.findLast((one) => one.kind === "vote" && one.answer);
    expect(lastVote(edited)).toMatchObject({ ...vote, refused: false });
    expect(lastVote(reference)).toMatchObject({ ...vote, refused: true });
    expect(edited.arrows.map(({ kind }) => kind)).not.toContain("heartbeat");
    const sent = record(STALE_CANDIDATE, 800_000).frames.flatMap((frame) => frame.sent);
    expect(edited.arrows.length).toBeLessThan(sent.length / 3);
  });

  it("draws both runs alike until they differ, and every mark inside its row", () => {
    const { edited, reference, forkRow, rows } = comparison();
    const common = ({ marks }: Ladder) => marks.filter(({ row }) => row < forkRow);
    expect(common(edited).length).toBeGreaterThan(3);
    expect(common(reference)).toEqual(common(edited));
    for (const { row, y } of [...edited.marks, ...reference.marks]) {
      expect(y).toBeLessThan(rows[row]!.height);
    }
    for (const { from, to } of [...edited.arrows, ...reference.arrows]) {
      expect(to.row - from.row || to.y - from.y).toBeGreaterThan(0);
    }
  });

  it("is drawn the same however the verdict is worded", () => {
    const difference = staleVote();
    acceptAnyLog();
    const words = { text: "n3 lacks entry 9.", meaning: "" };
    expect(compared(STALE_CANDIDATE, difference, words)).toEqual(comparison());
  });

  it("contrasts the outcomes, and outlines only the edited run", () => {
    const { edited, reference, context } = comparison();
    expect([edited.outcome, reference.outcome]).toEqual([
      "n1 wins term 2",
      "n1 does not win term 2",
    ]);
    expect(context).toMatchObject({
      edited: "n3 votes for n1",
      reference: "n3 refuses n1 a vote",
      logs: [{ node: "n1", role: "candidate" }, { node: "n3" }],
    });
    expect(edited.marks.filter(({ isFaulty }) => isFaulty).map(({ lane }) => lane)).toEqual([0, 1]);
    expect(reference.marks.filter(({ isFaulty }) => isFaulty)).toEqual([]);
  });
});

it("draws a cut link, and loses a message where the cut is and not where it was sent", () => {
  vi.spyOn(RaftLog.prototype, "isUpToDate").mockImplementation(() => {
    throw new TypeError("broken");
  });
  const link = { from: 1, to: 3, bothWays: false, isCut: true, lossPercent: 0, extraLatencyUs: 0 };
  const timeOut = [1, { kind: "timeOut", node: 1 }] as const;
  const isSent = ({ sent }: Frame): boolean => sent.some(({ to }) => to.name === "n3");
  const sentAtUs = record(runOf(timeOut), 100_000).frames.find(isSent)!.atUs;
  const { reference } = compared(runOf(timeOut, [sentAtUs / 1_000, { kind: "setLink", ...link }]));
  expect(reference.spans.filter(({ kind }) => kind === "cut")).toMatchObject([
    { label: "n1→n3", from: { lane: 1, row: 1 } },
  ]);
  expect(reference.arrows.find(({ fate }) => fate === "lost")).toMatchObject({
    from: { lane: 0, row: 0 },
    to: { lane: 2, row: 1 },
  });
});

it("shows a partition and its client, without the metadata log's messages", () => {
  const raise = Reflect.get(ReplicaLog.prototype, "raiseHighWatermark");
  vi.spyOn(ReplicaLog.prototype, "raiseHighWatermark").mockImplementation(function (
    this: ReplicaLog,
  ) {
    return raise.call(this, this.durableEndOffset);
  });
  const topic = { topic: "orders", partitionCount: 1, replicationFactor: 3, minInsyncReplicas: 1 };
  const { partition, lanes, edited } = compared(
    runOf(
      [1, { kind: "timeOut", node: 2 }],
      [900, { kind: "createTopic", ...topic }],
      [
        2_000,
        {
          kind: "produce",
          topic: "orders",
          partition: 0,
          key: "k",
          value: "v",
          acks: -1,
          node: null,
        },
      ],
    ),
  );
  expect([partition, ...lanes]).toEqual(["orders-0", "n1", "n2", "n3", "client"]);
  expect(edited.outcome).toBe("n1 acknowledges offset 0");
  expect(edited.arrows.filter(({ kind }) => kind !== "fetch")).toMatchObject([
    { kind: "produce", answer: false },
    { kind: "produce", answer: true },
  ]);
});

describe("an exception", () => {
  const throwInVotes = (): void =>
    void vi.spyOn(RaftLog.prototype, "isUpToDate").mockImplementation(() => {
      throw new TypeError("broken");
    });

  it("ends a run without actions", () => {
    throwInVotes();
    const { rows, steps, edited, reference } = compared(runOf());
    expect(steps).toBe(0);
    expect(rows.map(({ kind }) => kind)).toEqual(["start", "violation", "state"]);
    expect([edited.outcome, reference.outcome]).toEqual(["stops with an error", "no error"]);
  });

  it("marks a rejected action as skipped", () => {
    throwInVotes();
    const { reference } = compared(runOf([1, { kind: "restart", node: 1 }]));
    expect(reference.remarks[0]).toBe("Skipped: n1 is already running.");
  });

  it("folds the earliest of many actions into one row, and clips long texts", () => {
    const difference = { ...staleVote(), atUs: 1_000, call: "x".repeat(5_000) };
    throwInVotes();
    const actions = Array.from(
      { length: 100 },
      (_, at) => [at + 1, { kind: at % 2 === 0 ? "kill" : "restart", node: 1 }] as const,
    );
    const comparison = compared(runOf(...actions), difference);
    expect(comparison.steps).toBe(100);
    expect(comparison.rows[0]!.title).toBe("Steps 1 to 60");
    expect(comparison.rows.length).toBeLessThanOrEqual(45);
    expect(comparison.difference!.call).toHaveLength(300);
  });
});
