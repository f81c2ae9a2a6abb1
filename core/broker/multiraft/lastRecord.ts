import { offset } from "../../base/ids.ts";
import { utf8Decode } from "../../base/utf8.ts";
import { decodeRecordBatch, isControl } from "../../wire/recordBatch.ts";
import type { BrokerConfig } from "../config.ts";
import type { ReadValue } from "../consensus/metadataRead.ts";
import { headerOf } from "../replicas/storedBatch.ts";
import type { ReadTicket, SegmentReader } from "../segments/segmentReader.ts";
import type { PartitionState } from "./partitionState.ts";

/**
 * Starts a query of `GroupReads` for the last record that is applied now, even if its transaction is open or aborted.
 * It searches backward past markers, and past batches that are empty or cannot be decoded.
 */
export function queryLastRecord(
  { log, appliedIndex }: PartitionState,
  reader: Pick<SegmentReader, "request">,
  { decodeBatch = decodeRecordBatch }: BrokerConfig,
): () => ReadValue | undefined {
  let end = log.logEndOffset;
  let ticket: ReadTicket | null = null;
  return () => {
    while (end > log.logStartOffset) {
      const { result } = (ticket ??= reader.request(log, offset(end - 1), end, 0));
      if (result === "waiting") return undefined;
      ticket = null;
      const header = headerOf(result);
      const decoded = isControl(header) ? null : decodeBatch(result);
      const last = decoded?.ok ? decoded.batch.records.at(-1) : undefined;
      if (last !== undefined && last.offset >= log.logStartOffset) {
        const [key, value] = [
          last.key && utf8Decode(last.key),
          last.value && utf8Decode(last.value),
        ];
        return { appliedIndex, record: { offset: last.offset, key, value } };
      }
      end = header.baseOffset;
    }
    return { appliedIndex, record: null };
  };
}
