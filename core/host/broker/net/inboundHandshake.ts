import type { Socket } from "node:net";
import {
  identityProblem,
  incompatibilityOf,
  misdirection,
  OWN_RELEASE,
  readHandshake,
} from "./handshake.ts";
import type { HandshakeReceiver, Handshake, Proof, HandshakeResponse } from "./handshake.ts";
import { readJsonPeerFrame } from "../../net/peerFrame.ts";
import { hostAndPort } from "../../net/address.ts";
import { peerCertificateProblem } from "../../net/security/brokerSocket.ts";
import type { ScramServer } from "../../net/security/scram.ts";
import type { Security } from "../../net/security/security.ts";
import { BROKERS } from "../../net/security/users.ts";

const PASSWORD_REQUIRED = "Authentication is required. Use --user NAME or --users FILE.";
const WRONG_PASSWORD = "Authentication failed: the user is unknown or the password is wrong.";
const WRONG_BROKER_SECRET =
  "Authentication failed: the users files differ. Copy the same users file to every broker.";

/** The receiving side of the handshake with another broker or an admin client. */
export class InboundHandshake {
  readonly #receiver: HandshakeReceiver;
  readonly #security: Security;
  readonly #socket: Socket;
  readonly #scram: ScramServer | null;
  #handshake: Handshake | null = null;
  #isAdmitted = false;
  #isReported = false;

  constructor(receiver: HandshakeReceiver, security: Security, socket: Socket) {
    this.#receiver = receiver;
    this.#security = security;
    this.#socket = socket;
    this.#scram = security.handshakeLogin(socket);
  }

  /** The handshake of the admitted peer; null until it is admitted. */
  get admitted(): Handshake | null {
    return this.#isAdmitted ? this.#handshake : null;
  }

  /** Whether the receiver has been told the outcome, so that a rejection needs no other line in the log. */
  get isReported(): boolean {
    return this.#isReported;
  }

  /** Responds to a handshake frame; null if the frame is not a handshake. */
  respond(frame: Uint8Array): HandshakeResponse | null {
    if (this.#handshake !== null) return this.#checkProof(frame, this.#handshake);
    const handshake = readHandshake(frame);
    if (handshake === null) return null;
    this.#handshake = handshake;
    if (this.#scram === null) return this.#admit(handshake);
    const challenge = this.#scram.challenge(handshake.scram ?? "");
    return challenge === null
      ? { refusal: PASSWORD_REQUIRED }
      : { refusal: null, scram: challenge };
  }

  #checkProof(frame: Uint8Array, handshake: Handshake): HandshakeResponse {
    const { scram: proof } = Object(readJsonPeerFrame(frame)) as Partial<Proof>;
    const signature = this.#scram?.check(typeof proof === "string" ? proof : "") ?? null;
    const user = this.#scram?.user ?? "";
    const needsBrokerSecret = handshake.role === "broker" || user === BROKERS;
    if (signature === null || (needsBrokerSecret && user !== BROKERS)) {
      return { refusal: needsBrokerSecret ? WRONG_BROKER_SECRET : WRONG_PASSWORD };
    }
    return { ...this.#admit(handshake), scram: signature };
  }

  /**
   * Runs after the password check. Nothing about the cluster may be revealed before the certificate check
   * passes.
   */
  #admit(handshake: Handshake): HandshakeResponse {
    const response =
      handshake.role === "admin"
        ? { refusal: null, cluster: this.#receiver.cluster }
        : this.#toBroker(handshake);
    this.#isAdmitted = response.refusal === null;
    return response;
  }

  #toBroker(handshake: Handshake): HandshakeResponse {
    const untrusted = this.#trustProblem(handshake);
    if (untrusted !== null) return { refusal: untrusted };
    const receiver = this.#receiver;
    const foreign = identityProblem(handshake, receiver);
    const hostProblem = this.#hostProblem(handshake);
    if (hostProblem !== null) return { refusal: foreign ?? hostProblem };
    const { cluster, id } = receiver;
    const { from, to = id } = handshake;
    const own = { cluster, id };
    if (foreign !== null) return { refusal: foreign, ...own };
    this.#isReported = true;
    if (to !== id) {
      receiver.misdirected(from, to);
      return { refusal: misdirection(from, to, id), ...own };
    }
    const refusal = incompatibilityOf(handshake, receiver);
    receiver.introduced(handshake, refusal);
    if (refusal !== null) return { refusal, ...own };
    return { refusal, ...own, ...OWN_RELEASE };
  }

  #trustProblem({ from }: Handshake): string | null {
    const problem = peerCertificateProblem(this.#socket);
    return problem === null ? null : `n${from}'s certificate was rejected: ${problem}.`;
  }

  #hostProblem({ from, address = "" }: Handshake): string | null {
    const { cluster } = this.#receiver;
    const registered = cluster.registrations.find(({ id }) => id === from);
    // An unknown broker may only send a join request (`ClusterPeers.admitted`), and a removed one may return anywhere.
    const listed = registered?.isVacant === true ? "" : cluster.addresses[from - 1];
    const { host } = hostAndPort(listed || address);
    const hosts = registered?.address ? [host, hostAndPort(registered.address).host] : [host];
    if (hosts.some((one) => this.#security.isBrokerAt(one, this.#socket))) return null;
    return `n${from}'s certificate was rejected: it is not valid for host ${host}.`;
  }
}
