import { customField, recordError } from "@chronik/core/base";
import type { FieldTable } from "@chronik/core/base";
import { RUN_HEADER_FIELDS, runOptionsError, STORED_DEFAULTS } from "@chronik/core/sim/actions";
import type { RunFacts, RunHeader } from "@chronik/core/sim/actions";
import { upgradeHeader } from "@chronik/core/run/upgradeOptions";
import type { Note } from "../../ui/screens/notes/notes.ts";
import type { Checked } from "./parsed.ts";

interface WithNotes {
  readonly notes?: readonly unknown[];
}

const notes = { ...customField(Array.isArray, "a list"), isOptional: true };

/** The JSON payload of a link of either version. Its actions are validated separately. */
export interface LinkText extends Pick<RunHeader, "seed" | "options">, WithNotes {
  readonly v: 1;
  readonly actions: readonly unknown[];
  readonly at: number;
  readonly setupCount?: number;
}

const LINK_FIELDS: FieldTable = {
  v: RUN_HEADER_FIELDS.version,
  seed: RUN_HEADER_FIELDS.seed,
  options: RUN_HEADER_FIELDS.options,
  actions: customField(Array.isArray, "a list"),
  at: RUN_HEADER_FIELDS.viewAtUs,
  setupCount: RUN_HEADER_FIELDS.setupCount,
  notes,
};

export const checkLinkText = (data: unknown): Checked<LinkText> =>
  checkStored(LINK_FIELDS, upgradeHeader(data), "the run");

export const checkFileHeader = (data: unknown): Checked<RunHeader & RunFacts & WithNotes> =>
  checkStored({ ...RUN_HEADER_FIELDS, notes }, data, "the header");

/** Only a run with notes downloads their code. */
export async function readNotes({
  notes = [],
}: WithNotes): Promise<Checked<{ notes?: readonly Note[] }>> {
  if (notes.length === 0) return { ok: true, value: {} };
  const checked = (await import("./storedNotes.ts")).checkNotes(notes);
  return checked.ok ? { ok: true, value: { notes: checked.value } } : checked;
}

function checkStored<Value extends { readonly options: unknown }>(
  fields: FieldTable,
  data: unknown,
  name: string,
): Checked<Value> {
  const value = data as Value;
  const error =
    recordError(fields, value, "", name) ??
    runOptionsError(value.options, "options", STORED_DEFAULTS);
  return error === null ? { ok: true, value } : { ok: false, error };
}
