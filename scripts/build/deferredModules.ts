import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { normalizePath } from "vite";
import type { Plugin } from "vite";
import type { DeferredChunk } from "../../src/session/deferred.ts";

/**
 * The modules of each chunk, by folder. Modules that only they import are deferred with them. Other code may
 * import only their functions and classes, and call them only where `chunksNeededBy` lists the chunk.
 */
const DEFERRED: Readonly<Record<DeferredChunk, Readonly<Record<string, RegExp>>>> = {
  common: {
    "core/wire": /^(describe|errorResponse)/,
    "core/broker/apis": /^(groupMembership|offsetCommit|offsetFetch)/,
    "core/broker/apis/partitions": /^(producedBatch|recordRules)/,
    "core/broker/cleaning":
      /^(arrivalStore|compactor|diskReserve|reserveMode|retentionKeeper|segmentReplacer)/,
    "core/broker/console": /^(partitionChanges|reads|topicChanges)/,
    "core/broker/groups": /^(loadGroups|shard)/,
    "core/broker/segments": /^(indexWriter|indexedSegment|joinedBatches)/,
    "core/sim/client": /^(consumer|consumerProtocol|externalClients|producer)\./,
    "core/sim/checkers/offsets": /^offsetRules/,
    "core/sim/checkers/progress": /^(core|cost|debts)/,
    "core/sim/requests": /^failure/,
    "core/view/inspector": /^recordSteps/,
    "core/view/disk": /^(diskCut|diskItem|loggedItems|segmentFile)/,
    "core/view/narration": /^diskNote/,
    "core/view/narration/suggestions": /^standaloneSuggestion/,
    "src/lessons/play": /^(referee|rehearsal)/,
    "src/session": /^notesOf/,
    "src/share": /^(perfetto|recording|shiviz)/,
  },
  rare: {
    "core/wire/compression": /^(gzip|lz4|snappy|zstdDecoder|zstdEncoder)/,
    "core/broker/apis":
      /^(alterConfigs|consumerGroups|deleteGroups|deleteRecords|describe|listGroups|offsetDelete|unsupported)/,
    "core/broker/apis/partitions": /^verifications/,
    "core/broker/apis/tools": /^(?!describeQuorum)/,
    "core/broker/apis/topics": /^(?!createTopics)/,
    "core/broker/apis/transactions": /./,
    "core/broker/groups/consumer": /^index/,
    "core/sim/client": /^incrementalMember/,
    "core/sim/client/transactions": /^transactionalClient/,
    "core/sim/checkers": /^oneOwner/,
    "core/sim/checkers/transactions": /^transactionRules/,
    "core/view/cluster": /^transactionViews/,
    "core/view/narration/events": /^transactionEventView/,
  },
};
const CHUNKS = Object.keys(DEFERRED) as DeferredChunk[];

const CHUNK = "\0deferred-";
const FORWARDERS = "\0forwarders-";

/** Replaces src/session/deferred.ts. */
const LOADER = `
const imports = { ${CHUNKS.map((name) => `${name}: () => import(${JSON.stringify(CHUNK + name)})`).join()} };
const modules = {};
const loaded = new Set();
export async function loadDeferred(chunk) {
  if (!loaded.has(chunk)) Object.assign(modules, (await imports[chunk]()).default);
  loaded.add(chunk);
}
export function forwarder(module, name) {
  return function (...args) {
    const real = modules[module]?.[name];
    if (real === undefined) throw new Error(name + " was called before loadDeferred().");
    return new.target ? new real(...args) : real(...args);
  };
}`;

interface DeferredModule {
  readonly file: string;
  readonly chunk: DeferredChunk;
}

/**
 * Moves the deferred modules into their chunks, and gives their importers functions that forward to them. The core
 * therefore needs no loading code, and runs the same functions in Node.js and in the page.
 */
export function deferredModules(root: string): Plugin {
  const loader = normalizePath(join(root, "src/session/deferred.ts"));
  const modules = CHUNKS.flatMap((chunk) => modulesOf(chunk, root));
  const indexOf = (id?: string): number => modules.findIndex(({ file }) => file === id);
  return {
    name: "deferred-modules",
    enforce: "pre",
    async resolveId(source, importer) {
      if (source.startsWith(CHUNK)) return source;
      if (importer === undefined || importer.startsWith(CHUNK)) return null;
      const resolved = await this.resolve(source, importer);
      const index = indexOf(resolved?.id);
      const from = modules[indexOf(importer)]?.chunk;
      const isDirect = index === -1 || from === "rare" || from === modules[index]!.chunk;
      return isDirect ? resolved : FORWARDERS + index;
    },
    load(id) {
      if (id === loader) return LOADER;
      if (id.startsWith(CHUNK)) return sourceOf(id.slice(CHUNK.length), modules);
      if (!id.startsWith(FORWARDERS)) return null;
      const index = Number(id.slice(FORWARDERS.length));
      const forwarders = functionsOf(modules[index]!.file).map(
        (name) => `export const ${name} = /* @__PURE__ */ forwarder(${index}, "${name}");`,
      );
      return [`import { forwarder } from ${JSON.stringify(loader)};`, ...forwarders].join("\n");
    },
  };
}

function modulesOf(chunk: DeferredChunk, root: string): DeferredModule[] {
  return Object.entries(DEFERRED[chunk]).flatMap(([folder, pattern]) =>
    readdirSync(join(root, folder))
      .filter((name) => /^\w+\.ts$/.test(name) && pattern.test(name))
      .sort()
      .map((name) => ({ file: normalizePath(join(root, folder, name)), chunk })),
  );
}

function sourceOf(chunk: string, modules: readonly DeferredModule[]): string {
  const own = [...modules.entries()].filter(([, module]) => module.chunk === chunk);
  const imports = own.map(([at, { file }]) => `import * as m${at} from ${JSON.stringify(file)};`);
  return `${imports.join("\n")}\nexport default { ${own.map(([at]) => `${at}: m${at}`).join()} };`;
}

/** The functions and classes that a module exports. Importing anything else from it fails the build. */
function functionsOf(file: string): string[] {
  const exports = /^export (?:(?:function\*?|class) (\w+)|\{([^}]+)\})/gm;
  const found = [...readFileSync(file, "utf8").matchAll(exports)];
  return [...new Set(found.flatMap(([, name, list]) => name ?? list!.match(/\w+/g)!))];
}
