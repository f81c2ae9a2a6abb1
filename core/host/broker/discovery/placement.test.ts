import { describe, expect, test } from "vitest";
import { nodeId } from "../../../base/ids.ts";
import type { ClusterDescription } from "../net/handshake.ts";
import { placeBroker } from "./placement.ts";
import type { Seeker } from "./placement.ts";
import type { Probe } from "./probe.ts";
import { addressesOf } from "./srvRecords.ts";

const VOTERS = [1, 2, 3].map(nodeId);
const RUNNING: ClusterDescription = {
  name: "b:1,c:1,d:1",
  isNamed: false,
  clusterId: "first",
  voters: VOTERS,
  addresses: ["b:1", "c:1", "D.:1"],
};

const remote = (host: string): Probe => ({ address: `${host}:1`, isLocal: false });
const local = (host: string): Probe => ({ ...remote(host), isLocal: true });
const running = (host: string, changes: Partial<ClusterDescription> = {}): Probe => ({
  ...remote(host),
  cluster: { ...RUNNING, ...changes },
});
const advertising = (address: string): Partial<Seeker> => ({ advertised: [{ name: "", address }] });
const place = (id: number, records: readonly Probe[], settings: Partial<Seeker> = {}) =>
  placeBroker({ id, cluster: "_k._tcp.test", clusterSize: 3, ...settings }, records);

test("the addresses do not depend on the order, case, final dots or duplicates of the records", () => {
  const names = ["N10.test.", "n9.test", "n09.test", "n10.test", "", ".", "a,b"];
  const records = [
    ...names.map((name) => ({ name, port: 9_092 })),
    { name: "n9.test", port: 10_000 },
    { name: "n9.test", port: 0 },
  ];
  const expected = ["n09.test:9092", "n9.test:9092", "n9.test:10000", "n10.test:9092"];
  for (const at of records.keys()) {
    const rotated = [...records.slice(at), ...records.slice(0, at)];
    expect(addressesOf(rotated)).toEqual(expected);
    expect(addressesOf(rotated.toReversed())).toEqual(expected);
  }
});

describe("without a running cluster, a broker", () => {
  const records = [remote("a"), local("b"), remote("c")];

  test("starts one with the expected number of records", () => {
    expect(place(2, records)).toEqual({ addresses: ["a:1", "b:1", "c:1"], voters: VOTERS });
    expect(place(1, [local("a")], { clusterSize: 1 })).toEqual({ addresses: ["a:1"], voters: [] });
  });

  test.each(["A.:", "a:1"])("behind NAT recognizes its record by the address %s", (address) => {
    expect(place(1, records, advertising(address))).toMatchObject({ voters: VOTERS });
  });

  test.each([
    ["has 0 records, and", 2, []],
    ["needs exactly 3 records", 2, records.slice(0, 2)],
    ["needs exactly 3 records", 2, [...records, remote("d")]],
    ["Broker 4 can only join one", 4, records],
    ["Broker 1 is a:1, which is not on this machine", 1, records],
    [
      "already running at b:1",
      2,
      records.with(1, { ...running("b", { clusterId: "" }), isLocal: true }),
    ],
  ])("waits, and reports: %s", (reason, id, found) => {
    expect(place(id, found)).toContain(reason);
  });

  test("waits if it has no expected size", () => {
    expect(placeBroker({ id: 2, cluster: "_k._tcp.test" }, records)).toContain("--cluster-size");
  });
});

describe("with a running cluster, a broker", () => {
  test("takes the cluster's addresses and voters, whatever the number of records", () => {
    const joined = { addresses: ["b:1", "c:1", "d:1"], voters: VOTERS };
    expect(place(3, [running("b"), local("d")])).toEqual(joined);
    expect(place(3, [local("a"), running("b"), remote("c"), local("d")])).toEqual(joined);
  });

  test("that is new takes its own record, and does not count as a founder", () => {
    const records = [local("a"), running("b"), remote("c"), remote("d"), remote("e")];
    const joined = { addresses: ["b:1", "c:1", "d:1", "", "a:1"], voters: VOTERS };
    expect(place(5, records, { clusterSize: 5 })).toEqual(joined);
    expect(place(5, [...records, local("f")], advertising("a:1"))).toEqual(joined);
  });

  test.each([
    ["the cluster knows broker 3 as d:1", 3, [local("a"), running("b"), remote("c")]],
    ["Broker 3 is d:1, which is not on this machine", 3, [running("b"), remote("d")]],
    ["no new one is on this machine", 4, [running("b"), local("c"), remote("e")]],
    ["several could be broker 4", 4, [local("a"), running("b"), local("e")]],
    ["different clusters", 3, [running("b"), running("c", { clusterId: "other" }), local("d")]],
  ])("waits, and reports: %s", (reason, id, records) => {
    expect(place(id, records)).toContain(reason);
  });

  test("does not join a cluster of another name", () => {
    expect(place(3, [running("b"), local("d")], { clusterId: "east" })).toContain('not "east"');
  });
});
