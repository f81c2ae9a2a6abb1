import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { networkInterfaces } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { HAS_SEND_QUEUES, readSendQueues } from "./sendQueues.ts";

const hasIpv6 = Object.values(networkInterfaces()).some((all) =>
  all?.some(({ address }) => address === "::1"),
);

test.runIf(HAS_SEND_QUEUES).for([
  ["IPv4", "127.0.0.1", "127.0.0.1"],
  ["IPv6", "::1", "::1"],
  ["IPv4 on a dual-stack socket", "::ffff:127.0.0.1", "127.0.0.1"],
] as const)("reads each connection's send queue over %s", async ([, own, host], { skip }) => {
  if (own.includes(":") && !hasIpv6) skip();
  const server = createServer().listen(0, own);
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const accept = async (): Promise<Socket> => {
    const client = connect((server.address() as AddressInfo).port, host);
    const [socket] = (await once(server, "connection")) as [Socket];
    onTestFinished(() => [socket, client].forEach((one) => one.destroy()));
    return socket;
  };
  const [idle, full] = [await accept(), await accept()];
  full.write(new Uint8Array(20_000_000));
  const queues = await readSendQueues([idle, full]);
  expect(queues.get(idle)).toBe(0);
  expect(queues.get(full)).toBeGreaterThan(0);
});
