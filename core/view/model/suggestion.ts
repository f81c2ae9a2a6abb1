import type { ActionBody } from "../../sim/actions/actions.ts";
import type { DiskFault } from "../../sim/disk/diskFaults.ts";

/** A suggested next step and the action that performs it. */
export interface SuggestionView {
  readonly id: string;
  readonly title: string;
  readonly text: string;
  /** The effect to watch for after taking the action. */
  readonly watchFor: string;
  readonly action: SuggestedAction;
}

/** The suggestion in the page's own views, which nothing reads. */
export const NO_SUGGESTION: SuggestionView = {
  id: "",
  title: "",
  text: "",
  watchFor: "",
  action: { kind: "seek", label: "", atUs: 0 },
};

/** The action behind a suggestion's button: a simulator action or a jump in time. */
export type SuggestedAction = { readonly label: string } & (
  | ({ readonly kind: "act"; readonly action: ActionBody } & Partial<FlatFields>)
  | { readonly kind: "seek"; readonly atUs: number }
);

/** Copies of the fields of `action`, kept for compatibility with release 0.1.0. */
export interface FlatFields {
  /** @deprecated Use `action.node` or `action.nodes`. This is a name, such as "n2". */
  readonly node: string;
  /** @deprecated Use `action.fault`. */
  readonly fault: DiskFault;
  /** @deprecated Use `action.on`. */
  readonly on: boolean;
  /** @deprecated Use `action.file`. */
  readonly file: string;
  /** @deprecated Use `action.byte`. */
  readonly byte: number;
  /** @deprecated Use `action.bit`. */
  readonly bit: number;
  /** @deprecated Use `action.topic`. */
  readonly topic: string;
  /** @deprecated Use `action.partition`. */
  readonly partition: number;
}

/** A suggested action of one kind, with its label and the named fields. */
export type Flat<Kind, Field extends keyof FlatFields> = Pick<FlatFields, Field> & {
  readonly kind: Kind;
  readonly label: string;
};

/** @deprecated Use `SuggestionView`. Only `BrokerViews.suggestion` still returns this 0.1.0 shape. */
export interface FlatSuggestionView extends Omit<SuggestionView, "action"> {
  readonly action: SuggestedAction | FlatAction;
}

/** A suggested action, in the form that earlier releases used. */
export type FlatAction =
  | Flat<"kill" | "restart" | "timeOut" | "cut" | "heal" | "tear" | "snapshot" | "repair", "node">
  | Flat<"powerCut" | "powerOn", never>
  | Flat<"diskFault", "node" | "fault" | "on">
  | Flat<"flipBit", "node" | "file" | "byte" | "bit">
  | Flat<"produce", "node" | "topic" | "partition">;
