import { expect, test } from "vitest";
import { nodeId, offset } from "../../../base/index.ts";
import { cleaningEventView } from "./cleaningEventView.ts";
import { plainText } from "../richText.ts";

const AT = { topic: "orders", partition: 0 } as const;

function textOf(event: Parameters<typeof cleaningEventView>[1]): string | null {
  const view = cleaningEventView(nodeId(2), event);
  return view && `${plainText(view.what)} ${plainText(view.why)}`;
}

test("describes retention, segment deletion and compaction", () => {
  const expired = { kind: "recordsExpired", ...AT, toOffset: offset(40) } as const;
  expect(textOf({ ...expired, option: "retention.ms" })).toBe(
    "n2 expired the records in orders-0 before offset 40. " +
      "They are older than the topic's retention.ms.",
  );
  expect(textOf({ ...expired, option: "retention.bytes" })).toContain("has outgrown");
  const range = { ...AT, fromOffset: offset(0), toOffset: offset(40) };
  expect(textOf({ kind: "segmentsDeleted", ...range, segmentCount: 1, sizeBytes: 900 })).toBe(
    "n2 deleted 1 segment of orders-0. " +
      "The log now starts after offset 39, so their records are no longer readable.",
  );
  const records = { recordsBefore: 40, recordsAfter: 5, bytesBefore: 900, bytesAfter: 300 };
  expect(textOf({ kind: "segmentsCompacted", ...range, ...records })).toBe(
    "n2 compacted orders-0: 5 of 40 records remain. " +
      "The rest were superseded by newer records with the same key, up to offset 39.",
  );
  expect(textOf({ kind: "diskFull" })).toBeNull();
});
