import type { ConsumerSettings, ProducerSettings } from "@chronik/core/view";
import type { PageState } from "../../page.ts";
import { isProducer } from "../../panels/clients/simulatedClients.ts";
import { leaderOf } from "../../scenes/cluster/group.ts";
import { nextRecord } from "../../scenes/partition/nextRecord.ts";
import { selectPartition } from "../../shared/selectPartition.ts";
import { ACKS, ACKS_CHOICES } from "../form/acks.ts";
import { acts, does, firstReason, forAction } from "./command.ts";
import type { Command } from "./command.ts";
import { joinCommands, showsSettings } from "./consumerCommands.ts";
import { selects } from "./panelCommands.ts";
import { poisonCommand } from "./partitionCommands.ts";
import { transactionCommands } from "./transactionCommands.ts";

const PROGRAM = { section: "client", words: "producer consumer program" };

/** Commands for a client. c1 is the user's own client and cannot be stopped. */
export function clientCommands(name: string, state: PageState): readonly Command[] {
  const { world } = state;
  const client = world?.clients.find((one) => one.name === name);
  const show: Command = {
    id: "showClients",
    name: "Show clients",
    section: "view",
    disabledReason: null,
    does: selects({ kind: "clients" }),
  };
  if (name === "c1") return [...acksCommands(state), ...resendCommands(state), show];
  const settings = world?.clientSettings?.find((one) => `c${one.client}` === name);
  const own = settings === undefined ? [] : programCommands(settings, state);
  if (world === null || client === undefined) return own;
  // An external client runs outside the simulation, so the page cannot stop it.
  if (client.kind === "guest") {
    const { what: clientId } = client;
    const requests: Command = {
      id: `requests:${name}`,
      name: `Show requests from ${clientId}`,
      short: "Show requests",
      words: "inspect bytes wire frame",
      section: "view",
      disabledReason: null,
      does: does({ kind: "inspect", what: { kind: "guest", clientId } }),
    };
    return [requests, show];
  }
  const { id, topic, group = null } = client;
  return [
    ...transactionCommands(name, world),
    ...joinCommands({ topic, group, ...settings }),
    {
      ...PROGRAM,
      id: `stop:${name}`,
      name: `Stop ${name}`,
      disabledReason: firstReason([client.isStopping, "The client is already stopping."]),
      does: acts({ kind: "stopClient", client: id, crash: false }),
    },
    {
      ...PROGRAM,
      id: `crash:${name}`,
      name: `Crash ${name}`,
      disabledReason: null,
      does: acts({ kind: "stopClient", client: id, crash: true }),
    },
    ...own,
    show,
  ];
}

/** Commands for a producer or consumer that also apply after it has stopped. */
function programCommands(
  settings: ProducerSettings | ConsumerSettings,
  state: PageState,
): readonly Command[] {
  const { client } = settings;
  const restart: Command = {
    ...PROGRAM,
    id: `restartClient:c${client}`,
    name: `Restart c${client}`,
    disabledReason: null,
    does: acts({ kind: "restartClient", client }),
  };
  if (isProducer(settings)) return [restart, poisonCommand(settings.topic)];
  if (settings.group === null) return [restart];
  const change: Command = {
    id: `settings:c${client}`,
    name: `Settings of c${client}`,
    short: "Settings",
    words: "consumer slow work poll commit session static offset reset poison",
    section: "view",
    disabledReason: null,
    does: showsSettings(client, settings.group, state),
  };
  return [restart, change];
}

/** Sends the next record to the partition in use, with each value of acks. */
export function acksCommands(state: PageState): readonly Command[] {
  const target = state.world?.partitions[state.followed ?? ""] ?? selectPartition(state);
  if (target == null) return [];
  const { topic, partition } = target;
  const { key, value } = nextRecord(state.world?.sent ?? []);
  return ACKS_CHOICES.map((acks) => ({
    id: `acks:${acks}`,
    name: `Send the next record with acks=${acks}`,
    plainName: acks === "all" ? "Send a record" : null,
    section: "client",
    disabledReason: null,
    does: acts({ kind: "produce", node: null, topic, partition, key, value, acks: ACKS[acks] }),
  }));
}

/** The client of the Raft paper's section 8, for the followed group. */
export function resendCommands({ world, followed }: PageState): readonly Command[] {
  const target = world?.partitions[followed ?? ""];
  if (world === null || target === undefined) return [];
  const { topic, partition } = target;
  const base = { section: "client", words: "command retry duplicate idempotent" };
  const noLeader = [
    leaderOf(Object.values(world.nodes)) === undefined,
    "There is no leader.",
  ] as const;
  const record = { topic, partition, ...nextRecord(world.sent), node: null, acks: -1 } as const;
  return [
    {
      ...base,
      id: "sendNumbered",
      name: "Send a record with a serial number",
      disabledReason: firstReason(noLeader),
      does: acts({ kind: "produce", ...record, idempotent: true }),
    },
    {
      ...base,
      id: "resend",
      ...forAction({ kind: "resend", node: null }),
      disabledReason: firstReason(
        [world.sent.at(-1)?.partition !== followed, "Send a record first."],
        noLeader,
      ),
    },
  ];
}

export function requestCommands(id: number, { world }: PageState): readonly Command[] {
  const request = world?.requests.find((one) => one.id === id);
  if (request === undefined) return [];
  return [
    {
      id: `bytes:request:${id}`,
      name: `Show bytes of request ${id}`,
      short: "Show bytes",
      words: "inspect wire frame",
      section: "view",
      disabledReason: null,
      does: does({ kind: "inspect", what: { kind: "request", id } }),
    },
    {
      id: `sent:${id}`,
      name: `Go to when request ${id} was sent`,
      words: "time",
      section: "moments",
      disabledReason: null,
      does: does({ kind: "seek", atUs: request.sentAtUs }),
    },
  ];
}
