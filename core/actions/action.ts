import type { FieldsOf } from "../base/field.ts";
import type { RichText, Tone } from "../base/richText.ts";
import type { BrokerControls } from "../broker/config.ts";
import type { BrokerInput } from "../broker/index.ts";
import type { AdminHooks, ClientSide } from "../clients/clientSide.ts";
import type { RestoreMethod } from "../machines/disk/diskFaults.ts";
import type { MovingFlight, Network } from "../machines/network/network.ts";
import type { NodeProcess } from "../machines/node/process.ts";
import type { NetworkFaults } from "../machines/network/networkFaults.ts";
import type { RequestFaults } from "../clients/requests/requestFaults.ts";
import type { RunOptions } from "../machines/options/runOptions.ts";

/**
 * The definition of an action. Links, run files, scenario files, the trace, the page's texts and reports are
 * all derived from it, so a new action needs only one new table.
 *
 * @internal
 */
export interface ActionTable<A extends { readonly kind: string }> {
  /** The fields, in the order in which scenario files write them and the trace hashes them. */
  readonly fields: FieldsOf<A>;
  /**
   * The positional fields in a scenario file, as in "holdStage n1 persist on". Defaults to the first field.
   */
  readonly words?: readonly Exclude<keyof A, "kind">[];
  /** Defaults for the fields that a scenario file may omit. */
  readonly defaults?: Partial<Omit<A, "kind">>;
  /**
   * Whether the trace also hashes the fields. Required if the action may take effect much later or never;
   * other actions immediately cause events that are traced. Default false.
   */
  readonly isTraced?: boolean;
  /** Returns why the action cannot be taken in the current state, or null if it can. */
  readonly check?: (action: A, world: ActionWorld) => string | null;
  readonly take: (action: A, world: ActionWorld) => void;
  readonly describe: (action: A, target: ActionTarget) => ActionText;
  /** Labels the page's command for the action. `target` is the name of its nodes or message. */
  readonly command?: (action: A, target: string) => CommandLabel;
}

/** The nodes or the message that an action is aimed at. Only the narration knows more than the name. */
export interface ActionTarget {
  /** Such as "n2". A report that merges the same action on several nodes passes "n2 and n3". */
  readonly name: RichText;
  readonly isController?: boolean;
  /** Whether the node, or the one that the action adds, never votes in the metadata group. */
  readonly isObserver?: boolean;
  /** Whether the message travels between brokers, instead of on a client's connection. */
  readonly isBetweenBrokers?: boolean;
  /** Whether the run shows Raft as in the paper, without Kafka's words. */
  readonly isPlain?: boolean;
}

/** The words for an action. A step that nobody needs to read about has none. */
export interface ActionText {
  /** Completes "You ..." and "The test ...": "powered off n2". Absent for a read-only action. */
  readonly did?: RichText | string;
  /** The subject of `did`, if it is not the user or the test. */
  readonly actor?: string;
  /**
   * The label on timelines and in the Workshop's schedules: "n2 lost power". Starts with the target only if
   * that is its subject. Default: "an operator", followed by `did`.
   */
  readonly effect?: RichText | string;
  /** The noun for the fault that the action starts: "power failure". Absent if it starts none. */
  readonly fault?: string | undefined;
  /** The explanation in the page's narration. Absent if a later event describes the outcome instead. */
  readonly note?: string;
  /** Default: "warn" for a fault, and otherwise "plain". */
  readonly tone?: Tone;
  /** Whether the narration gives the action a low importance. */
  readonly isMinor?: boolean;
  /** Whether the page's timeline marks the action with its `effect`. */
  readonly isMarked?: boolean;
}

/** The text with which menus and the command palette offer an action. */
/** The name of a command in the page's menus and palette. */
export interface CommandLabel {
  /** The full name: "Power off n1". */
  readonly name: string;
  /** The part of `name` that a menu shows if it already names the target: "Power off". */
  readonly short?: string;
}

/** A `command` whose name ends with its target: "Pause n1", or "Wipe disk on n1". */
export const label =
  (short: string, preposition?: "on") =>
  (_: unknown, target: string): CommandLabel => ({
    name: preposition === undefined ? `${short} ${target}` : `${short} ${preposition} ${target}`,
    short,
  });

/** Names a message, such as "ack of entry 20 from n1 to n2". Returns "message" if it is no longer known. */
export type MessageName = (message: number) => string;

/**
 * The state and operations of the world that actions use.
 *
 * @internal
 */
export interface ActionWorld {
  readonly nowUs: number;
  /** The run's wall-clock time minus `nowUs`. */
  readonly wallOffsetUs: number;
  readonly options: RunOptions;
  /** Shared by all brokers. */
  readonly controls: BrokerControls;
  /** Sorted by node ID. */
  readonly processes: readonly NodeProcess[];
  readonly clients: ClientSide;
  readonly network: Pick<
    Network,
    "sentCount" | "flight" | "inFlight" | "manualGroups" | "flowingGroup"
  >;
  readonly networkFaults: NetworkFaults;
  readonly requestFaults: RequestFaults;
  /** The partition count of every topic whose creation was requested. */
  readonly topics: Map<string, number>;
  /** Passes an input to a running broker. */
  readonly step: (process: NodeProcess, input: BrokerInput) => void;
  /** Ends a flight between brokers now, instead of when it is due. */
  readonly deliver: (flight: MovingFlight) => void;
  readonly losePower: (process: NodeProcess) => void;
  readonly killProcess: (process: NodeProcess) => void;
  readonly shutDown: (process: NodeProcess) => void;
  readonly restart: (process: NodeProcess) => void;
  readonly resume: (process: NodeProcess) => void;
  readonly setWallClock: (toMs: number) => void;
  readonly addNode: (hooks?: AdminHooks) => void;
  readonly flipBit: (process: NodeProcess, file: string, byte: number, bit: number) => void;
  readonly replaceDisk: (process: NodeProcess, method: RestoreMethod | null) => void;
}
