import { nodeId, observeBroker } from "../../broker/index.ts";
import type { Broker, DiskMark } from "../../broker/index.ts";
import { recover } from "../../broker/storage/recover.ts";
import { BrokerLoop } from "./brokerLoop.ts";
import { brokerConfigOf, claimOf } from "./brokerOptions.ts";
import type { BrokerOptions } from "./brokerOptions.ts";
import { nowUs } from "./clock.ts";
import { handOver } from "./controlledShutdown.ts";
import { describeHost } from "./describeHost.ts";
import { DataDirectory } from "./disk/dataDirectory.ts";
import { DataDirectoryError } from "./disk/dataDirectoryError.ts";
import { FileDisk } from "./disk/fileDisk.ts";
import { MarksFile } from "./disk/marksFile.ts";
import { recoverInSlices } from "./disk/recoverInSlices.ts";
import { recoveryProblem } from "./disk/recoveryProblem.ts";
import { Membership } from "./membership.ts";
import { enableCompiledFields } from "./net/compiledFields.ts";
import { Listener } from "./net/listener.ts";
import type { ListenerHost } from "./net/listener.ts";
import { PeerLinks } from "./net/peerLinks.ts";
import { Security } from "./security/security.ts";
import { enableSimdCrc32c } from "./simdCrc32c.ts";

const ADMIN_TIMEOUT_MS = 5_000;
const RECOVERING = "The broker is reading its data directory.";

export interface RunningBroker {
  /** Resolves once the cluster has registered this incarnation, and the broker has caught up. */
  readonly ready: Promise<void>;
  /** Resolves when the broker has stopped: to null after a requested stop, otherwise to the fatal error. */
  readonly stopped: Promise<string | null>;
  stop(): Promise<void>;
  /**
   * Transfers leadership of the broker's partitions to other brokers, then stops (Kafka's controlled
   * shutdown).
   */
  handOverAndStop(): Promise<void>;
}

/** Runs one broker on real files and sockets. */
export async function runBroker(options: BrokerOptions): Promise<RunningBroker> {
  enableSimdCrc32c();
  enableCompiledFields();
  const security = new Security(options.security ?? {});
  const directory = await DataDirectory.open(options.folder, claimOf(options));
  const host = new BrokerHost(options, security, directory);
  await host.start();
  return host;
}

function assertionText({ message, stack = message }: Error): string {
  const advice = "This is a bug in Chronik. Restart the broker, and report this message.";
  return `An assertion failed, so the broker stopped before it wrote anything more. ${advice}\n${stack}`;
}

/** Owns a broker's files and sockets, from startup to shutdown. */
class BrokerHost implements RunningBroker {
  readonly ready: Promise<void>;
  readonly stopped: Promise<string | null>;
  readonly #options: BrokerOptions;
  readonly #security: Security;
  readonly #directory: DataDirectory;
  readonly #membership: Membership;
  readonly #links: PeerLinks;
  readonly #loop: BrokerLoop;
  #end: (reason: string | null) => void = () => {};
  /** Null once it has been called. */
  #becomeReady: (() => void) | null = null;
  #disk: FileDisk | null = null;
  #marks: MarksFile | null = null;
  #listener: Listener | null = null;
  /** The restart in progress, which a stop waits for. */
  #restarting: Promise<void> = Promise.resolve();
  #stopping: Promise<void> | null = null;

