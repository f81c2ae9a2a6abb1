import { decodeResponse, encodeRecordBatch, encodeRequest } from "@chronik/core/wire";

export const RECORD_BYTES = 100;
const PRODUCE_VERSION = 7;

/** A batch of identical records without keys. */
export function recordBatch(recordCount: number, firstTimestampMs = 1_000): Uint8Array {
  const value = new Uint8Array(RECORD_BYTES).fill(0x78);
  const records = Array.from({ length: recordCount }, () => ({ key: null, value }));
  return encodeRecordBatch({ baseOffset: 0, leaderEpoch: -1, firstTimestampMs, records });
}

/** A produce request with acks=all and one batch. */
export function produceFrame(topic: string, partition: number, recordCount: number): Uint8Array {
  const partitions = [{ topic, partition, records: recordBatch(recordCount) }];
  return encodeRequest(
    { api: "produce", transactionalId: null, acks: -1, timeoutMs: 60_000, partitions },
    { apiVersion: PRODUCE_VERSION, correlationId: 1, clientId: "bench" },
  );
}

/** Returns the error in a response to `produceFrame`, or null if the request succeeded. */
export function errorInProduce(response: Uint8Array): string | null {
  const decoded = decodeResponse(response, "produce", PRODUCE_VERSION);
  const errorCode = decoded.ok ? decoded.response.partitions[0]?.errorCode : -1;
  return errorCode === 0 ? null : `A produce request failed with error code ${errorCode}.`;
}
