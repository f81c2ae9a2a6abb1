import { DEFAULT_RUN_OPTIONS } from "@chronik/core/sim";
import type { ActionBody, RunOptions } from "@chronik/core/sim";
import type { ProduceByKey } from "../../ui/page.ts";
import type { DeferredChunk } from "./deferred.ts";
import type { Command } from "./protocol.ts";

/** The options in which the Lab differs from the defaults. */
const BASIC_OPTIONS = new Set(["silentPowerOff", "clientDeliveryTimeoutUs"]);

/** The chunks that must be loaded before the session executes a command. */
export function chunksNeededBy(command: Command): readonly DeferredChunk[] {
  if (needsRare(command)) return ["common", "rare"];
  return needsCommon(command) ? ["common"] : [];
}

/**
 * Searching the command's text covers actions, options, lessons and the name of the state topic alike, and a false
 * match only loads the code early.
 */
function needsRare(command: Command): boolean {
  const words = /advertisedAddresses|compression|transaction|startProcessor|groupProtocol/i;
  return words.test(JSON.stringify(command));
}

function needsCommon(command: Command): boolean {
  if (command.kind === "open") {
    return !areBasic(command.run.options) || !command.run.actions.every(isBasic);
  }
  if (command.kind === "act") return !isBasic(command.action);
  if (command.kind === "lookAt") return command.what.disk != null || command.what.written != null;
  return ["cue", "inspect", "export"].includes(command.kind);
}

function areBasic(options: RunOptions): boolean {
  return Object.entries(options).every(
    ([name, value]) =>
      BASIC_OPTIONS.has(name) ||
      JSON.stringify(value) === JSON.stringify(DEFAULT_RUN_OPTIONS[name as keyof RunOptions]),
  );
}

/** Whether an action is like those that set up the first visit and the Lab. */
function isBasic(action: ActionBody | ProduceByKey): boolean {
  if (action.kind === "createTopic") return action.topic === "orders";
  return ["kill", "powerCut", "powerOn", "timeOut"].includes(action.kind);
}