  constructor(options: BrokerOptions, security: Security, directory: DataDirectory) {
    this.#options = options;
    this.#security = security;
    this.#directory = directory;
    const membership = new Membership(options, directory, {
      restart: (broker, change) => this.#restart(broker, change),
      fail: (reason) => void this.#stop(reason),
      warn: (event, text) => this.#warn(event, text),
    });
    this.#membership = membership;
    this.#links = new PeerLinks({
      handshake: () => membership.handshake,
      credentials: () => security.credentials,
      addressOf: (peer) => membership.peers.addressOf(peer),
      described: (peer, cluster) => membership.described(this.#loop.broker, peer, cluster),
      log: options.log,
    });
    this.#loop = new BrokerLoop({
      peers: membership.peers,
      links: this.#links,
      observer: options.observer,
      stepped: (broker) => this.#stepped(broker),
    });
    this.stopped = new Promise((resolve) => (this.#end = resolve));
    this.ready = new Promise((resolve) => (this.#becomeReady = resolve));
  }

  async start(): Promise<void> {
    const { id, addresses, limits, listenAt = [addresses[id - 1] ?? ""] } = this.#options;
    try {
      this.#listener = await Listener.open(listenAt, this.#listenerHost(), this.#security, limits);
      this.#marks = await MarksFile.open(this.#directory.path, ({ message }) =>
        this.#warn("diskMarksNotSaved", `Cannot save the disk marks: ${message}.`),
      );
      await this.#boot(this.#marks.saved);
    } catch (error) {
      await this.#stop(null);
      throw error;
    }
  }

  async stop(): Promise<void> {
    await this.#stop(null);
  }

  async handOverAndStop(): Promise<void> {
    const { broker } = this.#loop;
    if (broker !== null) await handOver(broker, (input) => this.#loop.submit(input));
    await this.#stop(null);
  }

  #listenerHost(): ListenerHost {
    const { id, addresses, log } = this.#options;
    const [loop, membership] = [this.#loop, this.#membership];
    return {
      get cluster() {
        return membership.description;
      },
      id,
      clientFrame: (connection, frame, address) => {
        // Recovery can take minutes, during which other brokers can serve the client.
        if (loop.broker === null && addresses.length > 1) {
          return this.#listener?.refuse(connection, RECOVERING);
        }
        loop.submit({ kind: "clientFrame", connection, frame, address });
        // During recovery, buffer at most one frame per client.
        if (loop.broker === null) this.#listener?.pause(connection, "start");
      },
      adminCommand: (connection, command) =>
        loop.submit({
          kind: "adminRequest",
          connection,
          correlationId: 0,
          request: { api: "admin", command, timeoutMs: ADMIN_TIMEOUT_MS },
        }),
      observe: () => loop.broker && observeBroker(loop.broker, loop.startedAtUs, nowUs()),
      clientLeft: (connection) => loop.submit({ kind: "clientDisconnected", connection }),
      peerConnected: (from, address) => this.#links.announced(from, address),
      peerMessage: (from, message) =>
        loop.submit({ kind: "peerMessage", from: nodeId(from), message }),
      log,
    };
  }

  /** Recovers a broker from the data directory, and starts it. */
  async #boot(diskMarks: readonly DiskMark[]): Promise<void> {
    const directory = this.#directory;
    const { disk, image } = await FileDisk.open(directory.path, this.#options.files);
    this.#disk = disk;
    disk.onCompletion = (completion) => this.#loop.submit({ kind: "diskCompletion", completion });
    const planned = brokerConfigOf(this.#options, directory.identity, diskMarks, (peer) =>
      this.#membership.peers.addressOf(peer),
    );
    const recovery = await recoverInSlices(recover(planned, image));
    const problem = recoveryProblem(directory.path, planned, recovery);
    if (problem !== null) throw new DataDirectoryError(problem);
    this.#options.observer?.recovered?.(recovery, this.#security);
    await directory.save();
    const { diskId } = directory;
    const host = describeHost(directory.path, this.#security);
    const config = { ...planned, host, ...(diskId !== undefined && { diskId }) };
    this.#loop.start(config, recovery, disk, this.#listener!);
  }

  #stepped(broker: Broker): void {
    if (this.#becomeReady !== null && broker.isInService) {
      this.#becomeReady();
      this.#becomeReady = null;
    }
    this.#marks?.update(broker.diskMarks);
    this.#membership.metadataApplied(broker);
    const { stopped, failedAssertion, nextGeneration } = broker;
    if (failedAssertion !== null) void this.#stop(assertionText(failedAssertion));
    else if (stopped !== null) void this.#stop(stopped);
    else if (nextGeneration !== null) this.#membership.replaceDisk(broker, nextGeneration);
  }

  #restart({ diskMarks }: Broker, change: () => Promise<void>): void {
    this.#loop.halt();
    const restart = async (): Promise<void> => {
      await this.#disk?.close();
      this.#listener?.disconnectClients();
      this.#loop.discardInputs();
      await change();
      await this.#boot(diskMarks);
    };
    this.#restarting = restart().catch(({ message }: Error) => void this.#stop(message));
  }

  #warn(event: string, text: string): void {
    const { log, warn = (_, message) => log(message) } = this.#options;
    warn(event, text);
  }

  #stop(reason: string | null): Promise<void> {
    this.#stopping ??= this.#close(this.#loop.broker?.diskMarks).then(() => this.#end(reason));
    return this.#stopping;
  }

  async #close(diskMarks: readonly DiskMark[] | undefined): Promise<void> {
    this.#loop.halt();
    await this.#restarting;
    this.#loop.halt();
    this.#links.close();
    await this.#listener?.close();
    await this.#disk?.close();
    await this.#marks?.close(diskMarks);
    await this.#directory.close();
  }
}
