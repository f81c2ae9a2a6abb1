import dns from "node:dns";
import type { SrvRecord } from "node:dns";

const QUERY_TIMEOUT_MS = 2_000;
/** More than any port or the ordinal in a host name has. */
const DIGITS_MAX = 20;

/** Resolves to the records' addresses, or rejects with the error of `node:dns`, also if `signal` aborts. */
export async function resolveAddresses(name: string, signal: AbortSignal): Promise<string[]> {
  // Only the queries of a separate resolver can be canceled.
  const resolver = new dns.promises.Resolver({ timeout: QUERY_TIMEOUT_MS, tries: 1 });
  resolver.setServers(dns.getServers());
  const cancel = (): void => resolver.cancel();
  signal.addEventListener("abort", cancel);
  try {
    return addressesOf(await resolver.resolveSrv(name));
  } finally {
    signal.removeEventListener("abort", cancel);
  }
}

/** The distinct addresses, in an order that depends on neither the response nor the locale, with n9 before n10. */
export function addressesOf(records: readonly Pick<SrvRecord, "name" | "port">[]): string[] {
  // The target "." means that the service is not available (RFC 2782).
  const usable = records.filter(({ name, port }) => /^[\w-][\w.-]*$/.test(name) && port > 0);
  const addresses = new Set(usable.map(({ name, port }) => normalized(`${name}:${port}`)));
  return [...addresses].sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1));
}

/** DNS ignores case, and a certificate names its host without the final dot. */
export const normalized = (address: string): string => address.toLowerCase().replace(".:", ":");

const sortKey = (address: string): string =>
  `${address.replace(":", " ").replaceAll(/\d+/g, (digits) => digits.padStart(DIGITS_MAX, "0"))} ${address}`;
