import { expect, test, vi } from "vitest";
import { nodeId } from "../../base/ids.ts";
import type { RawNode, Snapshot } from "../../raft/index.ts";
import { SnapshotSends } from "./snapshotSends.ts";

test("a snapshot without a response is reported as failed", () => {
  const to = nodeId(2);
  const reportSnapshot = vi.fn();
  const status = () => ({ progress: [{ id: to, state: "snapshot", match: 0 }] });
  const clock = { nowUs: 0 };
  const sends = new SnapshotSends(
    { status, reportSnapshot } as unknown as RawNode,
    clock,
    10,
    null,
  );
  sends.sent(to, { metadata: { index: 5 }, data: new Uint8Array() } as Snapshot);
  clock.nowUs = 11;
  sends.tick();
  expect(reportSnapshot.mock.calls).toEqual([[to, "failed"]]);
});
