import type { decodeCommand, metadataHash } from "../metadata/index.ts";
import type { decodeAssignment } from "../sim/client/consumerProtocol.ts";
import type * as wal from "../wal/index.ts";
import type { decodeCompressedBatch } from "../wire/codecs.ts";
import type { describeRequest, describeResponse } from "../wire/describe.ts";
import type * as wire from "../wire/index.ts";
import type { cleaningEventView } from "./narration/events/cleaningEventView.ts";

/** @deprecated The view includes a decoder for every codec. */
export interface BatchReader {
  readonly decodeRecordBatch: typeof wire.decodeRecordBatch;
}

/** @deprecated The view imports these functions. Only `decodeRecordBatch` is still used if given. */
export interface Readers {
  readonly decodeCommand: typeof decodeCommand;
  readonly decodeRecordBatch: typeof wire.decodeRecordBatch;
  readonly metadataHash: typeof metadataHash;
  readonly errorName: ErrorName;
  readonly recoverWal?: typeof wal.recoverWal;
  readonly readSegmentHeader: typeof wal.readSegmentHeader;
  readonly readRecordHeader: typeof wal.readRecordHeader;
  readonly readRecord: typeof wal.readRecord;
  readonly isUnfinished: typeof wal.isTornWrite;
  readonly segmentOfFileName: typeof wal.segmentOfFileName;
  readonly snapshotOfFileName: typeof wal.snapshotOfFileName;
  readonly FORMAT_VERSION: typeof wal.FORMAT_VERSION;
  readonly RECORD_HEADER_BYTES: typeof wal.RECORD_HEADER_BYTES;
  readonly SEGMENT_HEADER_BYTES: typeof wal.SEGMENT_HEADER_BYTES;
}

/** @deprecated `Projector` needs no readers. */
export type ClusterReaders = Omit<Readers, "decodeRecordBatch" | "errorName">;

/** @deprecated The view imports these functions. Only `describeOptional` is still used if given. */
export interface ClientReaders {
  readonly decodeResponse: DecodeResponse;
  readonly decodeAssignment: DecodeAssignment;
  readonly valueName: (value: string) => string;
  readonly describeOptional?: typeof cleaningEventView;
}

/** @deprecated The view imports these functions. Only `decodeCompressedBatch` is still used if given. */
export interface FrameReaders {
  readonly describeRequest: typeof describeRequest;
  readonly describeResponse: typeof describeResponse;
  readonly decodeCompressedBatch: typeof decodeCompressedBatch;
  readonly splitBatches: typeof wire.splitBatches;
}

/** @deprecated `RequestTracer` needs no readers. */
export interface ErrorReaders {
  readonly errorName: ErrorName;
  readonly isRetriable: typeof wire.isRetriable;
}

/** The type of `errorName` in `@chronik/core/wire`. */
export type ErrorName = typeof wire.errorName;
/** The type of `decodeResponse` in `@chronik/core/wire`. */
export type DecodeResponse = typeof wire.decodeResponse;
/** The type of `decodeAssignment` in `@chronik/core/sim/clients`. */
export type DecodeAssignment = typeof decodeAssignment;
