import type { Accounts, Login } from "./login.ts";
import type { SecurityOptions } from "./options.ts";
import type { ClusterTls } from "./tls.ts";

/** What a cluster requires of the clients that connect to its ports. */
export interface Security {
  readonly tls: ClusterTls | null;
  readonly needsLogin: boolean;
  startLogin(): Promise<Login>;
}

/** TLS and SASL are loaded on demand, because they would slow down the start of every cluster. */
export async function loadSecurity({ sasl, tls = false }: SecurityOptions): Promise<Security> {
  const accounts: Accounts | null =
    sasl === undefined ? null : await (await import("./login.ts")).createAccounts(sasl);
  return {
    tls: tls === false ? null : new (await import("./tls.ts")).ClusterTls(tls),
    needsLogin: accounts !== null,
    startLogin: async () => new (await import("./login.ts")).Login(accounts),
  };
}
