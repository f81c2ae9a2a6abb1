import type { ClientView } from "@chronik/core/view";
import type { PageState } from "../../page.ts";
import { leaderOf } from "../../scenes/cluster/group.ts";
import { nextRecord } from "../../scenes/partition/nextRecord.ts";
import { selectPartition } from "../../shared/selectPartition.ts";
import { ACKS, ACKS_CHOICES } from "../form/acks.ts";
import { acts, does, firstReason, forAction, starts } from "./command.ts";
import type { Command } from "./command.ts";
import { selects } from "./panelCommands.ts";
import { transactionCommands } from "./transactionCommands.ts";

/** Commands for a running client. c1 is the user's own client and cannot be stopped. */
export function clientCommands(name: string, state: PageState): readonly Command[] {
  const { world } = state;
  const client = world?.clients.find((one) => one.name === name);
  const base = { section: "client", words: "producer consumer program" };
  const show: Command = {
    id: "showClients",
    name: "Show clients",
    section: "view",
    disabledReason: null,
    does: selects({ kind: "clients" }),
  };
  if (world === null || client === undefined)
    return name === "c1" ? [...acksCommands(state), ...resendCommands(state), show] : [];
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
  const { id } = client;
  return [
    ...transactionCommands(name, world),
    ...joinCommands(client),
    {
      ...base,
      id: `stop:${name}`,
      name: `Stop ${name}`,
      disabledReason: firstReason([client.isStopping, "The client is already stopping."]),
      does: acts({ kind: "stopClient", client: id, crash: false }),
    },
    {
      ...base,
      id: `crash:${name}`,
      name: `Crash ${name}`,
      disabledReason: null,
      does: acts({ kind: "stopClient", client: id, crash: true }),
    },
    show,
  ];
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

/** Adds a consumer to the group of a client. */
export function joinCommands({ topic, group }: ClientView): readonly Command[] {
  if (group === undefined) return [];
  return (["classic", "consumer"] as const).map((groupProtocol) => ({
    id: `join:${group}:${groupProtocol}`,
    name: `Add a ${groupProtocol === "classic" ? "classic" : "KIP-848"} consumer to ${group}`,
    section: "programs",
    disabledReason: null,
    does: starts({ kind: "startConsumer", topic, group, groupProtocol }),
  }));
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
