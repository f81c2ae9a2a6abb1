import { afterEach, expect, test, vi } from "vitest";
import { AuditedWorld } from "../../verify/audits/auditedWorld.ts";
import { ReplicationRules } from "../invariants/replication/replicationRules.ts";
import { ProtocolRules } from "../invariants/protocol/protocolRules.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";
import { threeBrokers } from "../run/scenario.ts";
import { Observer } from "../scenario/observer.ts";
import { BaseWorld } from "./baseWorld.ts";
import { World } from "./world.ts";

const AUDITED = [{ checkProgress: true }, { checkSpecifications: true }];

afterEach(() => void vi.restoreAllMocks());

function runWith(options: Partial<RunOptions>) {
  const run = threeBrokers(1);
  return { ...run, options: { ...run.options, ...options } };
}

function checksOf(Kind: typeof World, options: Partial<RunOptions>) {
  const steps = vi.spyOn(ProtocolRules.prototype, "started");
  const audit = vi.spyOn(ReplicationRules.prototype, "stepped");
  const world = new Kind(runWith(options));
  return {
    steps: steps.mock.calls.length > 0,
    listed: world.rules.some(({ id }) => id === "persist-first"),
    contract: world.processes[0]!.broker!.config.contract,
    audit: audit.mock.calls.length > 0,
  };
}

const GUARANTEES = { steps: false, listed: false, contract: "off", audit: false };
const STEPS = { steps: true, listed: true, contract: "on", audit: false };

test("a World checks steps by default, without an audit", () => {
  expect(checksOf(World, {})).toEqual(STEPS);
  expect(new World(runWith({})).rules).toHaveLength(41);
});

test("a world without step checks does not list their invariants", () => {
  expect(checksOf(BaseWorld, {})).toEqual(GUARANTEES);
  expect(checksOf(World, { checkSteps: false })).toEqual(GUARANTEES);
  expect(checksOf(BaseWorld, { contractChecker: true })).toEqual({ ...GUARANTEES, contract: "on" });
});

test.each(AUDITED)("%j turns on the audit and the step checks", (options) => {
  expect(checksOf(World, { ...options, checkSteps: false })).toEqual({ ...STEPS, audit: true });
  expect(new Observer(runWith(options)).isHalted).toBe(false);
});

test.each([...AUDITED, { checkSteps: true }])("a BaseWorld does not ignore %j", (options) => {
  expect(() => new BaseWorld(runWith(options))).toThrow("this run needs a complete World");
});

test("the checks do not change the trace", () => {
  const worlds = [
    new BaseWorld(runWith({})),
    new AuditedWorld(runWith(Object.assign({}, ...AUDITED)), {}, 500),
  ];
  for (const world of worlds) world.runUntil(4_000_000);
  expect(worlds[0]!.traceHash()).toBe(worlds[1]!.traceHash());
});
