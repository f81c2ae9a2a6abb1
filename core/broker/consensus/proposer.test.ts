import { expect, test } from "vitest";
import { nodeId } from "../../base/ids.ts";
import type { MetadataCommand } from "../../metadata/index.ts";
import { confStateOf } from "../../raft/index.ts";
import { Proposer } from "./proposer.ts";

function proposer() {
  const clock = { nowUs: 0 };
  const proposed: MetadataCommand[] = [];
  let accepts = true;
  const log = {
    leader: nodeId(1),
    isActiveLeader: true,
    isApplied: true,
    restoring: [],
    confState: confStateOf([]),
    propose: (command: MetadataCommand) => {
      if (accepts) proposed.push(command);
      return accepts;
    },
    run: () => {},
  };
  const command: MetadataCommand = { kind: "fenceBroker", node: nodeId(2), brokerEpoch: 1 };
  const subject = new Proposer(log, clock, 1_000);
  return {
    clock,
    proposed,
    refuse: (isRefused: boolean) => {
      accepts = !isRefused;
    },
    propose: (purpose: string, basis: object | null = null) =>
      subject.propose(purpose, command, basis),
    forgetAll: () => subject.forgetAll(),
  };
}

test("a proposal is not retried before its timeout", () => {
  const subject = proposer();
  expect(subject.propose("a")).toBe(true);
  subject.clock.nowUs = 999;
  expect([subject.propose("a"), subject.propose("b")]).toEqual([false, true]);
  subject.clock.nowUs = 1_000;
  expect([subject.propose("a"), subject.propose("b")]).toEqual([true, false]);
  expect(subject.proposed).toHaveLength(3);
});

test("a proposal is retried immediately if it was dropped or the state it was based on has changed", () => {
  const subject = proposer();
  const [before, after] = [{}, {}];
  expect([subject.propose("a", before), subject.propose("a", before)]).toEqual([true, false]);
  expect(subject.propose("a", after)).toBe(true);
  subject.refuse(true);
  expect(subject.propose("b")).toBe(false);
  subject.refuse(false);
  expect(subject.propose("b")).toBe(true);
  subject.forgetAll();
  expect(subject.propose("b")).toBe(true);
});

test("the timeout is measured from the last retry", () => {
  const subject = proposer();
  const [before, after] = [{}, {}];
  subject.propose("a", before);
  subject.clock.nowUs = 900;
  subject.propose("a", after);
  subject.clock.nowUs = 1_500;
  subject.propose("b");
  expect(subject.propose("a", after)).toBe(false);
});
