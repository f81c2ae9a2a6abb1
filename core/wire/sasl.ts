import type { Api } from "./api.ts";
import type { ClientRequest, ClientResponse } from "./apis.ts";
import { apiVersions } from "./apis/apiVersions.ts";
import type { ApiVersionsResponse } from "./apis/apiVersions.ts";
import { Protocol } from "./protocol.ts";
import type { RequestFrameOptions, RequestHeader } from "./protocol.ts";
import { bytes, int16, int64, list, message, nullable, since, string } from "./schema.ts";

/** Kafka's SASL error codes. */
export const SaslError = {
  NONE: 0,
  UNSUPPORTED_SASL_MECHANISM: 33,
  ILLEGAL_SASL_STATE: 34,
  SASL_AUTHENTICATION_FAILED: 58,
} as const;

/** A client chooses its SASL mechanism, such as "PLAIN". */
export interface SaslHandshakeRequest {
  readonly api: "saslHandshake";
  readonly mechanism: string;
}
/** Accepts or rejects the mechanism, and lists those that the host supports. */
export interface SaslHandshakeResponse {
  readonly api: "saslHandshake";
  readonly errorCode: number;
  readonly mechanisms: readonly string[];
}

/** The client's next token, in the format of its mechanism. */
export interface SaslAuthenticateRequest {
  readonly api: "saslAuthenticate";
  readonly authBytes: Uint8Array;
}
/** The host's next token, or a `SaslError` after which it closes the connection. */
export interface SaslAuthenticateResponse {
  readonly api: "saslAuthenticate";
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly authBytes: Uint8Array;
}

const saslHandshake: Api<SaslHandshakeRequest, SaslHandshakeResponse> = {
  key: 17,
  minVersion: 0,
  maxVersion: 1,
  flexibleSince: 2,
  request: message({ mechanism: string }),
  response: message({ errorCode: int16, mechanisms: list(string) }),
};

const saslAuthenticate: Api<SaslAuthenticateRequest, SaslAuthenticateResponse> = {
  key: 36,
  minVersion: 0,
  maxVersion: 2,
  flexibleSince: 2,
  request: message({ authBytes: bytes }),
  response: message({
    errorCode: int16,
    errorMessage: nullable(string),
    authBytes: bytes,
    // Reauthentication (KIP-368) is never required.
    _sessionLifetimeMs: since(1, int64),
  }),
};

/** A request that the host handles itself, because a `Broker` does not authenticate clients. */
export type SaslRequest = SaslHandshakeRequest | SaslAuthenticateRequest;
/** The response to a `SaslRequest`. */
export type SaslResponse = SaslHandshakeResponse | SaslAuthenticateResponse;
export type SaslResponseOf<R extends SaslRequest> = Extract<SaslResponse, Pick<R, "api">>;

/**
 * The APIs that a client may use before it authenticates. Only brokers on real sockets support SASL, so the
 * shared tables lack these schemas and the casts are needed.
 */
const PROTOCOL = new Protocol({ apiVersions, saslHandshake, saslAuthenticate } as object);

const SASL_VERSIONS = PROTOCOL.versions
  .filter(({ api }) => api !== "apiVersions")
  .map(({ apiKey, minVersion, maxVersion }) => ({ apiKey, minVersion, maxVersion }));

/**
 * The versions that our client sends, which are the first to wrap SASL tokens in Kafka requests (KIP-152).
 */
const CLIENT_VERSIONS = { saslHandshake: 1, saslAuthenticate: 0 } as const;

/** The result of `decodeBeforeLogin`. */
export type SaslDecoded =
  | { readonly kind: "apiVersions"; readonly header: RequestHeader }
  | { readonly kind: "sasl"; readonly header: RequestHeader; readonly request: SaslRequest };

/**
 * Decodes a frame from a client that has not authenticated. Pass an "apiVersions" frame to the broker, and respond
 * to a "sasl" request yourself. Returns null for a frame that is malformed or not allowed yet.
 */
export function decodeBeforeLogin(frame: Uint8Array): SaslDecoded | null {
  const decoded = PROTOCOL.decodeRequest(frame);
  const { header } = decoded;
  // The broker checks the version when it handles the request.
  if (header?.api === "apiVersions") return { kind: "apiVersions", header };
  if (!decoded.ok) return null;
  const request = decoded.request as ClientRequest | SaslRequest;
  return { kind: "sasl", header: decoded.header, request: request as SaslRequest };
}

/** Checks only the API key, which follows the frame size. */
export function isSaslRequest(frame: Uint8Array): boolean {
  return frame[4] === 0 && (frame[5] === saslHandshake.key || frame[5] === saslAuthenticate.key);
}

/** Returns the response frame, including its size prefix. `header` comes from `decodeBeforeLogin`. */
export function encodeSaslResponse(header: RequestHeader, response: SaslResponse): Uint8Array {
  return PROTOCOL.encodeResponse(header, response as unknown as ClientResponse);
}

/** Adds the SASL APIs to the broker's ApiVersions response frame, so that the client can discover them. */
export function withSaslVersions(header: RequestHeader, frame: Uint8Array): Uint8Array {
  const decoded = PROTOCOL.decodeResponse(frame, "apiVersions", header.apiVersion);
  if (!decoded.ok || decoded.response.errorCode !== SaslError.NONE) return frame;
  const { response } = decoded;
  return PROTOCOL.encodeResponse(header, {
    ...response,
    apiKeys: [...response.apiKeys, ...SASL_VERSIONS],
  });
}

/** Whether the broker advertises SASL. Apache Kafka does so on every listener. */
export const offersSasl = ({ apiKeys }: ApiVersionsResponse): boolean =>
  apiKeys.some(({ apiKey }) => apiKey === saslHandshake.key);

export function encodeSaslRequest(
  request: SaslRequest,
  options: Omit<RequestFrameOptions, "apiVersion">,
): Uint8Array {
  const apiVersion = CLIENT_VERSIONS[request.api];
  return PROTOCOL.encodeRequest(request as unknown as ClientRequest, { ...options, apiVersion });
}

/** Returns null for a malformed response. */
export function decodeSaslResponse<R extends SaslRequest>(
  frame: Uint8Array,
  { api }: R,
): SaslResponseOf<R> | null {
  const decoded = PROTOCOL.decodeResponse(frame, api as never, CLIENT_VERSIONS[api]);
  return decoded.ok ? decoded.response : null;
}
