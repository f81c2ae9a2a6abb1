import { validationError } from "../../../base/field.ts";
import type { AnyField, FieldTable } from "../../../base/field.ts";
import { ACTIONS, isActionKind, tableOf } from "../../../actions/actions.ts";
import type { ActionBody } from "../../../actions/actions.ts";
import { ANY, BROKER, brokerId, checkFields, isObject, show } from "../../arguments.ts";
import { suggest } from "../../terminal/suggest.ts";

type Fields = Readonly<Record<string, unknown>>;

/**
 * Converts a caller's fields to an action: fills in defaults, and replaces broker names with ids. The world
 * validates the values when it takes the action.
 *
 * @throws TypeError for an unknown or missing field.
 */
export function actionWith(where: string, kind: ActionBody["kind"], fields: unknown): ActionBody {
  const { fields: table, defaults } = tableOf({ kind } as ActionBody);
  return { kind, ...readFields(where, table, fields, defaults) } as ActionBody;
}

/** Like `actionWith`, for an object that includes its `kind`. */
export function readAction(where: string, action: unknown): ActionBody {
  if (!isObject(action)) throw new TypeError(`${where}: expected an action, not ${show(action)}.`);
  // An action that was copied from a saved run has a timestamp.
  const { kind, atUs: _, ...fields } = action;
  if (typeof kind === "string" && isActionKind(kind)) return actionWith(where, kind, fields);
  throw unknownKind(where, "action", kind, ACTIONS);
}

function readFields(
  where: string,
  table: FieldTable,
  given: unknown,
  defaults: Fields = {},
): Fields {
  const required: Record<string, AnyField> = {};
  const optional: Record<string, AnyField> = {};
  for (const [name, field] of Object.entries(table)) {
    const rules = field.isOptional || name in defaults ? optional : required;
    rules[name] = { ...ANY, noun: isBroker(field) ? BROKER.noun : field.noun };
  }
  checkFields(where, given, { required, optional });
  const fields = { ...defaults };
  for (const [name, value] of Object.entries(given as Fields)) {
    if (value !== undefined) fields[name] = readValue(where, name, table[name]!, value);
  }
  return fields;
}

function readValue(where: string, name: string, field: AnyField, value: unknown): unknown {
  const { type } = field;
  if (value === null && field.isNullable) return null;
  if (isBroker(field)) return brokerId(where, value);
  if (type.kind !== "list" && type.kind !== "variant") return value;
  if (type.kind === "list" && Array.isArray(value)) {
    return value.map((item) => readValue(where, name, type.item, item));
  }
  if (type.kind === "list" || !isObject(value)) {
    throw new TypeError(`${where}: ${validationError(field, value, name)}.`);
  }
  const { kind, ...fields } = value;
  if (typeof kind !== "string" || !Object.hasOwn(type.tables, kind)) {
    throw unknownKind(where, name, kind, type.tables);
  }
  return { kind, ...readFields(where, type.tables[kind]!.fields, fields) };
}

function isBroker({ type }: AnyField): boolean {
  return type.kind === "integer" && type.prefix === "n";
}

function unknownKind(where: string, noun: string, kind: unknown, tables: object): TypeError {
  const hint = suggest(String(kind), Object.keys(tables));
  return new TypeError(`${where}: unknown ${noun} kind ${show(kind)}. ${hint}`);
}
