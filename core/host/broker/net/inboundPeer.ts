import { decodePeerMessage } from "../../../broker/index.ts";
import type { PeerMessage } from "../../../broker/index.ts";
import { tooOld } from "./handshake.ts";
import type { Handshake, HandshakeReceiver } from "./handshake.ts";
import { PING } from "./signsOfLife.ts";

/** Why a connection must be closed. `REPORTED` if the log already has the reason. */
export type Closing = string | typeof REPORTED;
export const REPORTED: unique symbol = Symbol("reported");

export interface PeerReceiver extends HandshakeReceiver {
  peerMessage(from: number, message: PeerMessage): void;
}

/** Delivers the frames of an admitted broker. Returns null while its connection may stay open. */
export function receivePeerFrames(
  receiver: PeerReceiver,
  handshake: Handshake,
  frames: readonly Uint8Array[],
): Closing | null {
  const { from } = handshake;
  // The version may have risen since the handshake, while the peer was waiting to be added.
  const rejection = tooOld(from, handshake, receiver.metadataVersion);
  if (rejection !== null) {
    receiver.introduced(handshake, rejection);
    return REPORTED;
  }
  for (const frame of frames) {
    if (frame.length === PING.length && handshake.acknowledge === true) continue;
    const decoded = decodePeerMessage(frame);
    if (!decoded.ok) return `Invalid message from n${from}. ${decoded.reason}`;
    const { message } = decoded;
    // Only this shows that a broker of 0.7.0 has a wrong address, and the close makes it look that up again.
    if (message.kind === "raft" && message.message.to !== receiver.id) {
      receiver.misdirected(from, message.message.to);
      return REPORTED;
    }
    receiver.peerMessage(from, message);
  }
  return null;
}
