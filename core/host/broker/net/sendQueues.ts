import { readFile } from "node:fs/promises";
import { SocketAddress } from "node:net";
import type { Socket } from "node:net";
import { groupBy } from "../../../base/maps.ts";

/** Node.js has no API for a socket's send queue, but Linux lists it in a file. */
export const HAS_SEND_QUEUES: boolean = process.platform === "linux";

const TABLES = ["/proc/self/net/tcp", "/proc/self/net/tcp6"];
/** The local address and port, the remote ones, and the send queue, in hexadecimal. */
const ROW = /^ *\d+: (\w+):(\w+) (\w+):(\w+) \w+ (\w+):/gm;

/** Returns the bytes that the kernel holds for each socket until the peer acknowledges them, where it reports them. */
export async function readSendQueues(sockets: readonly Socket[]): Promise<Map<Socket, number>> {
  const byPorts = groupBy(sockets, ({ localPort, remotePort }) => `${localPort} ${remotePort}`);
  const queues = new Map<Socket, number>();
  for (const path of HAS_SEND_QUEUES ? TABLES : []) {
    const table = await readFile(path, "latin1").catch(() => "");
    for (const [, local, localPort, remote, remotePort, bytes] of table.matchAll(ROW)) {
      const socket = byPorts
        .get(`${numberOf(localPort!)} ${numberOf(remotePort!)}`)
        ?.find((one) => matches(local!, one.localAddress) && matches(remote!, one.remoteAddress));
      if (socket !== undefined) queues.set(socket, numberOf(bytes!));
    }
  }
  return queues;
}

const numberOf = (hex: string): number => Number.parseInt(hex, 16);

/** Linux prints an address as 32-bit words in the machine's byte order, and without its zone. */
function matches(hex: string, address: string | undefined): boolean {
  const bytes = Buffer.from(Uint32Array.from(hex.match(/.{8}/g)!, numberOf).buffer);
  if (bytes.length === 4) return bytes.join(".") === address;
  const groups = bytes.toString("hex").match(/.{4}/g)!.join(":");
  return new SocketAddress({ address: groups, family: "ipv6" }).address === address?.split("%")[0];
}
