import { assert } from "../base/assert.ts";
import { ByteWriter } from "../base/bytes.ts";
import { GatheringWriter } from "../base/gatheringWriter.ts";
import { withRebalanceTimeout } from "./apis/groups/joinGroup.ts";
import { withErrorOfMember } from "./apis/groups/leaveGroup.ts";
import type { APIS, ClientApi, ClientRequest, ClientResponse, ResponseOf } from "./apis.ts";
import { StructCodec } from "./codec.ts";
import { ErrorCode } from "./errorCode.ts";
import { FrameReader } from "./frameReader.ts";
import type { Malformed } from "./frameReader.ts";
import { int16, int32, nullable, string } from "./schema.ts";
import type { Table, Values } from "./schema.ts";

/** In flexible versions the header ends with tagged fields, but the client id is never compact. */
export const REQUEST_HEADER: Table = {
  apiKey: int16,
  apiVersion: int16,
  correlationId: int32,
  clientId: nullable(string),
};
export const RESPONSE_HEADER: Table = { correlationId: int32 };

/** The supported versions of an API, with inclusive bounds. */
export interface ApiVersionRange {
  readonly api: ClientApi;
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/** Kafka's default for socket.request.max.bytes. */
export const FRAME_BYTES_MAX = 104_857_600;

/** The start of a request frame. The response must use the same `apiVersion` and `correlationId`. */
export interface RequestHeader {
  readonly apiKey: number;
  /** Null if the key is unknown. */
  readonly api: ClientApi | null;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
}

/** A request with its header, or the reason why the frame cannot be decoded. */
export type RequestDecoded =
  | { readonly ok: true; readonly header: RequestHeader; readonly request: ClientRequest }
  /** The key or version is unsupported, so only the header can be decoded. */
  | { readonly ok: false; readonly kind: "unsupportedVersion"; readonly header: RequestHeader }
  | RequestMalformed;

export interface RequestMalformed extends Malformed {
  readonly ok: false;
  readonly kind: "malformed";
  /** Null if the header itself is malformed. */
  readonly header: RequestHeader | null;
}

/** A response with the `correlationId` of its request, or the reason why the frame cannot be decoded. */
export type ResponseDecoded<A extends ClientApi> =
  | { readonly ok: true; readonly correlationId: number; readonly response: ResponseOf<A> }
  | ResponseMalformed;

export interface ResponseMalformed extends Malformed {
  readonly ok: false;
}

/** The header fields that the client chooses. */
export interface RequestFrameOptions {
  /** Must be in the API's supported range. Decode the response with the same version. */
  readonly apiVersion: number;
  /** Any 32-bit integer. The broker copies it into the response. */
  readonly correlationId: number;
  /** The name under which the broker reports this client, or null. */
  readonly clientId: string | null;
}

type Direction = "request" | "response";

/**
 * Encodes and decodes the frames of a set of APIs. A frame consists of a four-byte size, a header and the
 * message fields of one version. Trailing bytes are tolerated, because some clients send them.
 */
export class Protocol {
  /** The supported versions, in the order of `apis`. */
  readonly versions: readonly ApiVersionRange[];
  readonly #apis: Partial<typeof APIS>;
  readonly #apisByKey: ReadonlyMap<number, ClientApi>;
  /** Built on first use, because a client uses only a few versions. */
  readonly #codecs = new Map<number, StructCodec>();

  constructor(apis: Partial<typeof APIS>) {
    this.#apis = apis;
    this.versions = (Object.keys(apis) as ClientApi[]).map((api) => {
      const { key, minVersion, maxVersion } = this.#tableOf(api);
      return { api, apiKey: key, minVersion, maxVersion };
    });
    this.#apisByKey = new Map(this.versions.map(({ api, apiKey }) => [apiKey, api]));
  }

  apiOfKey(apiKey: number): ClientApi | null {
    return this.#apisByKey.get(apiKey) ?? null;
  }

