import { DISK_FAULTS, DISK_FAULT_TABLE, READY_STAGES } from "@chronik/core/view";
import type { MetadataReadView, NodeView } from "@chronik/core/view";
import type { PageState } from "../../page.ts";
import { nextRecord } from "../../scenes/partition/nextRecord.ts";
import { acts, does, firstReason, forAction, withoutKey } from "./command.ts";
import type { Command, Submenu } from "./command.ts";
import {
  cutCommands,
  notInGroup,
  notRunning,
  notVoting,
  processCommands,
} from "./processCommands.ts";
import { voterCommands } from "./raftGroupCommands.ts";

/** Commands for a node; empty if the node does not exist. */
export function nodeCommands(name: string, state: PageState): readonly Command[] {
  const node = state.world?.nodes[name];
  if (node === undefined) return [];
  const keyed = [...processCommands(node, state), ...cutCommands(node, state)];
  return [
    ...(name === state.selectedNode ? keyed : keyed.map(withoutKey)),
    ...clockCommands(node),
    ...diskCommands(node, state),
    ...holdCommands(node, state),
    ...linkMenus(name, state),
    ...promoteCommands(node, state),
    ...memberCommands(node, state),
    ...voterCommands(name, state),
    ...readCommands(node),
    ...recordReadCommands(node, state),
    sendTo(node, state),
    showReceived(node),
  ];
}

const PERCENTS = [50, 100, 200] as const;

function clockCommands({ name, id, clockPercent }: NodeView): readonly Command[] {
  const submenu: Submenu = { name: `Clock on ${name}`, short: "Clock", picks: "one" };
  const words = "skew drift speed";
  const rates = PERCENTS.map((percent): Command => ({
    id: `clock:${name}:${percent}`,
    ...forAction({ kind: "skewClock", node: id, percent }),
    words,
    section: "clock",
    submenu,
    isOn: clockPercent === percent,
    disabledReason: firstReason([clockPercent === percent, "Already selected."]),
  }));
  const other: Command = {
    id: `clock:${name}`,
    name: `Set clock rate on ${name} to another value`,
    short: "another value",
    words,
    section: "clock",
    submenu,
    isOn: PERCENTS.every((percent) => percent !== clockPercent),
    disabledReason: null,
    does: [{ kind: "palette", text: `clock rate on ${name} to ` }],
  };
  return [...rates, other];
}

function diskCommands(node: NodeView, state: PageState): readonly Command[] {
  const { name, id } = node;
  const faults = state.world?.diskFaults[name];
  const submenu: Submenu = { name: `Disk on ${name}`, short: "Disk", picks: "any" };
  const switches = DISK_FAULTS.map((fault): Command => {
    const isOn = faults?.[fault] ?? false;
    return {
      id: `fault:${fault}:${name}`,
      ...forAction({ kind: "diskFault", node: id, fault, on: !isOn }),
      words: DISK_FAULT_TABLE[fault].effect,
      section: "disk",
      submenu,
      isOn,
      disabledReason: firstReason([faults === undefined, "The disk’s state is not available yet."]),
    };
  });
  const once = (
    kind: "tear" | "failSync" | "snapshot",
    disabledReason: string | null,
  ): Command => ({
    id: `${kind}:${name}`,
    ...forAction({ kind, node: id }),
    words: "disk fault fsync torn power metadata",
    section: "once",
    submenu,
    disabledReason,
  });
  return [
    ...switches,
    once(
      "tear",
      firstReason(notRunning(node), [
        faults?.tear ?? false,
        "The next write is already set to tear.",
      ]),
    ),
    once(
      "failSync",
      firstReason([faults?.failSync ?? false, "The next fsync is already set to fail."]),
    ),
    once("snapshot", firstReason(...notInGroup(node))),
    ...wholeDiskCommands(node, state).map((command) => ({ ...command, submenu })),
  ];
}

