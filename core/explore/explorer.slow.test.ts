import { afterEach, describe, expect, test, vi } from "vitest";
import { findProfile } from "../../verify/explore/profiles/profiles.ts";
import { IS_FULL_SCALE } from "../base/testScale.contract.ts";
import { RaftLog } from "../raft/log/log.ts";
import { splitChance } from "../base/chance.ts";
import type { SimWorld } from "./faults/simWorld.ts";
import { DEFAULT_RUN_OPTIONS } from "../machines/options/runOptions.ts";
import { changedOptions } from "../run/runText.ts";
import { Director } from "./director.ts";
import type { Profile } from "./director.ts";
import { Explorer, judge, shrink } from "./index.ts";
import type { Failure, Finding, ProfileName, Search } from "./index.ts";
import { play } from "./player.ts";
import { profileOf } from "./profiles/profiles.ts";
import { retry } from "./strategies.ts";

afterEach(() => void vi.restoreAllMocks());

function find(search: Search, runs: number): Finding | null {
  const explorer = new Explorer(search);
  while (explorer.runs < runs) {
    const finding = explorer.next();
    if (finding !== null) return finding;
  }
  return null;
}

const shortest = (finding: Finding): Failure => [...shrink(finding)].at(-1) ?? finding;

function voteByLogLength(): void {
  vi.spyOn(RaftLog.prototype, "isUpToDate").mockImplementation(function (this: RaftLog, lastIndex) {
    return lastIndex >= this.lastIndex();
  });
}

describe("on the shipped code", () => {
  test("a run that loses messages by type loses each type once, and repeats from its steps", () => {
    const profile = profileOf("raft");
    const start = { seed: 1, options: { ...DEFAULT_RUN_OPTIONS, checkProgress: true } };
    const { run, steps, verdict } = play(start, profile, (player) => {
      const director = new Director(player, splitChance(1, "explore", 0, 0), profile);
      director.loseFirstMessages();
      profile.setup(director);
      retry(director);
    });
    const lost = steps.flatMap(({ action }) =>
      action?.kind === "dropMessage" && "message" in action ? action.message.type : [],
    );
    expect(verdict).toBeNull();
    expect(lost.length).toBeGreaterThan(1);
    expect(lost).toEqual([...new Set(lost)]);
    expect(play(start, profile, (player) => player.repeat(steps)).run).toEqual(run);
  });

  test("repeats no choice of an option before every other one has had a run", () => {
    const counts = [1, 2, 3, 4, 5];
    const drawn: number[] = [];
    const profile: Profile<SimWorld> = {
      ...findProfile("library"),
      options: [counts.map((nodeCount) => ({ nodeCount }))],
      setup: ({ world }) => void drawn.push(world.options.nodeCount),
    };
    const explorer = new Explorer({ profile, seed: 1 });
    while (drawn.length < 2 * counts.length) explorer.next();
    expect(new Set(drawn.slice(0, counts.length))).toEqual(new Set(counts));
    expect(new Set(drawn.slice(counts.length))).toEqual(new Set(counts));
  });

  test("rejects an unknown profile", () => {
    expect(() => new Explorer({ profile: "paxos" as ProfileName, seed: 1 })).toThrow(
      /Unknown profile "paxos". Use one of raft, /,
    );
  });
});

describe("on faulty code", () => {
  test.runIf(IS_FULL_SCALE)(
    "finds and shrinks a vote by log length, in a run that the shipped code passes",
    () => {
      voteByLogLength();
      const finding = find({ profile: "raft", seed: 1 }, 1_000)!;
      const repeated = play(finding.run, profileOf("raft"), (player) =>
        player.repeat(finding.steps),
      );
      expect(repeated.run).toEqual(finding.run);
      expect(repeated.verdict).toEqual(finding.verdict);

      const { run, verdict } = shortest(finding);
      expect(verdict.rule).toBe(finding.verdict.rule);
      expect(run.actions.length).toBeLessThan(Math.min(13, finding.run.actions.length));
      expect(judge(run, verdict.atUs).verdict).toEqual(verdict);
      vi.restoreAllMocks();
      expect(judge(run, verdict.atUs).verdict).toBeNull();
    },
  );

  test("repeats a search exactly", () => {
    vi.spyOn(RaftLog.prototype, "isUpToDate").mockReturnValue(true);
    const search = { profile: "raft", seed: 2 } as const;
    const finding = find(search, 500);
    expect(finding?.verdict.kind).toBe("safety");
    expect(find(search, 500)).toEqual(finding);
  });

  test("reports a lack of progress in the first run, and keeps the search's options", () => {
    vi.spyOn(RaftLog.prototype, "isUpToDate").mockReturnValue(false);
    const options = { preVote: false, skippedInvariants: ["raft-on-time"] };
    const { run, verdict } = shortest(find({ profile: "raft", seed: 1, options }, 1)!);
    expect(verdict).toMatchObject({ kind: "liveness", rule: "A leader is elected" });
    expect(run.actions).toEqual([]);
    expect(changedOptions(run.options)).toEqual({ checkProgress: true, ...options });
  });

  test("turns an exception into a verdict that replays", () => {
    vi.spyOn(RaftLog.prototype, "isUpToDate").mockImplementation(() => {
      throw new TypeError("x is not a function");
    });
    const { run, verdict } = shortest(find({ profile: "raft", seed: 1 }, 1)!);
    expect(verdict).toMatchObject({
      kind: "exception",
      rule: "TypeError",
      text: "x is not a function",
    });
    expect(judge(run, verdict.atUs).verdict).toEqual(verdict);
  });
});
