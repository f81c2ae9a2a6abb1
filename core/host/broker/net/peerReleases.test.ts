import { once } from "node:events";
import { createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { nodeId } from "../../../base/ids.ts";
import type { PeerMessage } from "../../../broker/index.ts";
import { nodesOf } from "../../../broker/testing/metadataOf.ts";
import { NO_CREDENTIALS } from "../../net/security/security.ts";
import { handshakeOf, OWN_RELEASE } from "./handshake.ts";
import { jsonPeerFrame } from "../../net/peerFrame.ts";
import { PeerLinks } from "./peerLinks.ts";
import { PeerReleases } from "./peerReleases.ts";

const MESSAGE: PeerMessage = {
  kind: "request",
  correlationId: 1,
  generation: 0,
  request: { api: "diskStatus" },
};

function watched(): { readonly releases: PeerReleases; readonly warnings: string[] } {
  const warnings: string[] = [];
  return { releases: new PeerReleases(1, (text) => void warnings.push(text)), warnings };
}

test("a rejection is logged once, and ends when the peer is accepted or has been silent", () => {
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const { releases, warnings } = watched();
  for (const direction of ["inbound", "outbound", "inbound"] as const) {
    releases.met(2, direction, "0.6.0", "n2 is too old.");
  }
  releases.met(3, "inbound", "0.6.0", "n3 is too old.");
  expect(warnings).toEqual(["n2 is too old.", "n3 is too old."]);
  releases.met(3, "inbound", "0.8.0", null);
  expect(releases.rejections()).toEqual(["n2 is too old."]);
  now.mockReturnValue(60_000);
  expect(releases.rejections()).toEqual([]);
});

test("the status lists the release in each broker's latest handshake", () => {
  const { releases } = watched();
  for (const release of ["0.9.0", "0.8.0"]) releases.met(2, "inbound", release, null);
  releases.met(9, "inbound", "0.8.0", null);
  const result = { facts: [], columns: [], rows: [] };
  const response = {
    api: "admin",
    errorCode: 0,
    errorMessage: null,
    controllerId: nodeId(1),
    result,
  } as const;
  expect(releases.status(response, nodesOf(3)).result?.facts).toEqual([
    { name: "metadata version", value: 3 },
    { name: "releases", value: `n1 ${OWN_RELEASE.release}, n2 0.8.0, n3 unknown` },
  ]);
});

test("a broker of 0.8.0 gets no messages, although it accepts the handshake", async () => {
  const received = { bytes: 0, closes: 0 };
  const server = createServer((socket: Socket) => {
    socket.on("error", () => {}).on("close", () => received.closes++);
    // The handshake ends with the closing brace of its JSON.
    let isAccepted = false;
    socket.on("data", (chunk: Buffer) => {
      if (isAccepted) received.bytes += chunk.length;
      else if ((isAccepted = chunk.includes("}")))
        socket.write(jsonPeerFrame({ refusal: null, id: 2, release: "0.8.0", metadataVersion: 2 }));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { releases, warnings } = watched();
  const links = new PeerLinks({
    handshake: () => handshakeOf("broker", "cluster", 1),
    credentials: () => NO_CREDENTIALS,
    addressOf: () => `127.0.0.1:${(server.address() as AddressInfo).port}`,
    described: () => false,
    releases,
    silenceLimitMs: 3_000,
    unreachable: () => {},
  });
  onTestFinished(() => (links.close(), void server.close()));
  const isRejectedOrServed = (): boolean => received.closes >= 2 || received.bytes > 0;
  await expect.poll(() => (links.send(2, MESSAGE), isRejectedOrServed())).toBe(true);
  expect(received.bytes).toBe(0);
  expect(warnings).toEqual([expect.stringMatching(/^n2 runs release 0\.8\.0, which is too old/)]);
});
