import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { WorldView } from "@chronik/core/view";
import { reuse } from "@chronik/core/view";
import { scaled } from "../../core/base/testScale.contract.ts";
import { DeltaView, LEFT_OUT } from "./deltaView.ts";

/** A small set of values makes views overlap heavily. */
const few = fc.constantFrom(0, 1, 1, -36, 0.25, 2 ** 53, Infinity);
const part = fc.record({
  title: fc.constantFrom("vote", "ack"),
  term: few,
  timer: fc.option(fc.record({ startedAtUs: few, expiresAtUs: few })),
  votes: fc.dictionary(fc.constantFrom("n1", "n2"), few, { maxKeys: 2 }),
  logs: fc.array(fc.record({ endOffset: few }), { maxLength: 1 }),
  lostAtUs: fc.option(few),
  arrivesAtUs: few,
});
const parts = fc.array(part, { maxLength: 3 });
const named = parts.map((list) =>
  Object.fromEntries(list.map((one, at) => [`n${at}`, { name: `n${at}`, ...one }])),
);
const ofNode = named.map((all) =>
  Object.fromEntries(Object.entries(all).map(([node, one]) => [node, { ...one, node }])),
);
const lists = {
  nodes: named,
  readies: ofNode,
  logs: ofNode,
  writtenLogs: ofNode,
  partitions: named,
  partitionDetails: named,
  clients: parts,
  flights: parts,
};
const view = fc
  .record({ ...lists, writes: fc.constant([]) })
  .map((some) => ({ ...LEFT_OUT, ...some, pending: [] }) as unknown as WorldView);

/** Picks the next view, the view it is encoded against, and the view it shares objects with. */
const moment = fc.tuple(fc.nat(), fc.nat(), fc.nat());

test("a view round-trips regardless of the view it was encoded against", () => {
  const all = fc.array(view, { minLength: 1, maxLength: 4 });
  fc.assert(
    fc.property(all, fc.array(moment, { maxLength: 12 }), (all, moments) => {
      const views: WorldView[] = [];
      const kept: DeltaView[] = [];
      for (const [next, behind, like] of moments) {
        const before = kept[behind % (kept.length + 1)] ?? null;
        views.push(reuse(views[like % (views.length + 1)] ?? null, all[next % all.length]!));
        kept.push(new DeltaView(views.at(-1)!, before));
        expect(kept.map((one) => one.view())).toEqual(views);
      }
    }),
    { numRuns: scaled(300) },
  );
});
