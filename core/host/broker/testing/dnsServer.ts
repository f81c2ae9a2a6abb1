import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

/** Node.js sends only SRV queries to the servers of `setServers`, so this redirects the lookups of hosts too. */
const redirectTo = (server: string): string => `
  import dns from "node:dns";
  import { syncBuiltinESMExports } from "node:module";
  import { isIP } from "node:net";
  dns.setServers(["${server}"]);
  dns.lookup = (host, options, done = options) => {
    const found = (address) =>
      options.all ? done(null, [{ address, family: isIP(address) }]) : done(null, address, isIP(address));
    if (isIP(host)) return process.nextTick(found, host);
    dns.resolve4(host, (error, addresses) =>
      error ? done(Object.assign(error, { syscall: "getaddrinfo" })) : found(addresses[0]),
    );
  };
  syncBuiltinESMExports();`;

/** dnsmasq on loopback. It serves the domain "test", and has no upstream server. */
export class DnsServer {
  /** With this option, a Node.js process sends all its lookups to this server. */
  readonly nodeOption: string;
  /** The queries since the last `serve`, such as "query[SRV] _kafka._tcp.test". */
  queries: string[] = [];
  readonly #program: string;
  readonly #port: number;
  #process: ChildProcess | null = null;

  constructor(program: string, port: number) {
    this.#program = program;
    this.#port = port;
    this.nodeOption = `--import=data:text/javascript,${encodeURIComponent(redirectTo(`127.0.0.1:${port}`))}`;
  }

  /** Replaces all records. `services` has the "HOST:PORT" targets of each SRV name, and `hosts` resolve to 127.0.0.1. */
  async serve(
    services: Readonly<Record<string, readonly string[]>>,
    hosts: readonly string[],
  ): Promise<void> {
    await this.stop();
    const options = [
      "--no-daemon",
      "--conf-file=/dev/null",
      "--no-resolv",
      "--no-hosts",
      "--local=/test/",
      "--bind-interfaces",
      "--listen-address=127.0.0.1",
      `--port=${this.#port}`,
      "--log-queries",
      ...hosts.map((host) => `--host-record=${host},127.0.0.1`),
      ...Object.entries(services).flatMap(([name, targets]) =>
        targets.map((target, at) => `--srv-host=${name},${target.replace(":", ",")},${at}`),
      ),
    ];
    const server = spawn(this.#program, options, { stdio: ["ignore", "ignore", "pipe"] });
    this.#process = server;
    this.queries = [];
    let last = "";
    await new Promise((resolve, reject) => {
      createInterface({ input: server.stderr }).on("line", (line) => {
        last = line;
        if (line.includes("started")) resolve(null);
        this.queries.push(...(/query\[\w+\] \S+/.exec(line) ?? []));
      });
      server
        .once("error", reject)
        .once("close", () => reject(new Error(`dnsmasq exited: ${last}`)));
    });
  }

  /** The server receives queries, but does not respond until it is replaced. */
  freeze(): void {
    this.#process?.kill("SIGSTOP");
  }

  async stop(): Promise<void> {
    const server = this.#process;
    this.#process = null;
    if (server?.kill("SIGKILL") === true) await once(server, "close");
  }
}
