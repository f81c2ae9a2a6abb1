import { encodeBase64 } from "../base/base64.ts";
import { ByteWriter } from "../base/bytes.ts";
import { crc32c } from "../base/crc32c.ts";
import { nodeId } from "../base/ids.ts";
import { utf8Encode } from "../base/utf8.ts";
import { SESSION_TIMEOUT_MIN_MS } from "../broker/groups/groupTimeouts.ts";
import type { BrokerConfig } from "../broker/index.ts";
import { compress, decodeCompressedBatch, decompress } from "../wire/codecs.ts";
import type { Run } from "./run.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";

/** The exports of `@chronik/core/wire/codecs` that brokers use. */
export interface Codecs {
  readonly decodeCompressedBatch: NonNullable<BrokerConfig["decodeBatch"]>;
  readonly decompress: NonNullable<BrokerConfig["decompress"]>;
  readonly compress?: NonNullable<BrokerConfig["compress"]>;
}

const CODECS: Codecs = { compress, decodeCompressedBatch, decompress };

/** The broker settings that a run implies, apart from options that are passed through by name. */
export function brokerSettings(
  options: RunOptions,
  codecs: Codecs = CODECS,
): Partial<BrokerConfig> {
  return {
    groupMinSessionTimeoutMs: minSessionTimeoutMs(options),
    ...(options.emptyRaftLogs && {
      quiesceTicks: Infinity,
      partitionVoters: Array.from({ length: options.initialVoters ?? options.nodeCount }, (_, at) =>
        nodeId(at + 1),
      ),
    }),
    decodeBatch: codecs.decodeCompressedBatch,
    decompress: codecs.decompress,
    compress: codecs.compress ?? compress,
  };
}

/** Gives a run with external clients a cluster id in Kafka's format, which a replay derives again. */
export function clusterNameOf({ seed, options }: Run): Pick<BrokerConfig, "clusterName"> {
  const { advertisedAddresses, wallClockStartMs } = options;
  if (advertisedAddresses === undefined) return {};
  const id = new ByteWriter("big");
  for (let word = 0; word < 4; word++) {
    id.u32(crc32c(utf8Encode(`${word} ${seed} ${wallClockStartMs} ${advertisedAddresses.join()}`)));
  }
  return { clusterName: encodeBase64(id.take()).slice(0, 22).replaceAll(/\W/g, "_") };
}

/** By default, brokers accept the session timeout of the run's own consumers. */
function minSessionTimeoutMs(options: RunOptions): number {
  const { groupMinSessionTimeoutMs, groupSessionTimeoutMs } = options;
  return groupMinSessionTimeoutMs ?? Math.min(SESSION_TIMEOUT_MIN_MS, groupSessionTimeoutMs);
}
