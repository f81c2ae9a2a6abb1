import { expect, test } from "vitest";
import type { ApiVersionsResponse } from "../../wire/index.ts";
import type { SaslRequest, SaslResponseOf } from "../../wire/sasl.ts";
import { SaslError } from "../../wire/sasl.ts";
import { authenticate } from "./saslClient.ts";

const offered: ApiVersionsResponse = {
  api: "apiVersions",
  errorCode: 0,
  apiKeys: [{ apiKey: 17, minVersion: 0, maxVersion: 1 }],
};

/**
 * Authenticates against a fake broker that returns this handshake error and accepts any proof. Resolves to
 * the client's error.
 */
function tried(
  errorCode: number,
  mechanisms: readonly string[] = [],
  iterations = 4_096,
  onToken: (text: string) => void = () => {},
): Promise<string | null> {
  let nonce = "";
  const answer = (request: SaslRequest) => {
    if (request.api === "saslHandshake") return { ...request, errorCode, mechanisms };
    const text = Buffer.from(request.authBytes).toString();
    onToken(text);
    nonce ||= /r=(.*)/.exec(text)![1]!;
    const token = text.startsWith("n")
      ? `r=${nonce}x,s=c2FsdA==,i=${iterations}`
      : "v=c2lnbmF0dXJl";
    return { ...request, errorCode: 0, errorMessage: null, authBytes: Buffer.from(token) };
  };
  const send = async <R extends SaslRequest>(request: R): Promise<SaslResponseOf<R>> =>
    answer(request) as unknown as SaslResponseOf<R>;
  return authenticate({ user: "alice", password: "secret" }, offered, send);
}

test.each([
  ["does not know the password", SaslError.NONE, /SCRAM signature is invalid/],
  [
    "does not use SASL, as Apache Kafka reports it",
    SaslError.ILLEGAL_SASL_STATE,
    /does not use authentication/,
  ],
  [
    "supports only other mechanisms",
    SaslError.UNSUPPORTED_SASL_MECHANISM,
    /supports PLAIN, but not SCRAM/,
  ],
])("rejects a broker that %s", async (_, errorCode, reason) => {
  expect(await tried(errorCode, ["PLAIN"])).toMatch(reason);
});

test("sends no proof if the challenge has too few iterations", async () => {
  const sent: string[] = [];
  expect(await tried(SaslError.NONE, [], 1, (text) => sent.push(text))).toMatch(/too weak/);
  expect(sent.some((text) => text.includes("p="))).toBe(false);
});
