/** Claims about lost and duplicated records, blocked consumers, and replicas that may not lead or rejoin. */
import { groupBy } from "../../../core/base/maps.ts";
import { valueName } from "../../../core/clients/records.ts";
import { decodeRecordBatch } from "../../../core/wire/index.ts";
import { electableOf } from "../../../core/metadata/eligible.ts";
import { ANY_NODE, areSame, has, nameOf } from "../ground.ts";
import type { Ground } from "../ground.ts";
import { record, state } from "./claim.ts";
import type { Claim, Verdict } from "./claim.ts";

type Stored = Readonly<Record<"key" | "value", string>>;

function recordsIn(bytes: Uint8Array): Stored[] {
  const decoded = decodeRecordBatch(bytes);
  const text = (field: Uint8Array | null): string => Buffer.from(field ?? []).toString();
  const records = decoded.ok ? decoded.batch.records : [];
  return records.map(({ key, value }) => ({ key: text(key), value: text(value) }));
}

/** Judges by the records of a partition's leader, unless it is down or has some only on disk. */
function inLog(g: Ground, name: string, holds: (all: readonly Stored[]) => boolean): Verdict {
  const leader = g.metadata?.partitions.get(name)?.leader ?? 0;
  const log = g.process(leader)?.broker?.replicas.get(name);
  if (!log || !g.isActive(leader) || log.batches.some(({ bytes }) => bytes === null)) return null;
  return holds(log.batches.flatMap(({ bytes }) => recordsIn(bytes!)));
}

/** Judges by the number of copies of the user's record with this key. */
function byCopies(g: Ground, key: string, holds: (count: number) => boolean): Verdict {
  const sent = g.world.history.operations.flatMap(
    (one) => (one.record?.key === key && one.record) || [],
  );
  if (sent.length !== 1) return sent.length === 0 ? false : null;
  const isCopy = (one: Stored): boolean => one.key === key && one.value === sent[0]!.value;
  return inLog(g, nameOf(sent[0]!), (all) => holds(all.filter(isCopy).length));
}

export const RECORD_CLAIMS: readonly Claim[] = [
  state("^Record <W> is lost", (g, key) => byCopies(g, key, (count) => count === 0)),
  state("^Record <W> is stored twice", (g, key) => byCopies(g, key, (count) => count === 2)),
  state("^<C> records of <W> are lost, though", (g, count, name) =>
    inLog(g, name, (all) => {
      const kept = new Set(all.map(({ value }) => valueName(value)));
      const own = g.world.history.acknowledged.filter((one) => nameOf(one) === name);
      return own.filter(({ value }) => !kept.has(value)).length >= count;
    }),
  ),
  state("^<C> records of <W> are stored twice", (g, count, name) =>
    inLog(g, name, (all) => {
      const copies = [...groupBy(all, ({ value }) => value).values()];
      return copies.filter(({ length }) => length === 2).length >= count;
    }),
  ),
  state("^The open transaction <W> blocks <W> on <W>", (g, id, client, name) => {
    const last = g.find(ANY_NODE, "transactionChanged", { transactionalId: id }).at(-1)?.event;
    const log = g
      .process(g.metadata?.partitions.get(name)?.leader ?? 0)
      ?.broker?.replicas.get(name);
    const consumer = g.world.clients.find((one) => `c${one.client}` === client);
    return (
      last?.state === "Ongoing" &&
      last.partitions.some((one) => nameOf(one) === name) &&
      consumer?.kind === "consumer" &&
      consumer.isolationLevel === "read_committed" &&
      (log === undefined || log.lastStableOffset < log.highWatermark)
    );
  }),
  state("Why is <W> offline\\? Only <L> may lead it", (g, name, nodes) =>
    g.inPartition(name, (one) => areSame(electableOf(one), nodes)),
  ),
  state(
    "Why is <W> offline\\?.* <L> (?:is|are) (?:back|running), but may not lead",
    (g, name, nodes) =>
      g.inPartition(name, (one) =>
        nodes.every((n) => g.isUp(n) && has(one.replicas, n) && !has(electableOf(one), n)),
      ),
  ),
  state("Why is <W> [^?]*\\? <L> cannot rejoin the ISR", (g, name, nodes) =>
    g.inPartition(name, ({ isr, leader }) =>
      nodes.every(
        (n) =>
          !has(isr, n) &&
          (!g.isActive(n) ||
            g.world.disk(n as never).faults.full ||
            [leader, g.leader].some((peer) => !g.passes(n, peer) || !g.passes(peer, n))),
      ),
    ),
  ),
  record("<N> took over without it", (g, n) => g.had(n, "partitionLeaderChanged", { to: n })),
];
