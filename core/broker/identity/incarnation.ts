import { NO_INDEX } from "../../base/ids.ts";
import type { Index } from "../../base/ids.ts";
import { decodeMetadata } from "../../metadata/index.ts";
import { NO_LIMIT_BYTES } from "../../raft/index.ts";
import type { Entry, Snapshot } from "../../raft/index.ts";
import type { BrokerConfig } from "../config.ts";
import { commandsIn } from "./loggedCommands.ts";

interface MetadataStorage {
  snapshot(): Snapshot;
  firstIndex(): Index;
  lastIndex(): Index;
  entries(lo: Index, hi: Index, maxBytes: number): readonly Entry[] | string;
}

const STEP_MAX = 2 ** 30;

/**
 * Returns an incarnation above `latest`. The step is random, because an earlier incarnation may have started
 * from the same value, and its registration may not have reached this broker yet.
 */
export function incarnationAfter(latest: number, { random }: Pick<BrokerConfig, "random">): number {
  return latest + 1 + random(STEP_MAX);
}

/**
 * Returns the incarnation of a starting broker. This is its start time, unless the broker has already
 * registered with that value or a later one. A host's clock may restart at zero, and a broker that mistook an
 * old registration for its own would act on stale metadata and delete newer logs.
 */
export function nextIncarnation(
  config: Pick<BrokerConfig, "id" | "random">,
  storage: MetadataStorage,
  nowUs: number,
): number {
  const self = config.id;
  let latest = -1;
  const { metadata, data } = storage.snapshot();
  const decoded = metadata.index > NO_INDEX ? decodeMetadata(data) : null;
  if (decoded?.ok === true) latest = decoded.metadata.nodes.get(self)?.incarnation ?? -1;
  const end = (storage.lastIndex() + 1) as Index;
  const entries = storage.entries(storage.firstIndex(), end, NO_LIMIT_BYTES);
  for (const command of commandsIn(entries)) {
    if (command.kind === "registerBroker" && command.node === self)
      latest = Math.max(latest, command.incarnation);
  }
  return nowUs > latest ? nowUs : incarnationAfter(latest, config);
}