  hasVersion(api: ClientApi, version: number): boolean {
    const { minVersion, maxVersion } = this.#tableOf(api);
    return minVersion <= version && version <= maxVersion;
  }

  isFlexible(api: ClientApi, version: number): boolean {
    return version >= this.#tableOf(api).flexibleSince;
  }

  /**
   * The ApiVersions response header is never flexible, because the client reads it before negotiating
   * versions (KIP-511).
   */
  hasResponseTags(api: ClientApi, version: number): boolean {
    return api !== "apiVersions" && this.isFlexible(api, version);
  }

  decodeRequest(frame: Uint8Array): RequestDecoded {
    const reader = new FrameReader(frame);
    readSize(reader);
    const fields = read(reader, REQUEST_HEADER_CODEC) as Omit<RequestHeader, "api"> | null;
    if (fields === null) {
      return { ok: false, kind: "malformed", header: null, ...reader.malformed() };
    }
    const { apiKey, apiVersion, correlationId, clientId } = fields;
    const api = this.apiOfKey(apiKey);
    const header = { apiKey, api, apiVersion, correlationId, clientId };
    if (api === null || !this.hasVersion(api, apiVersion)) {
      return { ok: false, kind: "unsupportedVersion", header };
    }
    if (this.isFlexible(api, apiVersion)) read(reader, TAGS_CODEC);
    const codec = this.#codec(api, "request", apiVersion);
    const request = read(reader, codec) as ClientRequest | null;
    if (request === null) return { ok: false, kind: "malformed", header, ...reader.malformed() };
    return {
      ok: true,
      header,
      request: request.api === "joinGroup" ? withRebalanceTimeout(request, apiVersion) : request,
    };
  }

  encodeResponse(header: RequestHeader, response: ClientResponse): Uint8Array {
    const writer = new ByteWriter("big", sizeHintBytes(response));
    this.#writeResponse(writer, header, response);
    return framed(writer);
  }

  /** The same frame in pieces, among which large byte strings are not copied. */
  encodeResponseParts(header: RequestHeader, response: ClientResponse): readonly Uint8Array[] {
    const writer = new GatheringWriter("big", 256);
    this.#writeResponse(writer, header, response);
    writer.patchU32(0, writer.totalSize - 4);
    return writer.takeParts();
  }

  #writeResponse(writer: ByteWriter, header: RequestHeader, response: ClientResponse): void {
    const { apiVersion, correlationId } = header;
    const { api } = response;
    assert(api === header.api, `cannot send a ${api} response to a ${header.api} request`);
    writer.i32(0);
    write(writer, RESPONSE_HEADER_CODEC, { correlationId });
    if (this.hasResponseTags(api, apiVersion)) write(writer, TAGS_CODEC, {});
    const written = api === "leaveGroup" ? withErrorOfMember(response, apiVersion) : response;
    write(writer, this.#codec(api, "response", apiVersion), written);
  }

  unsupportedVersionResponse(header: RequestHeader, maxVersion: number): Uint8Array {
    const { key: apiKey, minVersion } = this.#tableOf("apiVersions");
    return this.encodeResponse(
      { ...header, apiVersion: 0 },
      {
        api: "apiVersions",
        errorCode: ErrorCode.UNSUPPORTED_VERSION,
        apiKeys: [{ apiKey, minVersion, maxVersion }],
      },
    );
  }

