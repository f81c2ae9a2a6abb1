import type { ReactNode } from "react";
import { EVENT_SEARCH, PRODUCE_KEY } from "../controls/focusTargets.ts";
import type { PageState, PanelName } from "../page.ts";

/** The tabs used in narrow windows. "Ready" holds the selected node's panels, "Partitions" the cluster's. */
export type TabName = Capitalize<Exclude<PanelName, "cluster" | "time">>;

interface PanelRow {
  readonly tab: TabName;
  readonly key?: string;
  /** The command that shows the panel, listed in the palette and in help. */
  readonly command?: {
    readonly name: string;
    readonly words: string;
    /** The id of the element to focus afterward. */
    readonly focus?: string;
  };
  /** Whether the panel switch currently lists the panel. Defaults to true. */
  readonly isOffered?: (state: PageState) => boolean;
}

/** One row per panel. The panel switches, shortcuts, palette and help are derived from this table. */
export const PANELS = {
  Ready: { tab: "Ready", key: "D" },
  Disk: {
    tab: "Ready",
    key: "D",
    command: { name: "Switch between the Ready and Disk panels", words: "panel wal" },
  },
  Partitions: {
    tab: "Partitions",
    key: "N",
    command: {
      name: "Produce a record",
      words: "write send partitions panel",
      focus: PRODUCE_KEY,
    },
  },
  Clients: {
    tab: "Partitions",
    key: "C",
    command: { name: "Show producers, consumers and groups", words: "clients panel" },
  },
  Faults: {
    tab: "Partitions",
    command: { name: "Inject a request fault", words: "faults panel drop delay error hits" },
  },
  Admin: {
    tab: "Partitions",
    key: "A",
    command: { name: "Show topics, nodes and console", words: "admin panel create topic" },
  },
  Request: {
    tab: "Partitions",
    // This panel replaces the others only while a request is being inspected.
    isOffered: () => false,
  },
  Compare: {
    tab: "Partitions",
    isOffered: ({ comparison }) => comparison !== null,
  },
  Events: {
    tab: "Events",
    key: "/",
    command: { name: "Find an event", words: "search", focus: EVENT_SEARCH },
  },
} as const satisfies Readonly<Record<string, PanelRow>>;

export type PanelTitle = keyof typeof PANELS;

/** The panels that share a tab. */
export type PanelIn<Tab extends TabName> = {
  [Title in PanelTitle]: (typeof PANELS)[Title]["tab"] extends Tab ? Title : never;
}[PanelTitle];

/** A panel title paired with its tab. */
export type PlacedPanel = {
  [Title in PanelTitle]: {
    readonly title: Title;
    readonly tab: (typeof PANELS)[Title]["tab"];
  };
}[PanelTitle];

export const PANEL_ROWS = Object.entries(PANELS) as readonly (readonly [PanelTitle, PanelRow])[];

/** Each panel receives its tab's panel switch and shows it in its header. */
export interface PanelProps {
  readonly head: ReactNode;
}
