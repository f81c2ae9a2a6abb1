import type { Explanation, MessageView, RunView, WorldView } from "@chronik/core/view";
import type { SceneSpec } from "../../scenes/scene.ts";

/** The recorded failure of a user's own Raft. All texts may come from that program. */
export interface NodeRunSummary {
  /** The program's name, the stage and the number of nodes. */
  readonly title: string;
  readonly headline: string;
  readonly text: string;
  /** The invariant's requirement. */
  readonly meaning: string;
  readonly figure2: string | null;
  /** For a missed deadline: the node that is stuck, since when, and the message to show. */
  readonly stall: {
    readonly text: string;
    readonly atUs: number;
    readonly message: number | null;
  } | null;
  readonly notes: readonly string[];
  readonly endUs: number;
  readonly isShrunk: boolean;
  readonly nodeNames: readonly string[];
  /** The scenes that the reported state can fill. */
  readonly scenes: readonly NodeScene[];
  readonly firstTab: NodeScene["kind"] | "why";
  /** The faults and client operations, oldest first. */
  readonly actions: readonly {
    readonly atUs: number;
    readonly text: string;
    readonly isFault: boolean;
  }[];
  readonly steps: readonly StepView[];
  readonly explanation: Explanation;
}

export type NodeScene = Extract<SceneSpec, { kind: "cluster" | "log" | "history" }>;

export interface NodeMessage extends Pick<MessageView, "name" | "fields" | "entries"> {
  readonly flight: Pick<MessageView["flight"], "id" | "from" | "to">;
}

/** One input to a node, and the node's reaction. */
export interface StepView {
  readonly id: number;
  readonly atUs: number;
  readonly node: string;
  /** For example "request_vote from n2". */
  readonly input: string;
  /** For example "voted for n2 in term 3"; "" if nothing changed. */
  readonly effect: string;
  /** Whether the step is one of those that a stuck node repeats. */
  readonly isStalled: boolean;
  /** The stderr lines and notes. */
  readonly printed: string;
  /** The input and the outputs, as lines of the protocol. */
  lines(): string;
}

/** A recording, which has a view for every time up to its failure. */
export interface NodeRunPort {
  readonly summary: NodeRunSummary;
  readonly timeBar: RunView;
  /** The times at which stepping stops, in order. */
  readonly stopsUs: readonly number[];
  viewAt(atUs: number): WorldView;
  /** A message together with its request or response, in that order. */
  exchangeOf(message: number): readonly NodeMessage[];
}
