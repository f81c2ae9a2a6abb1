import type { NodeView } from "@chronik/core/view";
import type { PageState } from "../../page.ts";

interface Given {
  readonly nodes?: readonly (Partial<NodeView> & { readonly name: string })[];
  readonly world?: Partial<NonNullable<PageState["world"]>>;
  readonly page?: Partial<PageState>;
  readonly playback?: Partial<PageState["playback"]>;
}

/** Test helper: the page state at 2 s with three running brokers, plus the given overrides. */
export function pageWith({ nodes = [], world, page, playback }: Given = {}): PageState {
  const names = ["n1", "n2", "n3"];
  const views = names.map((name, at) => ({
    name,
    id: at + 1,
    process: "running",
    isPaused: false,
    clockPercent: 100,
    membership: "voter",
    isDamaged: false,
    ...nodes.find((node) => node.name === name),
  }));
  return {
    world: {
      nowUs: 2_000_000,
      nodeNames: names,
      nodes: Object.fromEntries(views.map((view) => [view.name, view])),
      raft: { preVote: true, checkQuorum: true, heldLearners: [] },
      cuts: [],
      links: [],
      network: { latencyMinUs: 25_000, latencyMaxUs: 60_000, lossPercent: 0 },
      flights: [],
      diskFaults: {},
      safety: { rules: [], violation: null },
      readies: {},
      writtenLogs: {},
      partitionNames: ["orders-0"],
      partitions: {
        "orders-0": {
          name: "orders-0",
          topic: "orders",
          partition: 0,
          mode: "isr",
          replicas: ["n1", "n2", "n3"],
          addingReplicas: [],
          removingReplicas: [],
          minInsyncReplicas: 2,
          uncleanElection: false,
        },
      },
      clients: [],
      groups: [],
      requestFaults: [],
      requests: [],
      sent: [],
      events: [],
      ...world,
    },
    playback: {
      mode: "live",
      speed: 0.25,
      endUs: 2_000_000,
      inPast: false,
      seeking: null,
      stepBy: "event",
      autoSlow: true,
      ...playback,
    },
    branch: { name: "A", others: [], bands: [], marks: [], recordsAtUs: [] },
    scenario: { name: "", title: "", options: {}, seed: 7, link: "" },
    selection: null,
    comparison: null,
    cutDraft: null,
    brush: null,
    theme: "light",
    route: { screen: "lab" },
    lesson: null,
    workshop: null,
    followed: null,
    selectedNode: "n2",
    selectedPartition: "orders-0",
    ...page,
  } as unknown as PageState;
}
