import { createInterface } from "node:readline";
import { setFlagsFromString } from "node:v8";
import { formatSeconds } from "../../../base/format.ts";
import { DirectiveError } from "../../../datadriven/arguments.ts";
import { parseCommandLine } from "../../../datadriven/dataFile.ts";
import type { ActionBody } from "../../../sim/index.ts";
import { actionOf } from "../../../sim/story/storyAction.ts";
import { CommandError } from "../../terminal/commandError.ts";
import { readPort } from "../command.ts";
import type { Command } from "../command.ts";
import type { TopicOptions } from "../../cluster/records/topicOptions.ts";
import { isNewNode } from "../isNewNode.ts";
import type { LogLine } from "../../cluster/log.ts";
import { startCluster } from "../../cluster/testCluster.ts";
import type { Cluster } from "../../cluster/testCluster.ts";

const PORT_DEFAULT = "9092";
const BROKERS_DEFAULT = "3";
/** A fixed port keeps the browser's cache valid. If it is in use, any free port is used. */
const PAGE_PORT = 4174;

/**
 * Brokers allocate a lot and retain little, so by default garbage would outgrow the live heap. These flags
 * keep V8's young generation at its current size and limit the old generation to 2.5 times its live size.
 */
const SMALL_HEAP = [
  "--semi-space-growth-factor=1",
  "--heap-growing-percent=150",
  ...(isNewNode ? ["--memory-saver-mode"] : []),
];

/** A test cluster for clients in any language. Reads actions from stdin: "kill n2", "cut n1", "heal". */
export const dev: Command = {
  summary: "Start a test cluster, and inject faults from stdin: kill n2, restart n2, cut n1, heal",
  options: {
    brokers: { value: "N", summary: `number of brokers, 1 to 9 (default ${BROKERS_DEFAULT})` },
    port: {
      value: "N",
      summary: `n1's port; the other brokers use the following ports (default ${PORT_DEFAULT})`,
    },
    topics: {
      value: "NAME:N,...",
      summary: "topics to create, with partition counts: orders:6,payments",
    },
    seed: { value: "N", summary: "random seed (default 1)" },
    "like-production": { summary: "use the same realistic latencies and timeouts as the page" },
    save: { value: "FILE", summary: "on exit, save the run to a file that the page can open" },
  },
  async run(values) {
    const { brokers = BROKERS_DEFAULT, port = PORT_DEFAULT, topics = "", seed = "1" } = values;
    const { save } = values;
    for (const flag of SMALL_HEAP) setFlagsFromString(flag);
    const firstPort = readPort(String(port));
    const cluster = await start({
      brokers: Number(brokers),
      seed: Number(seed),
      firstPort,
      topics: readTopics(String(topics)),
      likeProduction: values["like-production"] === true,
      onLog: printLine,
    });
    console.log(`Kafka runs at ${cluster.brokers.join(",")}`);
    console.log(await watchMessage(cluster));
    console.log("Press Ctrl+C to stop.");
    const lines = createInterface({ input: process.stdin });
    lines.on("line", (line) => void runAction(cluster, line));
    await new Promise<void>((resolve) => {
      for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => resolve());
    });
    lines.close();
    // Save and stop in the same turn, so that nothing happens after the saved state.
    const saved = typeof save === "string" ? cluster.save(save) : Promise.resolve();
    for (const one of await Promise.allSettled([saved, cluster.stop()])) {
      if (one.status === "rejected") throw one.reason;
    }
  },
};

async function start(options: Parameters<typeof startCluster>[0]): Promise<Cluster> {
  try {
    return await startCluster(options);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const isTaken = "code" in error && error.code === "EADDRINUSE";
    if (!isTaken) throw new CommandError(error.message, error instanceof RangeError ? 2 : 1);
    // Ports are also reserved for brokers that may be added later.
    const range = `${options?.firstPort} to ${(options?.firstPort ?? 0) + 8}`;
    throw new CommandError(
      `A port in the range ${range} is already in use. Choose another range with --port N.`,
    );
  }
}

/** Failing to serve the page is not fatal, because the brokers work without it. */
async function watchMessage(cluster: Cluster): Promise<string> {
  try {
    return `Watch it at ${await cluster.watch(PAGE_PORT).catch(() => cluster.watch())}`;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

function readTopics(text: string): Readonly<Record<string, TopicOptions>> {
  const topics = text.split(",").filter((topic) => topic !== "");
  return Object.fromEntries(
    topics.map((topic) => {
      const [name = "", partitions = "1"] = topic.split(":");
      return [name, { partitions: Number(partitions) }];
    }),
  );
}

async function runAction(cluster: Cluster, line: string): Promise<void> {
  if (line.trim() === "") return;
  try {
    await cluster.act(readAction(line.trim()));
    console.log("ok");
  } catch (error) {
    console.log(error instanceof Error ? error.message : String(error));
  }
}

/** Parses an action in the syntax of scenario files. */
function readAction(line: string): ActionBody {
  const parsed = parseCommandLine(line);
  if ("error" in parsed) throw new DirectiveError(parsed.error);
  return actionOf({ ...parsed, input: "", expected: "", line: 1 });
}

function printLine({ atUs, text }: LogLine): void {
  console.log(`${formatSeconds(atUs)}  ${text}`);
}