  encodeRequest(request: ClientRequest, options: RequestFrameOptions): Uint8Array {
    const { api } = request;
    const { apiVersion, correlationId, clientId } = options;
    const writer = new ByteWriter("big", sizeHintBytes(request));
    writer.i32(0);
    const apiKey = this.#tableOf(api).key;
    write(writer, REQUEST_HEADER_CODEC, { apiKey, apiVersion, correlationId, clientId });
    if (this.isFlexible(api, apiVersion)) write(writer, TAGS_CODEC, {});
    write(writer, this.#codec(api, "request", apiVersion), request);
    return framed(writer);
  }

  decodeResponse<A extends ClientApi>(
    frame: Uint8Array,
    api: A,
    apiVersion: number,
  ): ResponseDecoded<A> {
    const reader = new FrameReader(frame);
    readSize(reader);
    const header = read(reader, RESPONSE_HEADER_CODEC) as { correlationId: number } | null;
    if (this.hasResponseTags(api, apiVersion)) read(reader, TAGS_CODEC);
    const version = api === "apiVersions" && isUnsupportedVersion(frame) ? 0 : apiVersion;
    const response = read(reader, this.#codec(api, "response", version)) as ResponseOf<A> | null;
    if (header !== null && response !== null) {
      return { ok: true, correlationId: header.correlationId, response };
    }
    return { ok: false, ...reader.malformed() };
  }

  #codec(api: ClientApi, direction: Direction, version: number): StructCodec {
    const id = (version << 9) | (this.#tableOf(api).key << 1) | (direction === "request" ? 0 : 1);
    let codec = this.#codecs.get(id);
    if (codec === undefined) {
      assert(this.hasVersion(api, version), `unsupported ${api} version ${version}`);
      const at = { version, isFlexible: this.isFlexible(api, version), roundsInt64: true };
      const { fields } = this.#tableOf(api)[direction];
      codec = new StructCodec(fields, at, at.isFlexible, { api });
      this.#codecs.set(id, codec);
    }
    return codec;
  }

  #tableOf(api: ClientApi): (typeof APIS)[ClientApi] {
    const table = this.#apis[api];
    assert(table !== undefined, `no schema for ${api}`);
    return table;
  }
}

/** Returns the correlation id of a response frame, or null if the frame is too short. */
export function peekCorrelationId(responseFrame: Uint8Array): number | null {
  const reader = new FrameReader(responseFrame);
  reader.i32();
  const correlationId = reader.i32();
  return reader.failed ? null : correlationId;
}

const REQUEST_HEADER_CODEC = new StructCodec(REQUEST_HEADER, { version: 0, isFlexible: false });
const RESPONSE_HEADER_CODEC = new StructCodec(RESPONSE_HEADER, { version: 0, isFlexible: false });
/** The tagged fields that end a header in flexible versions. None is defined. */
const TAGS_CODEC = new StructCodec({}, { version: 0, isFlexible: true });

/**
 * Whether an ApiVersions response has the error UNSUPPORTED_VERSION, and therefore uses version 0 (KIP-511).
 */
function isUnsupportedVersion(frame: Uint8Array): boolean {
  const reader = new FrameReader(frame);
  reader.skip(8);
  return reader.i16() === ErrorCode.UNSUPPORTED_VERSION;
}

function readSize(reader: FrameReader): void {
  const sizeBytes = reader.i32();
  const restBytes = reader.remaining;
  if (!reader.failed && sizeBytes !== restBytes) {
    reader.reject(`the frame declares ${sizeBytes} bytes, but has ${restBytes}`);
  }
  if (reader.failed) reader.locate(0, ".size");
}

/** Returns the decoded value, or null if this or an earlier read has failed. */
function read(reader: FrameReader, codec: StructCodec): object | null {
  if (reader.failed) return null;
  const value = codec.read(reader);
  return reader.failed ? null : value;
}

function write(writer: ByteWriter, codec: StructCodec, message: object): void {
  // The cast is needed because interfaces have no index signature.
  codec.write(writer, message as Values);
}

function framed(writer: ByteWriter): Uint8Array {
  writer.patchU32(0, writer.size - 4);
  return writer.take();
}

/** An initial capacity that fits the message's records, to avoid copying them as the buffer grows. */
function sizeHintBytes(message: ClientRequest | ClientResponse): number {
  let sizeBytes = 256;
  if (message.api === "produce" || message.api === "fetch") {
    for (const partition of message.partitions) {
      sizeBytes += 64;
      if ("records" in partition) sizeBytes += partition.records?.length ?? 0;
    }
  }
  return sizeBytes;
}
