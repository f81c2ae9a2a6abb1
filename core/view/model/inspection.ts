import type { RecordView } from "./record.ts";

/** One step of a produced record on one node, at a simulated time. */
export interface RecordStepView {
  readonly atUs: number;
  readonly node: string;
  /** The node's action on the record, such as "has it on disk". */
  readonly text: string;
}

/** A request that reached a broker, as one row of the inspector's list. */
export interface ReceivedView {
  /** The id of the `requestReceived` event. */
  readonly id: number;
  readonly atUs: number;
  /** Null until the response is sent. */
  readonly answeredAtUs: number | null;
  /** The client id in the request header. */
  readonly from: string;
  readonly to: string;
  /** The Kafka API name, such as "Produce". */
  readonly api: string;
  readonly apiVersion: number;
  /** A summary such as "record for orders-0". */
  readonly text: string;
  readonly errorName: string | null;
  readonly errorCode: number;
  /** Whether clients automatically retry after this error. */
  readonly isRetriable: boolean;
  /** Set if a request fault hit the request: "fault 1: response dropped". */
  readonly fault?: string;
}

/**
 * The inspected object: a request or message to decode, or a node or external client whose requests to list.
 */
export type Inspected =
  | { readonly kind: "node"; readonly id: number }
  | { readonly kind: "guest"; readonly clientId: string }
  /** A request picked from a node's or external client's request list. */
  | { readonly kind: "received"; readonly id: number }
  | { readonly kind: "request"; readonly id: number }
  | { readonly kind: "flight"; readonly id: number };

/** The details of the request, node or external client that the user is inspecting. */
export interface InspectionView {
  readonly title: string;
  /** Set if a request fault hit the request: a sentence that describes the hit. */
  readonly fault?: string;
  /** A request and its response as bytes on the wire. */
  readonly frames: readonly FrameView[];
  /** The steps that the request's record went through, in order. */
  readonly recordSteps: readonly RecordStepView[];
  /** The most recent requests received by the node or sent by the external client, oldest first. */
  readonly received: readonly ReceivedView[];
}
/** A Kafka frame as bytes and as fields. `hiddenBytes` counts those that `hex` omits. */
export interface FrameView {
  /** For example "Produce request, version 9, 142 bytes". */
  readonly title: string;
  /** The first `FRAME_BYTES_SHOWN_MAX` bytes, in hex. */
  readonly hex: string;
  readonly hiddenBytes: number;
  /** In wire order, with each parent before its children. */
  readonly fields: readonly FrameFieldView[];
  /** The records in the frame's batches that could be decoded. */
  readonly records: readonly RecordView[];
  /** Why decoding stopped early; null if the whole frame was decoded. */
  readonly problem: string | null;
}
/** A range of bytes in a frame, with its Kafka type and decoded value. */
export interface FrameFieldView {
  readonly name: string;
  readonly type: string;
  readonly value: string;
  readonly position: number;
  readonly sizeBytes: number;
  /** The field's nesting depth. */
  readonly depth: number;
}

export const FRAME_BYTES_SHOWN_MAX = 512;
