/** `npm run bench -- scale`: checks that the cost of a broker's work does not grow with its size. */
import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { existingFolder, outputFolder } from "../../../../scripts/callerFolder.ts";
import { readOptions, refuse } from "../../../../scripts/options.mjs";
import { parsePort } from "../../../options.ts";
import { BrokerCluster } from "../../../processes/brokerCluster.ts";
import { compile } from "../../../processes/compile.ts";
import { machine } from "../../../processes/machine.ts";
import { showProgress } from "../../../showProgress.ts";
import { recordBatch } from "../../produceFrame.ts";
import { DIMENSIONS } from "./dimensions.ts";
import type { Dimension } from "./dimensions.ts";
import { check, produceOf, Session, STEP_MS_MAX } from "./session.ts";
import type { Cost } from "./session.ts";
import { stallConsumers } from "./stalledConsumers.ts";

const FACTOR = 10;
const WRITES = 400;
const IDLE_MS = 2_000;
const WRITTEN_TOPIC = "written";
/** The highest ratio that each step aims for. Idling has none. */
const AIMS = { creation: 12, write: 1.5, idling: null, failover: 12, restart: 12 } as const;

/** Runs `work` on a new cluster. Resolves to null, after printing why, if it does not finish. */
type OnCluster = <Result>(
  name: string,
  work: (session: Session) => Promise<Result>,
) => Promise<Result | null>;

interface Case {
  readonly what: string;
  run(onCluster: OnCluster): Promise<unknown>;
}

const CASES: Readonly<Record<string, Case>> = {
  ...Object.fromEntries(
    Object.entries(DIMENSIONS).map(([name, dimension]) => [name, comparison(name, dimension)]),
  ),
  large: largeCase("large", DIMENSIONS.partitions, 20_000),
  largeRaft: largeCase("largeRaft", DIMENSIONS.raft, 5_000),
  idle: idleCase("idle", DIMENSIONS.partitions, 5_000),
  idleRaft: idleCase("idleRaft", DIMENSIONS.raft, 1_000),
  stalled: {
    what: "1,000 consumers that read no response, beside one that does",
    run: (onCluster) => onCluster("stalled", readBesideStalled),
  },
};

const USAGE = `Usage: npm run bench -- scale [CASE...] [OPTIONS]
Measures the CPU time of three broker processes together, on Linux, at a usual size and at ${FACTOR} times that size.
Exits with 1 if a case misses an aim, or one of its steps does not finish within ${STEP_MS_MAX / 1_000} s. The cases (default: all) are:

${Object.entries(CASES)
  .map(([name, { what }]) => `  ${name.padEnd(14)} ${what}`)
  .join("\n")}

  --port N       the first of three ports (default 28230)
  --disk DIR     where to create the data directories (default: the system's temporary directory)
  --profile DIR  write the brokers' CPU profiles to DIR/CASE-SIZE; a broker that is killed writes none`;

export async function measureScale(args: readonly string[]): Promise<void> {
  const { values, positionals } = readOptions(USAGE, {
    args: [...args],
    allowPositionals: true,
    options: {
      port: { type: "string", default: "28230" },
      disk: { type: "string", default: tmpdir() },
      profile: { type: "string" },
    },
  });
  const all = Object.keys(CASES);
  const unknown = positionals.find((name) => !all.includes(name));
  if (unknown !== undefined) refuse(`Unknown case "${unknown}".`, USAGE);
  const port = parsePort(values.port, USAGE);
  const disk = existingFolder("bench", values.disk);
  const profiles = values.profile === undefined ? null : outputFolder("bench", values.profile);
  const program = await compile(new URL("../../../processes/brokerProcess.ts", import.meta.url));
  process.on("exit", () => program.remove());
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(130));
  const onCluster: OnCluster = (name, work) => {
    const flags = profiles === null ? [] : ["--cpu-prof", `--cpu-prof-dir=${profiles}/${name}`];
    const properties = { "group.initial.rebalance.delay.ms": "0" };
    const settings = { properties, stderr: "ignore" } as const;
    return runCase(name, new BrokerCluster(program.path, disk, port, flags, settings), work);
  };
  for (const name of positionals.length > 0 ? positionals : all) {
    console.log(`${name}: ${CASES[name]!.what}`);
    await CASES[name]!.run(onCluster);
    console.log();
  }
  console.log(machine());
}

async function runCase<Result>(
  name: string,
  brokers: BrokerCluster,
  work: (session: Session) => Promise<Result>,
): Promise<Result | null> {
  const kill = (): void => brokers.kill();
  process.on("exit", kill);
  const session = new Session(brokers);
  try {
    return await Promise.race([brokers.start().then(() => work(session)), session.timeUp]);
  } catch (error) {
    console.log(`  ${name} DID NOT FINISH (${session.progress}): ${(error as Error).message}`);
    process.exitCode = 1;
    return null;
  } finally {
    session.close();
    showProgress("");
    // A broker writes its profile when it stops, but a stuck one must not block the next case.
    await Promise.race([brokers.stop(), sleep(10_000)]);
    kill();
    process.off("exit", kill);
  }
}

