import { useIsLow } from "../shared/layout.ts";
import { useDetails } from "../shared/hooks/useDetails.ts";
import type { PageState } from "../page.ts";
import { useAct, useView } from "../pageContext.ts";
import type { PanelProps } from "../panels/panels.ts";
import { Matrix } from "./Matrix.tsx";
import { PartitionLine } from "./PartitionLine.tsx";
import { ProduceForm } from "./ProduceForm.tsx";
import { Replicas } from "./Replicas.tsx";
import { Requests } from "../panels/request/Requests.tsx";
import { selectPartition } from "../shared/selectPartition.ts";

const NO_PARTITIONS: readonly string[] = [];
/** With more nodes, or in a short window, rows are packed tighter to keep the requests visible. */
const ROOMY_NODES_MAX = 4;

/** All partitions' replicas, the selected partition's logs, and the client requests. */
export function PartitionsPanel({ head }: PanelProps) {
  const names = useView((state) => state.world?.partitionNames ?? NO_PARTITIONS);
  const hasSelected = useView((state) => selectPartition(state) !== null);
  const isLow = useIsLow();
  const nodeCount = useView((state) => state.world?.nodeNames.length ?? 0);
  const isClose = isLow || nodeCount > ROOMY_NODES_MAX;
  return (
    <section className={isClose ? "partitions close" : "partitions"} aria-label="Partitions">
      <div className="panel-head">
        {head}
        <Health />
      </div>
      {names.length === 0 ? <NoTopics /> : <Matrix names={names} isLow={isLow} />}
      <Selected row={isLow && nodeCount > ROOMY_NODES_MAX ? 14 : isClose ? 17 : 20} />
      <Requests />
      {hasSelected ? <ProduceForm names={names} /> : null}
    </section>
  );
}

const ORDERS = { topic: "orders", partitionCount: 3 } as const;

function NoTopics() {
  const act = useAct();
  const canCreate = useView(
    ({ world, realBrokers }) => world !== null && realBrokers !== "watched",
  );
  const voters = useView(
    ({ world }) =>
      Object.values(world?.nodes ?? {}).filter(({ membership }) => membership === "voter").length,
  );
  const replicationFactor = Math.max(1, Math.min(3, voters));
  const minInsyncReplicas = Math.max(1, replicationFactor - 1);
  return (
    <p className="no-topics quiet">
      No topics yet.
      {canCreate ? (
        <button
          type="button"
          className="button primary"
          onClick={() =>
            act({ kind: "createTopic", ...ORDERS, replicationFactor, minInsyncReplicas })
          }
        >
          Create the topic “orders”
        </button>
      ) : null}
    </p>
  );
}

/** A separate component because it re-renders on every record, unlike the matrix and the form. */
function Selected({ row }: { row: number }) {
  const partition = useView(selectPartition);
  useDetails("partition", partition?.name ?? null);
  if (partition === null) return null;
  return (
    <>
      <PartitionLine partition={partition} />
      <Replicas partition={partition} row={row} />
    </>
  );
}

/** Counts unhealthy partitions; empty when there are none. */
function Health() {
  const under = useView(({ world }) => healthCounts(world).under);
  const bad = useView(({ world }) => badText(world));
  return (
    <>
      <span className="small quiet end cut-short">
        {under === 0 ? "" : `${under} under-replicated`}
      </span>
      {bad === "" ? null : <span className="small tone-bad cut-short">{bad}</span>}
    </>
  );
}

interface HealthCounts {
  readonly offline: number;
  readonly leaderless: number;
  readonly below: number;
  readonly under: number;
}

function healthCounts(world: PageState["world"]): HealthCounts {
  const counts = { offline: 0, leaderless: 0, below: 0, under: 0 };
  for (const name of world?.partitionNames ?? NO_PARTITIONS) {
    const partition = world?.partitions[name];
    if (partition === undefined) continue;
    if (partition.offline) counts.offline++;
    else if (!partition.leaderAlive) counts.leaderless++;
    if (partition.belowMinIsr) counts.below++;
    if (partition.underReplicated) counts.under++;
  }
  return counts;
}

function badText(world: PageState["world"]): string {
  const { offline, leaderless, below } = healthCounts(world);
  const words = [
    offline > 0 ? `${offline} offline` : "",
    leaderless > 0 ? `${leaderless} partition ${leaderless === 1 ? "leader" : "leaders"} down` : "",
    below > 0 ? `${below} below min ISR` : "",
  ];
  return words.filter((text) => text !== "").join(", ");
}
