import type { FieldsOf } from "../../base/field.ts";
import type { BrokerControls } from "../../broker/config.ts";
import type { BrokerInput } from "../../broker/index.ts";
import type { ClientSide } from "../client/clientSide.ts";
import type { DiskBackup } from "../disk/diskFaults.ts";
import type { Network } from "../network/network.ts";
import type { NodeProcess } from "../process.ts";
import type { NetworkFaults } from "../network/networkFaults.ts";
import type { RequestFaults } from "../requests/requestFaults.ts";
import type { RunOptions } from "../run/runOptions.ts";

/**
 * The definition of an action. Links, run files, scenario files, the trace and undo labels are all derived
 * from it, so a new action needs only one new table.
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
  readonly refusal?: (action: A, world: ActionWorld) => string | null;
  readonly take: (action: A, world: ActionWorld) => void;
  /** Describes the action to the user in one sentence. Returns null for a read-only action. */
  readonly did: (action: A, messageName: MessageName) => string | null;
}

/** Names a message, such as "ack of entry 20 from n1 to n2". Returns "message" if it is no longer known. */
export type MessageName = (message: number) => string;

/** The state and operations of the world that actions use. */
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
  readonly network: Pick<Network, "sentCount" | "flight">;
  readonly networkFaults: NetworkFaults;
  readonly requestFaults: RequestFaults;
  /** The partition count of every topic whose creation was requested. */
  readonly topics: Map<string, number>;
  /** Passes an input to a running broker. */
  readonly step: (process: NodeProcess, input: BrokerInput) => void;
  readonly losePower: (process: NodeProcess) => void;
  readonly killProcess: (process: NodeProcess) => void;
  readonly restart: (process: NodeProcess) => void;
  readonly resume: (process: NodeProcess) => void;
  readonly setWallClock: (toMs: number) => void;
  readonly addNode: () => void;
  readonly flipBit: (process: NodeProcess, file: string, byte: number, bit: number) => void;
  readonly replaceDisk: (process: NodeProcess, backup: DiskBackup | null) => void;
}