/** The menu of the disk itself, which lists its faults at the top level. */
export function diskMenuCommands(node: NodeView, state: PageState): readonly Command[] {
  const all = diskCommands(node, state).map((command): Command => {
    const { submenu: _, ...topLevel } = command;
    return topLevel;
  });
  const newest = state.world?.writePaths[node.name]?.items.findLast(
    (item) => item.state === "durable",
  );
  if (newest === undefined) return all;
  const short = `Flip a bit in the newest ${newest.key === null ? "entry" : "record"}`;
  const flip: Command = {
    id: `flipBit:${node.name}`,
    name: `${short} on ${node.name}`,
    short,
    section: "once",
    disabledReason: null,
    does: acts({ kind: "flipBit", node: node.id, file: newest.file, byte: newest.byte, bit: 0 }),
  };
  return all.toSpliced(
    all.findLastIndex(({ section }) => section === "once"),
    0,
    flip,
  );
}

/** Commands that copy or replace all of a node's files. They also work while the node is down. */
function wholeDiskCommands({ name, id }: NodeView, { world }: PageState): readonly Command[] {
  const hasBackup = world?.writtenLogs[name]?.backupAtUs !== undefined;
  return (["wipeDisk", "backUpDisk", "restoreDisk"] as const).map((kind) => ({
    id: `${kind}:${name}`,
    ...forAction({ kind, node: id }),
    words: "fault backup",
    section: "files",
    disabledReason: firstReason([kind === "restoreDisk" && !hasBackup, "Back up the disk first."]),
  }));
}

/** Breakpoints in a node's Ready loop. */
export function holdCommands(node: NodeView, state: PageState): readonly Command[] {
  const { name, id } = node;
  const stages = state.world?.readies[name]?.stages ?? [];
  return READY_STAGES.map((stage): Command => {
    const isOn = stages.find((one) => one.name === stage)?.isHeld ?? false;
    return {
      id: `hold:${stage}:${name}`,
      ...forAction({ kind: "holdStage", node: id, stage, on: !isOn }),
      words: "ready breakpoint stage release",
      section: "ready",
      submenu: { name: `Ready loop on ${name}`, short: "Ready loop", picks: "any" },
      isOn,
      disabledReason: firstReason(notVoting(node), ...notInGroup(node)),
    };
  });
}

/** The commands for one stage of a node's Ready loop: its breakpoint, and the node's power. */
export function stageCommands(node: NodeView, stage: string, state: PageState): readonly Command[] {
  const { name } = node;
  const hold = holdCommands(node, state).find(({ id }) => id === `hold:${stage}:${name}`);
  if (hold === undefined) return [];
  const { short: _, submenu: _submenu, isOn, ...toggle } = hold;
  const power = `${node.process === "running" ? "kill" : "restart"}:${name}`;
  return [
    { ...toggle, name: isOn ? `Release ${name}` : hold.name },
    ...processCommands(node, state)
      .filter(({ id }) => id === power)
      .map(({ short: _short, ...command }) => ({
        ...withoutKey(command),
        name: node.hasPower ? command.name : `Power on ${name}`,
      })),
  ];
}

/** Commands that open the menu of each of the node's links, because links are thin and hard to click. */
function linkMenus(name: string, { world }: PageState): readonly Command[] {
  const others = world?.nodeNames.filter((other) => other !== name) ?? [];
  return others.map((other) => ({
    id: `linkMenu:${name}:${other}`,
    name: `Menu for link ${name} to ${other}`,
    short: `to ${other}`,
    section: "network",
    submenu: { name: `Links from ${name}`, short: "Links", picks: "any" },
    disabledReason: null,
    does: [{ kind: "menu", ref: `link:${name}>${other}` }],
  }));
}

