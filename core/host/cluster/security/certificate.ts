/**
 * Issues X.509 certificates (RFC 5280), which Node.js can read but not create. The library `@peculiar/x509` 3.2.0 would
 * take 3.6 MB of disk space in 18 packages, and needs a polyfill that changes the global `Reflect` of the user's tests.
 */
import { createHash, generateKeyPairSync, randomBytes, sign, X509Certificate } from "node:crypto";
import type { KeyPairKeyObjectResult } from "node:crypto";
import { realTimeMs } from "../realTimers.ts";

/** In PEM format. */
export interface Certificates {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

interface Party extends KeyPairKeyObjectResult {
  readonly name: Buffer;
  readonly keyId: Buffer;
}

const DAY_MS = 86_400_000;

/** DER tags. */
const BOOLEAN = 0x01;
const INTEGER = 0x02;
const BIT_STRING = 0x03;
const OCTET_STRING = 0x04;
const OBJECT_ID = 0x06;
const UTF8_STRING = 0x0c;
const UTC_TIME = 0x17;
const GENERALIZED_TIME = 0x18;
const SEQUENCE = 0x30;
const SET = 0x31;
/** The tags of a field that is identified by its number, which is added to them. */
const IMPLICIT = 0x80;
const EXPLICIT = 0xa0;

/** Object identifiers, already encoded. */
const OID = {
  commonName: "550403",
  ecdsaWithSha256: "2a8648ce3d040302",
  subjectKeyIdentifier: "551d0e",
  keyUsage: "551d0f",
  subjectAltName: "551d11",
  basicConstraints: "551d13",
  authorityKeyIdentifier: "551d23",
  extendedKeyUsage: "551d25",
  serverAuth: "2b06010505070301",
} as const;

const TRUE = der(BOOLEAN, [0xff]);
/** Key usages, as the number of unused bits followed by the bits. */
const KEY_CERT_SIGN = der(BIT_STRING, [2, 0x04]);
const DIGITAL_SIGNATURE = der(BIT_STRING, [7, 0x80]);

/** Creates a CA and a certificate for the loopback address. The CA's key is discarded, so it can sign no other. */
export function generateCertificates(): Certificates {
  const authority = newParty("Chronik test cluster CA");
  const broker = newParty("Chronik test cluster");
  const dnsName = der(IMPLICIT + 2, Buffer.from("localhost"));
  const ipAddress = der(IMPLICIT + 7, [127, 0, 0, 1]);
  return {
    ca: issue(authority, authority, [
      extension("basicConstraints", der(SEQUENCE, TRUE), true),
      extension("keyUsage", KEY_CERT_SIGN, true),
    ]),
    cert: issue(broker, authority, [
      extension("keyUsage", DIGITAL_SIGNATURE, true),
      extension("extendedKeyUsage", der(SEQUENCE, oid("serverAuth"))),
      extension("subjectAltName", der(SEQUENCE, dnsName, ipAddress)),
    ]),
    key: broker.privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
  };
}

function newParty(commonName: string): Party {
  const keys = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const attribute = der(SEQUENCE, oid("commonName"), der(UTF8_STRING, Buffer.from(commonName)));
  const keyId = createHash("sha256").update(publicKeyOf(keys)).digest().subarray(0, 20);
  return { ...keys, name: der(SEQUENCE, der(SET, attribute)), keyId };
}

function issue(subject: Party, issuer: Party, extensions: readonly Buffer[]): string {
  const algorithm = der(SEQUENCE, oid("ecdsaWithSha256"));
  const version3 = der(EXPLICIT, der(INTEGER, [2]));
  // The first byte keeps the number positive and free of leading zeros.
  const serialNumber = der(INTEGER, [1], randomBytes(15));
  const validity = der(SEQUENCE, time(realTimeMs() - DAY_MS), time(realTimeMs() + 365 * DAY_MS));
  const keyIds = [
    extension("subjectKeyIdentifier", der(OCTET_STRING, subject.keyId)),
    extension("authorityKeyIdentifier", der(SEQUENCE, der(IMPLICIT, issuer.keyId))),
  ];
  const signed = der(
    SEQUENCE,
    version3,
    serialNumber,
    algorithm,
    issuer.name,
    validity,
    subject.name,
    publicKeyOf(subject),
    der(EXPLICIT + 3, der(SEQUENCE, ...keyIds, ...extensions)),
  );
  const signature = der(BIT_STRING, [0], sign("sha256", signed, issuer.privateKey));
  return new X509Certificate(der(SEQUENCE, signed, algorithm, signature)).toString();
}

function publicKeyOf({ publicKey }: KeyPairKeyObjectResult): Buffer {
  return publicKey.export({ type: "spki", format: "der" });
}

function extension(name: keyof typeof OID, value: Buffer, isCritical = false): Buffer {
  return der(SEQUENCE, oid(name), isCritical ? TRUE : [], der(OCTET_STRING, value));
}

function oid(name: keyof typeof OID): Buffer {
  return der(OBJECT_ID, Buffer.from(OID[name], "hex"));
}

/** Years before 2050 must be written with two digits. */
function time(ms: number): Buffer {
  const text = new Date(ms).toISOString().replace(/[-:T]|\.\d+/g, "");
  return text < "2050"
    ? der(UTC_TIME, Buffer.from(text.slice(2)))
    : der(GENERALIZED_TIME, Buffer.from(text));
}

/** Encodes a value of less than 64 KiB. */
function der(tag: number, ...parts: readonly (Uint8Array | readonly number[])[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Uint8Array.from(part)));
  const { length } = content;
  const long = length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Uint8Array.of(tag, ...(length < 0x80 ? [length] : long)), content]);
}
