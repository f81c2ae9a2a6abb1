import type { Socket } from "node:net";
import { Writable } from "node:stream";
import { expect, test } from "vitest";
import { sizeOfParts } from "../../../base/bytes.ts";
import { ClientChannel } from "./clientChannel.ts";
import { HAS_SEND_QUEUES } from "./sendQueues.ts";

/** Sends the parts of a response, and returns the size of each write to the socket. */
async function writesOf(partSizes: readonly number[]): Promise<number[]> {
  const writes: number[] = [];
  const socket = new Writable({
    writev: (chunks, done) => {
      writes.push(sizeOfParts(chunks.map(({ chunk }) => chunk as Uint8Array)));
      done();
    },
  });
  await new Promise<void>((resolve) => {
    const channel = new ClientChannel(socket as Socket, Number.POSITIVE_INFINITY, {
      take: () => {},
      holds: (unsentBytes) => unsentBytes === 0 && resolve(),
      caughtUp: () => {},
    });
    for (const size of partSizes) channel.send(new Uint8Array(size));
  });
  return writes;
}

test.runIf(HAS_SEND_QUEUES)(
  "writes a response of several full partitions in one call",
  async () => {
    expect(await writesOf([50, 1_000_000, 50, 1_000_000, 50, 1_000_000])).toEqual([3_000_150]);
  },
);

test("writes a larger response in slices", async () => {
  const writes = await writesOf([50, 10_000_000]);
  expect(Math.max(...writes)).toBeLessThanOrEqual(4_194_304);
  expect(writes.reduce((sum, size) => sum + size)).toBe(10_000_050);
});
