import { X509Certificate } from "node:crypto";
import type { Socket } from "node:net";
import { createSecureContext, TLSSocket } from "node:tls";
import type { SecureContext } from "node:tls";
import { generateCertificates } from "./certificate.ts";
import type { Certificates } from "./certificate.ts";
import { pemText } from "./options.ts";
import type { TlsOptions } from "./options.ts";

/** All clusters of a process share one CA, so that a client configuration can outlive a cluster. */
let generated: Certificates | null = null;

/** The server side of TLS for all brokers of a cluster. */
export class ClusterTls {
  /** The certificate that clients must trust, in PEM format. */
  readonly ca: string;
  readonly #context: SecureContext;
  /** The likely reason why a client gave up during the handshake. */
  readonly #whyDistrusted: string;

  /** @throws TypeError if the certificate or key is unusable. */
  constructor(options: true | TlsOptions) {
    const given = options === true ? (generated ??= generateCertificates()) : options;
    const [cert, key] = [pemText(given.cert), pemText(given.key)];
    this.ca = pemText(given.ca ?? cert);
    try {
      this.#context = createSecureContext({ cert, key, ca: this.ca });
      const isForLoopback = new X509Certificate(cert).checkIP("127.0.0.1") !== undefined;
      this.#whyDistrusted = isForLoopback
        ? "The client probably does not trust the cluster's certificate. Pass cluster.ca as its ca option."
        : "The certificate in the tls option is not valid for 127.0.0.1. Add that address to it, or use tls: true.";
    } catch (error) {
      const { message } = error as Error;
      throw new TypeError(
        `startCluster() option tls: cert and key must be a certificate and its unencrypted private key (${message}).`,
        { cause: error },
      );
    }
  }

  /** Returns the decrypted socket. `failed` is called if the handshake does not complete. */
  accept(socket: Socket, failed: (reason: string) => void): Socket {
    const secured = new TLSSocket(socket, { isServer: true, secureContext: this.#context });
    let reason = this.#whyDistrusted;
    const closed = (): void => failed(reason);
    secured.on("error", (error: Error & { readonly reason?: string }) => {
      // An alert comes from the client. Other OpenSSL errors are the server's own objections.
      if (error.reason === undefined || error.reason.includes("alert")) return;
      reason = `The TLS handshake failed: ${error.reason}. The cluster needs TLS 1.2 or later.`;
    });
    secured.once("close", closed).once("secure", () => secured.off("close", closed));
    return secured;
  }
}
