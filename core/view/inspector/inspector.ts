import { hexOf } from "../../base/hex.ts";
import { cached } from "../../base/maps.ts";
import type { Flight, RequestRecord } from "../../sim/index.ts";
import { describeHit } from "../../clients/requests/faultText.ts";
import { decodeCompressedBatch } from "../../wire/codecs.ts";
import { describeRequest, describeResponse } from "../../wire/describe.ts";
import type { FieldDescribed, FrameDescribed } from "../../wire/describe.ts";
import { splitBatches } from "../../wire/index.ts";
import { FRAME_BYTES_SHOWN_MAX } from "../model/inspection.ts";
import type { FrameFieldView, FrameView, Inspected, InspectionView } from "../model/inspection.ts";
import { requestOf } from "../cluster/requests/lastRequests.ts";
import { recordsOfBatch } from "../cluster/recordReader.ts";
import { batchFields } from "../disk/batchFields.ts";
import { nodeName } from "../narration/richText.ts";
import type { Received, ServingEvents } from "./servingEvents.ts";
import type { WorldSource } from "../source.ts";
import type { RecordView } from "../model/record.ts";

type Api = Parameters<typeof describeResponse>[1];

/** `RequestTracer` fills in these fields. */
const NOTHING_TRACED = { recordSteps: [], received: [] };

const faultOf = (received: Received | undefined): Pick<InspectionView, "fault"> =>
  received?.hit === undefined ? {} : { fault: describeHit(received.hit) };

/** Decodes the bytes of a request and its response, or of a single message. */
export class Inspector {
  /** Caches decoded frames. */
  readonly #known = new WeakMap<Uint8Array, FrameView>();
  /** The inspected message, kept here because the world may already have discarded it. */
  #flight: Flight | null = null;

  /** Returns null for inter-broker messages, which the simulator does not encode. */
  inspect(
    world: WorldSource,
    what: Inspected | null,
    served: ServingEvents | null = null,
  ): InspectionView | null {
    switch (what?.kind) {
      case undefined:
      case "node":
      case "guest":
        this.#flight = null;
        return null;
      case "request": {
        const request = requestOf(world.history.requests, what.id);
        return request === null ? null : this.#request(request, served);
      }
      case "received": {
        const received = served?.received(what.id) ?? null;
        return received === null ? null : this.#received(received);
      }
      case "flight":
        if (this.#flight?.id !== what.id) {
          this.#flight = world.flights().find(({ id }) => id === what.id) ?? null;
        }
        return this.#flight === null ? null : this.#flightView(this.#flight);
    }
  }

  #request({ frames }: RequestRecord, served: ServingEvents | null): InspectionView | null {
    if (frames === null) return null;
    const { api, apiVersion, request, answer } = frames;
    const views = [this.#frame(request, api, apiVersion, false)];
    if (answer !== null) views.push(this.#frame(answer, api, apiVersion, true));
    return { ...NOTHING_TRACED, title: api, frames: views, ...faultOf(served?.hitOn(request)) };
  }

  #received(received: Received): InspectionView {
    const { node, event, answer, hit } = received;
    const { api, apiVersion, clientId, frame } = event;
    const views = [this.#frame(frame, api, apiVersion, false)];
    // After an injected error, the client receives a different response than the broker sent.
    const answered = hit?.spec.effect === "error" ? null : (answer?.frame ?? null);
    if (answered !== null) views.push(this.#frame(answered, api, apiVersion, true));
    const title = `${api} from ${clientId ?? "a client"} to ${nodeName(node)}`;
    return { ...NOTHING_TRACED, title, frames: views, ...faultOf(received) };
  }

  #flightView({ payload, from, to }: Flight): InspectionView | null {
    if (payload.kind !== "clientFrame" && payload.kind !== "serverFrame") return null;
    const { frame, api, apiVersion } = payload;
    const isResponse = payload.kind === "serverFrame";
    const title = `${api} from ${from.name} to ${to.name}`;
    return { ...NOTHING_TRACED, title, frames: [this.#frame(frame, api, apiVersion, isResponse)] };
  }

  #frame(frame: Uint8Array, api: Api, apiVersion: number, isResponse: boolean): FrameView {
    return cached(this.#known, frame, () => {
      const described = isResponse
        ? describeResponse(frame, api, apiVersion)
        : describeRequest(frame);
      const what = isResponse ? "response" : "request";
      const title = `${api} ${what}, version ${apiVersion}, ${frame.length} bytes`;
      return this.#view(title, frame, described);
    });
  }

  #view(title: string, frame: Uint8Array, { fields, malformed }: FrameDescribed): FrameView {
    const flat: FrameFieldView[] = [];
    const records: RecordView[] = [];
    for (const field of fields) this.#flatten(frame, field, 0, flat, records);
    return {
      title,
      hex: hexOf(frame.subarray(0, FRAME_BYTES_SHOWN_MAX)),
      hiddenBytes: Math.max(0, frame.length - FRAME_BYTES_SHOWN_MAX),
      fields: flat,
      records,
      problem: malformed === null ? null : `At byte ${malformed.offset}: ${malformed.message}`,
    };
  }

  #flatten(
    frame: Uint8Array,
    { name, type, value, offset, sizeBytes, children }: FieldDescribed,
    depth: number,
    flat: FrameFieldView[],
    records: RecordView[],
  ): void {
    flat.push({ name, type, value, position: offset, sizeBytes, depth });
    for (const child of children) this.#flatten(frame, child, depth + 1, flat, records);
    // The batches are the last `length` bytes of the field.
    const length = name === "records" ? Number.parseInt(value, 10) : 0;
    if (!(length > 0)) return;
    const batches = splitBatches(frame.subarray(offset + sizeBytes - length, offset + sizeBytes));
    if (!batches.ok) return;
    for (const batch of batches.batches) {
      flat.push(...batchFields(batch, batch.byteOffset - frame.byteOffset, depth + 1));
      records.push(...recordsOfBatch(decodeCompressedBatch(batch)));
    }
  }
}
