import type { ActionBody, ActionOf } from "../../sim/actions/actions.ts";
import type { externalClientActions } from "../../sim/actions/externalClientActions.ts";

type ExternalKind = keyof typeof externalClientActions;
/** The kinds of simulator actions that a test may take; all except those of client sockets. */
export type PageKind = Exclude<ActionBody["kind"], ExternalKind>;
type Fields<Kind extends PageKind> = Omit<ActionOf<Kind>, "kind">;

/**
 * An action that targets one node takes its id. Other actions take their fields, most of which have defaults.
 */
export type ActionArguments<Kind extends PageKind> = [keyof Fields<Kind>] extends [never]
  ? []
  : [keyof Fields<Kind>] extends ["node"]
    ? [node: number]
    : [fields: Partial<Fields<Kind>>];

/** @deprecated Use `Cluster`, whose methods have exact argument types and results. */
export type PageActions = {
  readonly [Kind in PageKind]: (...args: ActionArguments<Kind>) => Promise<void>;
};