function memberCommands(node: NodeView, { realBrokers }: PageState): readonly Command[] {
  const { name, id } = node;
  const first = realBrokers == null ? "Power it off first." : "Stop its process first.";
  const down = node.process !== "running";
  return [
    {
      id: `repair:${name}`,
      ...forAction({ kind: "repair", node: id }),
      words: "corrupt damaged wipe rejoin learner",
      section: "member",
      disabledReason: firstReason(notVoting(node), [
        !down && !node.isDamaged,
        `${name} is running and its disk is healthy, so there is nothing to repair.`,
      ]),
    },
    {
      id: `removeNode:${name}`,
      ...forAction({ kind: "removeNode", node: id }),
      words: "node member leave cluster",
      section: "member",
      disabledReason: firstReason(
        notVoting(node),
        [node.membership === "outside", `${name} is not a member of the cluster.`],
        [!down, `${name} is running. ${first}`],
      ),
    },
  ];
}

function showReceived({ name, id }: NodeView): Command {
  return {
    id: `received:${name}`,
    name: `Show requests that ${name} received`,
    short: "Show requests",
    words: "log ApiVersions Metadata Fetch Produce clients",
    section: "view",
    disabledReason: null,
    does: does({ kind: "inspect", what: { kind: "node", id } }),
  };
}

/** Sends a record for the selected partition directly to this node. */
function sendTo({ name, id }: NodeView, state: PageState): Command {
  const partition = state.world?.partitions[state.followed ?? state.selectedPartition ?? ""];
  const to = partition?.name ?? "a partition";
  return {
    id: `sendTo:${name}`,
    name: `Send a record to ${to} via ${name}`,
    short: `Send a record to ${to}`,
    plainName: `Send a record to ${name}`,
    words: "produce write",
    section: "member",
    disabledReason: firstReason([partition === undefined, "There is no topic yet."]),
    does:
      partition === undefined
        ? []
        : acts({
            kind: "produce",
            node: id,
            topic: partition.topic,
            partition: partition.partition,
            ...nextRecord(state.world?.sent ?? []),
            acks: -1,
          }),
  };
}

const READ_MODES: readonly MetadataReadView["mode"][] = ["local", "readIndex", "lease"];

/** Reads of the topic list from a node's replica of the metadata. */
function readCommands(node: NodeView): readonly Command[] {
  const { name, id } = node;
  const submenu: Submenu = { name: `Read topics on ${name}`, short: "Read topics", picks: "any" };
  return READ_MODES.map((mode) => ({
    id: `readMetadata:${mode}:${name}`,
    ...forAction({ kind: "readMetadata", node: id, mode }),
    words: "metadata stale linearizable raft",
    section: "member",
    submenu,
    disabledReason: firstReason(notVoting(node), ...notInGroup(node)),
  }));
}

/** Reads of the followed partition's last record. */
export function recordReadCommands(
  node: NodeView,
  { followed: raftGroup, world }: PageState,
): readonly Command[] {
  if (raftGroup === null) return [];
  const { name, id } = node;
  const submenu: Submenu = { name: `Read on ${name}`, short: "Read", picks: "any" };
  const hasLeases = world?.raft.checkQuorum === true && !world.raft.followed?.isManual;
  return READ_MODES.map((mode) => ({
    id: `readRecord:${mode}:${name}`,
    ...forAction({ kind: "readRecord", node: id, mode, raftGroup }),
    words: "stale linearizable raft",
    section: "member",
    submenu,
    disabledReason: firstReason(...notInGroup(node), [
      mode === "lease" && !hasLeases,
      "A lease needs CheckQuorum on, and Manual mode off.",
    ]),
  }));
}

/** Empty unless the node is waiting for its promotion. */
function promoteCommands({ name, id }: NodeView, { world }: PageState): readonly Command[] {
  if (!world?.raft.heldLearners.includes(name)) return [];
  return [
    {
      id: `promote:${name}`,
      ...forAction({ kind: "promote", node: id }),
      words: "learner voter member",
      section: "member",
      disabledReason: null,
    },
  ];
}
