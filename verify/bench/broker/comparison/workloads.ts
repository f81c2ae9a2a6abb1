import type { Work } from "./loadProgram.ts";

export const SYSTEMS = ["Chronik", "Kafka", "Kafka syncing"] as const;
export type System = (typeof SYSTEMS)[number];

export interface Workload {
  readonly name: string;
  readonly what: string;
  readonly partitions: number;
  /** The work of one run, with its records and seconds multiplied by `size`. */
  readonly work: (size: number) => Work;
  /** Chronik's rate should be at least `ratio` times that of this system. */
  readonly aim: { readonly system: Exclude<System, "Chronik">; readonly ratio: number };
}

export const FEW_PARTITIONS = 6;
const RECORDS = 1_000_000;
const AWAITED_SECONDS = 3;

function bulk(kind: "produce" | "consume", seconds: number): Workload["work"] {
  return (size) => ({ kind, records: Math.round(RECORDS * size), seconds: seconds * size });
}

function awaited(connections: number): Workload["work"] {
  return (size) => ({ kind: "await", connections, seconds: AWAITED_SECONDS * size });
}

export const PRODUCE: Workload = {
  name: "produce",
  what: "produce a million records",
  partitions: FEW_PARTITIONS,
  work: bulk("produce", 600),
  aim: { system: "Kafka", ratio: 1 },
};

export const CONSUME: Workload = {
  name: "consume",
  what: "consume those records",
  partitions: FEW_PARTITIONS,
  work: bulk("consume", 600),
  aim: { system: "Kafka", ratio: 0.9 },
};

const RECORD_WORKLOADS: readonly Workload[] = [
  PRODUCE,
  CONSUME,
  {
    name: "awaited1",
    what: "one record at a time, on one connection",
    partitions: FEW_PARTITIONS,
    work: awaited(1),
    aim: { system: "Kafka syncing", ratio: 2 },
  },
  {
    name: "awaited32",
    what: "one record at a time, on each of 32 connections",
    partitions: FEW_PARTITIONS,
    work: awaited(32),
    aim: { system: "Kafka", ratio: 1.25 },
  },
  {
    name: "wide",
    what: "produce a million records to 1,000 partitions, for at most 15 s",
    partitions: 1_000,
    work: bulk("produce", 15),
    aim: { system: "Kafka", ratio: 1.5 },
  },
];

export const TRANSACTIONS: Workload = {
  name: "transactions",
  what: "commit ten records to two partitions, in each of eight producers",
  partitions: 2,
  work: (size) => ({
    kind: "transact",
    connections: 8,
    records: 10,
    seconds: AWAITED_SECONDS * size,
  }),
  aim: { system: "Kafka syncing", ratio: 1.5 },
};

/** Workloads that share a warm-up and a table. */
export interface Stage {
  readonly unit: "Records" | "Transactions";
  readonly workloads: readonly Workload[];
}

/** Transactions come last, because the 50 partitions of Kafka's state topic could slow its other workloads. */
export const STAGES: readonly Stage[] = [
  { unit: "Records", workloads: RECORD_WORKLOADS },
  { unit: "Transactions", workloads: [TRANSACTIONS] },
];

export const WORKLOADS: readonly Workload[] = STAGES.flatMap(({ workloads }) => workloads);
