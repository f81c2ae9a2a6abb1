import type { NodeId } from "../../../base/ids.ts";
import { METADATA_GROUP } from "../../../broker/storage/walStorage.ts";
import { applyCommand, decodeCommand, EMPTY_METADATA } from "../../../metadata/index.ts";
import { decodeMetadata } from "../../../metadata/snapshot.ts";
import { findSnapshots, recoverWal } from "../../../wal/index.ts";
import type { DiskImage } from "../../../wal/index.ts";
import type { Identity } from "./identity.ts";

/**
 * Derives the identity from the metadata log, for a directory without an identity file, such as one from
 * release 0.2.0. Corruption is left for recovery to report.
 */
export function loggedIdentity(image: DiskImage, node: NodeId): Partial<Identity> {
  const [snapshot] = findSnapshots(image, METADATA_GROUP).snapshots;
  const decoded = snapshot && decodeMetadata(snapshot.data);
  let metadata = decoded?.ok === true ? decoded.metadata : EMPTY_METADATA;
  const voters = new Set(metadata.nodes.keys());
  for (const data of entriesAfter(snapshot?.index ?? 0, image, node)) {
    const entry = decodeCommand(data);
    if (!entry.ok) continue;
    const { command } = entry;
    // A node that joins later is admitted before it is added.
    if (command.kind === "addNode" && !metadata.nodes.has(command.node)) voters.add(command.node);
    metadata = applyCommand(metadata, command).state;
  }
  const { nodes, clusterId } = metadata;
  const diskId = nodes.get(node)?.diskId;
  // The controller adds all founding members before it registers any broker, so until then the list may be
  // incomplete.
  const isComplete = [...nodes.values()].some(({ brokerEpoch }) => brokerEpoch > 0);
  return {
    ...(isComplete && voters.size > 1 && { voters: [...voters].toSorted((a, b) => a - b) }),
    ...(diskId !== undefined && { diskId }),
    ...(clusterId !== undefined && { clusterId }),
  };
}

function entriesAfter(index: number, image: DiskImage, node: NodeId): Uint8Array[] {
  const entries: { readonly index: number; readonly data: Uint8Array }[] = [];
  recoverWal(image, { node }, ({ record }) => {
    if (record.kind !== "entry" || record.group !== METADATA_GROUP) return;
    while (entries.length > 0 && entries.at(-1)!.index >= record.index) entries.pop();
    if (record.index > index) entries.push({ index: record.index, data: record.data.slice() });
  });
  return entries.map(({ data }) => data);
}
