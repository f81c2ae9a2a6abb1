import { formatCount } from "../../../base/format.ts";
import { nodeId } from "../../../base/ids.ts";
import type { Discovered } from "../brokerOptions.ts";
import type { ClusterDescription } from "../net/handshake.ts";
import { hostAndPort } from "../net/address.ts";
import type { HostValues } from "../settings/hostSettings.ts";
import { forClients } from "../settings/listeners.ts";
import type { Probe } from "./probe.ts";
import { normalized } from "./srvRecords.ts";

/** The settings of a broker whose --cluster is an SRV name. */
export type Seeker = HostValues & { readonly id: number; readonly cluster: string };

/** Returns the brokers to start with, given the sorted records, or why this broker has to wait. */
export function placeBroker(seeker: Seeker, records: readonly Probe[]): Discovered | string {
  const { id, cluster: name, clusterId: wanted } = seeker;
  const running = records
    .flatMap(({ cluster }) => cluster ?? [])
    .filter(({ clusterId, voters }) => clusterId !== "" && voters.length > 0);
  const [cluster] = running;
  if (running.some(({ clusterId }) => clusterId !== cluster?.clusterId)) {
    return `${listing(name, records)}, which belong to different clusters. Remove the wrong records.`;
  }
  if (cluster !== undefined && wanted !== undefined && wanted !== cluster.name) {
    return `${name} leads to the cluster "${cluster.name}", not "${wanted}". Check --cluster and --cluster-id.`;
  }
  const placed = cluster === undefined ? found(seeker, records) : join(seeker, records, cluster);
  if (typeof placed === "string") return placed;
  const address = placed.addresses[id - 1] ?? "";
  const own = records.find((record) => record.address === address);
  if (own === undefined) {
    return `${listing(name, records)}, but the cluster knows broker ${id} as ${address}. Check --id and the records.`;
  }
  if (!isOwn(seeker, own)) {
    return `${listing(name, records)}. Broker ${id} is ${address}, which is not on this machine. Check --id and the records, or pass that address as --advertised-addr.`;
  }
  if (own.cluster !== undefined)
    return `Broker ${id} is already running at ${address}. Check --id.`;
  return placed;
}

/**
 * The voters are always the ids from 1 to the size, and no response changes a broker's id. Brokers with different
 * responses reject each other, and at most one of those groups can be a majority.
 */
function found(seeker: Seeker, records: readonly Probe[]): Discovered | string {
  const { id, cluster: name, clusterSize } = seeker;
  const none = `${listing(name, records)}, and no running cluster was found there.`;
  if (clusterSize === undefined) return `${none} To start a new cluster, pass --cluster-size.`;
  if (records.length !== clusterSize) {
    return `${none} A new cluster needs exactly ${formatCount(clusterSize, "record")} (--cluster-size).`;
  }
  if (id > clusterSize) {
    return `${none} Broker ${id} can only join one, because --cluster-size is ${clusterSize}.`;
  }
  return {
    addresses: records.map(({ address }) => address),
    voters: clusterSize === 1 ? [] : records.map((_, at) => nodeId(at + 1)),
  };
}

/** The cluster's own list decides, because positions in the response shift as brokers come and go. */
function join(
  seeker: Seeker,
  records: readonly Probe[],
  { addresses: listed, voters }: ClusterDescription,
): Discovered | string {
  const { id, cluster: name } = seeker;
  const known = listed.map(normalized);
  if (known[id - 1]) return { addresses: known, voters };
  const free = records.filter(
    (one) => !known.includes(one.address) && one.cluster === undefined && isOwn(seeker, one),
  );
  const advertised = free.filter((one) => isAdvertised(seeker, one));
  const [own, another] = advertised.length > 0 ? advertised : free;
  if (own === undefined) {
    return `${listing(name, records)}, but no new one is on this machine. Add a record for broker ${id}, or check --id.`;
  }
  if (another !== undefined) {
    return `${listing(name, records)}, and several could be broker ${id}. Pass its HOST:PORT as --advertised-addr.`;
  }
  const length = Math.max(known.length, id);
  const addresses = Array.from({ length }, (_, at) => known[at] ?? "").with(id - 1, own.address);
  return { addresses, voters };
}

const isOwn = (seeker: Seeker, record: Probe): boolean =>
  record.isLocal || isAdvertised(seeker, record);

function isAdvertised(seeker: Seeker, { address }: Probe): boolean {
  const given = normalized(forClients(seeker.advertised ?? [], seeker)?.address ?? "");
  return given === address || given === `${hostAndPort(address).host}:`;
}

function listing(name: string, records: readonly Probe[]): string {
  const addresses = records.map(({ address }) => address).join(", ");
  return `${name} has ${formatCount(records.length, "record")}${addresses && ` (${addresses})`}`;
}