function comparison(name: string, dimension: Dimension): Case {
  const sizes = [dimension.usualSize, FACTOR * dimension.usualSize];
  const run = async (onCluster: OnCluster): Promise<void> => {
    const costs = [];
    for (const size of sizes)
      costs.push(
        await onCluster(`${name}-${size}`, (session) => stepsAt(session, dimension, size)),
      );
    const [usual, large] = costs;
    printRow("CPU time", [...sizes.map(count), "ratio", "aim"]);
    for (const [step, aim] of Object.entries(AIMS) as [keyof typeof AIMS, number | null][]) {
      const unit = step === "idling" ? "ms/s" : "ms";
      const times = costs.map((cost) => (cost === null ? "–" : `${count(cost[step])} ${unit}`));
      if (!usual || !large) {
        printRow(step, times);
        continue;
      }
      const ratio = large[step] / usual[step];
      const verdict = verdictOf(aim === null || ratio <= aim);
      printRow(step, [...times, ratio.toFixed(2), `${aim ?? "–"}`], verdict);
    }
  };
  return { what: `${sizes.map(count).join(" and ")} ${dimension.what}`, run };
}

/** The CPU time of each step in milliseconds: for `write` of one record, and for `idling` of one second. */
async function stepsAt(
  session: Session,
  dimension: Dimension,
  size: number,
): Promise<Record<keyof typeof AIMS, number>> {
  await session.createTopics([WRITTEN_TOPIC], 1);
  await dimension.prepare?.(session);
  session.startStep("warming up the JIT compiler");
  await write(session, 2 * WRITES);
  const resume = async (): Promise<unknown> => await dimension.resume?.(session, size);
  const creation = await session.measure("creation", () => dimension.create(session, size));
  await write(session, WRITES / 4);
  const writes = await session.measure("write", () => write(session, WRITES));
  const idling = await session.measure("idling", () => sleep(IDLE_MS));
  const failover = await failOver(session, resume);
  const restart = await restartDown(session, resume);
  return {
    creation: creation.cpuMs,
    write: writes.cpuMs / WRITES,
    idling: (1_000 * idling.cpuMs) / idling.wallMs,
    failover: failover.cpuMs,
    restart: restart.cpuMs,
  };
}

/** Writes one record at a time with acks=all. */
async function write(session: Session, times: number): Promise<void> {
  const request = produceOf(WRITTEN_TOPIC, 0, recordBatch(1, Date.now()));
  let left = times;
  await session.retry(async () => {
    const [leader] = await session.leadersOf(WRITTEN_TOPIC);
    for (; left > 0; left--)
      (await session.client.send(leader!, request)).partitions.forEach(check);
  });
}

/** Kills the controller, which also leads a third of the partitions. */
async function failOver(session: Session, resume?: () => Promise<unknown>): Promise<Cost> {
  session.down = await session.controller();
  await session.brokers.stopBroker(session.down, "SIGKILL");
  return await session.measure("failover", async () => {
    await session.untilReplicated();
    await resume?.();
  });
}

function restartDown(session: Session, resume?: () => Promise<unknown>): Promise<Cost> {
  return session.measure("restart", async () => {
    await session.brokers.startBroker(session.down!);
    session.down = null;
    await session.untilReplicated();
    await resume?.();
  });
}

function restartAll(session: Session): Promise<Cost> {
  return session.measure("restart of all", async () => {
    await Promise.all(session.running.map((id) => session.brokers.stopBroker(id, "SIGKILL")));
    await session.brokers.start();
    await session.untilReplicated();
  });
}

function largeCase(name: string, dimension: Dimension, size: number): Case {
  return {
    what: `${count(size)} ${dimension.what}, created, failed over and restarted with the default timeouts`,
    run: (onCluster) => onCluster(name, (session) => createAndFailOver(session, dimension, size)),
  };
}

async function createAndFailOver(
  session: Session,
  dimension: Dimension,
  size: number,
): Promise<void> {
  const print = (step: string, { cpuMs, wallMs }: Cost): void =>
    console.log(
      `  ${step}: ${count(wallMs / 1_000)} s, with ${count(cpuMs / 1_000)} s of CPU time`,
    );
  const create = (): Promise<unknown> => dimension.create(session, size);
  print("creation", await session.measure("creation", create));
  print("failover", await failOver(session));
  print("restart", await restartDown(session));
  print("restart of all", await restartAll(session));
}

function idleCase(name: string, dimension: Dimension, size: number): Case {
  return {
    what: `an idle broker with ${count(size)} ${dimension.what}`,
    run: (onCluster) => onCluster(name, (session) => idleWith(session, dimension, size)),
  };
}

async function idleWith(session: Session, dimension: Dimension, size: number): Promise<void> {
  await session.measure("creation", () => dimension.create(session, size));
  await sleep(IDLE_MS);
  const { cpuMs, wallMs } = await session.measure("idling", () => sleep(4 * IDLE_MS));
  const percent = (100 * cpuMs) / wallMs / session.running.length;
  console.log(
    `  ${count(percent)}% of a core per broker; aim: under 10%${verdictOf(percent < 10)}`,
  );
}

async function readBesideStalled(session: Session): Promise<void> {
  const { alone, crowded, peakBytes } = await stallConsumers(session, 1_000);
  const memory = `${count(peakBytes / 1e6)} MB`;
  console.log(`  peak memory: ${memory}; aim: under 500 MB${verdictOf(peakBytes < 500e6)}`);
  const rates = `${count(crowded / 1e6)} MB/s, against ${count(alone / 1e6)} MB/s alone`;
  console.log(`  reading: ${rates}; aim: at least half${verdictOf(crowded >= alone / 2)}`);
}

function verdictOf(isMet: boolean): string {
  if (!isMet) process.exitCode = 1;
  return isMet ? "" : "  MISSED";
}

function printRow(name: string, cells: readonly string[], note = ""): void {
  console.log(`  ${name.padEnd(10)}${cells.map((cell) => cell.padStart(12)).join("")}${note}`);
}

function count(value: number): string {
  return value.toLocaleString("en-US", { maximumSignificantDigits: 3 });
}
