import { CommandError } from "../../terminal/commandError.ts";
import { hostAndPort } from "../net/address.ts";
import type { HostValues } from "../settings/hostSettings.ts";
import { isLoopback } from "./security.ts";
import type { SecurityOptions } from "./security.ts";

/** Extracts the security options from a broker's settings. */
export function securityOf(values: HostValues): SecurityOptions {
  const { keystore, truststore, clientCertificates, users } = values;
  if (keystore === undefined && (truststore ?? clientCertificates) !== undefined) {
    throw new CommandError("TLS settings require ssl.keystore.location.", 2);
  }
  const tls = keystore === undefined ? undefined : { keystore, truststore };
  return { tls, clientCertificates, users };
}

/** Returns a warning if the broker is reachable from other machines without authentication or encryption. */
export function exposure(
  addresses: readonly string[],
  { tls, clientCertificates, users }: SecurityOptions,
): string | null {
  const open = addresses.filter((address) => !isLoopback(hostAndPort(address).host)).join();
  if (open === "") return null;
  const isKnown = users !== undefined || clientCertificates === "required";
  if (!isKnown) {
    return `Anyone who can reach ${open} can read and change everything in this cluster.`;
  }
  return tls === undefined
    ? `Traffic to ${open} is not encrypted. Use --tls to prevent eavesdropping.`
    : null;
}
