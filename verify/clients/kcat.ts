import { UnsupportedError } from "./client.ts";
import type { Client, Command, Job, MissingClient } from "./client.ts";
import { tryRun } from "./run.ts";

/** Older Debian releases call it kafkacat. */
const NAMES = ["kcat", "kafkacat"];

export async function findKcat(): Promise<Client | MissingClient> {
  for (const file of NAMES) {
    const printed = await tryRun(file, "-V");
    if (printed === null) continue;
    const [, own = "?"] = /Version (\S+)/.exec(printed) ?? [];
    const [, library = "?"] = /librdkafka (\S+)/.exec(printed) ?? [];
    return {
      name: "kcat",
      version: `${own}, librdkafka ${library}`,
      command: (job) => ({ file, ...argumentsOf(job) }),
    };
  }
  return {
    name: "kcat",
    reason: 'not installed; run "apt install kcat" or "brew install kcat"',
  };
}

function argumentsOf(job: Job): Pick<Command, "args" | "input"> {
  const brokers = ["-b", job.brokers.join()];
  switch (job.task) {
    case "metadata":
      return { args: [...brokers, "-L"] };
    case "create":
    case "transact":
    case "administer":
      throw new UnsupportedError("kcat has no command for this");
    case "produce": {
      const { topic, guarantee, value } = job;
      const option = guarantee === "idempotent" ? "enable.idempotence=true" : `acks=${guarantee}`;
      return { args: [...brokers, "-P", "-t", topic, "-X", option], input: `${value}\n` };
    }
    case "consume": {
      const { topic, group, count } = job;
      if (job.protocol === "consumer") throw new UnsupportedError("kcat predates KIP-848");
      const fromStart = ["-X", "auto.offset.reset=earliest"];
      return { args: [...brokers, "-q", "-c", String(count), ...fromStart, "-G", group, topic] };
    }
  }
}
