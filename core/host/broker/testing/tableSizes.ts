import { Session } from "node:inspector";
import type { Runtime } from "node:inspector";

const HANDLE = "chronikInspected";
/** A plain object with more properties than this counts as a table. */
const FIELDS_MAX = 16;

/**
 * Counts the entries of all arrays, maps and sets that are reachable from `root`, by the class field that holds
 * them. It does not look into closures or weak collections.
 */
export function tableSizes(root: object): ReadonlyMap<string, number> {
  const session = new Session();
  session.connect();
  const sizes = new Map<string, number>();
  const owners = new Map<object, string>([[root, "root"]]);
  const reach = (value: unknown, owner: string): void => {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return;
    if (!owners.has(value)) owners.set(value, owner);
  };
  for (const [value, owner] of owners) {
    const entries = entriesOf(value);
    if (entries === null) {
      const fields = [...Object.entries(value), ...privateFields(session, value)];
      for (const [name, field] of fields) reach(field, `${value.constructor.name}.${name}`);
      continue;
    }
    const isStruct = !(Symbol.iterator in value) && entries.length <= FIELDS_MAX;
    if (!isStruct) sizes.set(owner, (sizes.get(owner) ?? 0) + entries.length);
    for (const entry of entries.flat()) reach(entry, owner);
  }
  session.disconnect();
  Reflect.deleteProperty(globalThis, HANDLE);
  return sizes;
}

/** Null for an instance of any other class. */
function entriesOf(value: object): [key: unknown, value: unknown][] | null {
  if (value instanceof Map || value instanceof Set || Array.isArray(value)) {
    return [...value.entries()];
  }
  return (value.constructor ?? Object) === Object ? Object.entries(value) : null;
}

/** Only the inspector can read private fields. On the same thread, it responds synchronously. */
function privateFields(session: Session, value: object): [name: string, value: unknown][] {
  const post = (method: string, parameters: object): object => {
    let result: object | undefined;
    session.post(method, parameters, (_, response) => (result = response));
    if (result === undefined) throw new Error(`The inspector did not respond to ${method}.`);
    return result;
  };
  Reflect.set(globalThis, HANDLE, value);
  const evaluated = post("Runtime.evaluate", { expression: HANDLE }) as Runtime.EvaluateReturnType;
  const { objectId } = evaluated.result;
  const { privateProperties = [] }: { privateProperties?: Runtime.PropertyDescriptor[] } = post(
    "Runtime.getProperties",
    { objectId, ownProperties: true },
  );
  const fields = privateProperties.filter((one) => one.value?.objectId !== undefined);
  post("Runtime.callFunctionOn", {
    objectId,
    functionDeclaration: `function (...values) { globalThis.${HANDLE} = values; }`,
    arguments: fields.map((one) => ({ objectId: one.value?.objectId })),
  });
  const values = Reflect.get(globalThis, HANDLE) as unknown[];
  return fields.map(({ name }, at) => [name, values[at]]);
}
