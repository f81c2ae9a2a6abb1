/** A snapshot travels in pieces on a connection of its own, so that heartbeats do not wait behind it. */
import type { Socket } from "node:net";
import { NO_BYTES, uninitializedBytes } from "../../base/bytes.ts";
import { decodeMessage, encodeMessage } from "../../raft/index.ts";
import type { Message, Snapshot } from "../../raft/index.ts";
import { peerFrame } from "../broker/net/peerFrame.ts";
import type { Reader } from "./connections.ts";

const PIECE_BYTES = 262_144;

/** Sends the data, and then the message without it. Only one piece at a time is copied. */
export function writeSnapshot(
  socket: Socket,
  message: Message,
  { metadata, data }: Snapshot,
): void {
  const writeFrom = (from: number): void => {
    const piece = data.subarray(from, from + PIECE_BYTES);
    if (piece.length === 0) {
      const snapshot = { metadata, data: NO_BYTES };
      return void socket.write(peerFrame(encodeMessage({ ...message, snapshot })));
    }
    // A write can finish synchronously, and timers must still get their turn.
    socket.write(
      peerFrame(piece),
      (error) => error || setImmediate(writeFrom, from + piece.length),
    );
  };
  writeFrom(0);
}

/** Reassembles the message, delivers it, and confirms that with an empty frame. */
export function snapshotReader(
  socket: Socket,
  sizeBytes: number,
  deliver: (message: Message) => void,
): Reader {
  const data = uninitializedBytes(sizeBytes);
  let received = 0;
  return (payload) => {
    if (received + payload.length <= sizeBytes) {
      data.set(payload, received);
      received += payload.length;
      return;
    }
    const message = decodeMessage(payload);
    if (received < sizeBytes || "error" in message || message.snapshot === null)
      return void socket.destroy();
    deliver({ ...message, snapshot: { ...message.snapshot, data } });
    socket.end(peerFrame(NO_BYTES));
  };
}
