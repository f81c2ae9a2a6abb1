// Checks the clients' history of a key-value store for linearizability: per key, at every response.
import { cached } from "../base/maps.ts";
import type { Rule } from "./checker.ts";
import { type Access, findLegalOrder, fits, type KeyValue } from "./legalOrder.ts";

export const LINEARIZABLE: Rule = {
  id: "linearizable",
  name: "Linearizability",
  meaning: "Every operation appears to take effect at one instant between its call and its return.",
};

export type KeyRequest =
  | { readonly type: "read"; readonly key: string }
  | { readonly type: "write"; readonly key: string; readonly value: number }
  | { readonly type: "cas"; readonly key: string; readonly from: number; readonly to: number };

/** `missing`: the key does not exist. `mismatch`: its value is not `from`. `rejected`: the request never takes effect. */
export type KeyResult =
  | { readonly type: "read_ok"; readonly value: number }
  | { readonly type: "write_ok" | "cas_ok" | "missing" | "mismatch" | "rejected" };

export interface KeyOperation {
  /** The index in `KeyHistory.operations`. */
  readonly id: number;
  readonly client: number;
  readonly request: KeyRequest;
  readonly calledAtUs: number;
  returnedAtUs: number | null;
  result: KeyResult | null;
  /** The call's position among all calls and returns, which also orders those of the same microsecond. */
  readonly start: number;
  /** The return's position; Infinity without a result. */
  end: number;
  isAbandoned: boolean;
}

/** The first operation whose result no order explains. */
export interface Misfit {
  readonly operation: KeyOperation;
  /** The values that a read in its place could have returned. */
  readonly possibleValues: readonly KeyValue[];
  readonly text: string;
}

/** One key's accesses: a legal order, and those with an unknown outcome that the order does not need. */
interface Register {
  order: Access[];
  unplaced: Access[];
}

const RESULT_TYPES: Record<KeyRequest["type"], readonly KeyResult["type"][]> = {
  read: ["read_ok", "missing", "rejected"],
  write: ["write_ok", "rejected"],
  cas: ["cas_ok", "missing", "mismatch", "rejected"],
};

/** Records calls and returns, which must be reported in the order in which they happen. No key exists at first. */
export class KeyHistory {
  readonly operations: KeyOperation[] = [];
  /** Once this is set, operations are still recorded, but no longer checked. */
  misfit: Misfit | null = null;
  readonly #registers = new Map<string, Register>();
  #position = 0;

  call(client: number, request: KeyRequest, atUs: number): KeyOperation {
    const operation: KeyOperation = {
      id: this.operations.length,
      client,
      request,
      calledAtUs: atUs,
      returnedAtUs: null,
      result: null,
      start: this.#position++,
      end: Infinity,
      isAbandoned: false,
    };
    this.operations.push(operation);
    if (request.type !== "read") this.#register(request.key).unplaced.push(toAccess(operation));
    return operation;
  }

  finish(operation: KeyOperation, result: KeyResult, atUs: number): void {
    operation.result = result;
    operation.returnedAtUs = atUs;
    operation.end = this.#position++;
    if (this.misfit) return;
    const { id, request, start, end } = operation;
    const register = this.#register(request.key);
    const access = result.type === "rejected" ? null : toAccess(operation);
    const next = RESULT_TYPES[request.type].includes(result.type)
      ? replace(register, id, access)
      : null;
    if (next) {
      this.#registers.set(request.key, next);
      return;
    }
    const stored = [...register.order, ...register.unplaced].flatMap((other) => other.stores ?? []);
    const possibleValues = [null, ...new Set(stored.toSorted((a, b) => a - b))].filter(
      (expects) => replace(register, id, { id, start, end, expects }) !== null,
    );
    this.misfit = {
      operation,
      possibleValues,
      text: describeMisfit(operation, result, possibleValues),
    };
  }

  /** The client gave up. Like any operation without a result, this one may take effect at any later time, or never. */
  abandon(operation: KeyOperation): void {
    operation.isAbandoned = true;
  }

  /** One legal order of the history up to the misfit, with each operation at its earliest possible time. */
  points(): { operation: KeyOperation; atUs: number }[] {
    const points = [...this.#registers.values()].flatMap(({ order }) => {
      let latest: KeyOperation | undefined;
      return order
        .flatMap(({ id }) => this.operations[id] ?? [])
        .map((operation) => {
          if (!latest || operation.start > latest.start) latest = operation;
          return { operation, latest };
        });
    });
    return points
      .toSorted((a, b) => a.latest.start - b.latest.start)
      .map(({ operation, latest }) => ({ operation, atUs: latest.calledAtUs }));
  }

  #register(key: string): Register {
    return cached(this.#registers, key, () => ({ order: [], unplaced: [] }));
  }
}

function toAccess({ id, start, end, request, result }: KeyOperation): Access {
  if (request.type === "write") return { id, start, end, stores: request.value };
  if (result?.type === "read_ok") return { id, start, end, expects: result.value };
  if (request.type === "read" || result?.type === "missing")
    return { id, start, end, expects: null };
  if (result?.type === "mismatch") return { id, start, end, excludes: request.from };
  return { id, start, end, expects: request.from, stores: request.to };
}

/** Replaces or removes the access of the operation that returned last. Returns null if no legal order remains. */
function replace(register: Register, id: number, access: Access | null): Register | null {
  const { order } = register;
  const unplaced = register.unplaced.filter((other) => other.id !== id);
  const index = order.findIndex((other) => other.id === id);
  if (index < 0) {
    if (!access) return { order, unplaced };
    if (fits(access, valueAfter(order))) return { order: [...order, access], unplaced };
  } else if (access?.stores !== undefined) return { order: order.with(index, access), unplaced };

  // Reordering the last few accesses is usually enough, so only a misfit costs a search of the whole history.
  for (let undone = 2; ; undone *= 2) {
    const kept = order.slice(0, Math.max(0, (index < 0 ? order.length : index) - undone));
    const rest = [
      ...order.slice(kept.length).filter((other) => other.id !== id),
      ...unplaced,
      ...(access ? [access] : []),
    ];
    const tail = findLegalOrder(rest, valueAfter(kept));
    if (tail)
      return { order: [...kept, ...tail], unplaced: rest.filter((other) => !tail.includes(other)) };
    if (kept.length === 0) return null;
  }
}

function valueAfter(order: readonly Access[]): KeyValue {
  return order.findLast((access) => access.stores !== undefined)?.stores ?? null;
}

/** For example "read x", "write x=3" or "cas x 3→4". */
export function describeKeyRequest(request: KeyRequest): string {
  if (request.type === "read") return `read ${request.key}`;
  return request.type === "write"
    ? `write ${request.key}=${request.value}`
    : `cas ${request.key} ${request.from}→${request.to}`;
}

function describeMisfit(
  { client, request }: KeyOperation,
  result: KeyResult,
  possibleValues: readonly KeyValue[],
): string {
  const subject = `c${client}'s "${describeKeyRequest(request)}"`;
  if (!RESULT_TYPES[request.type].includes(result.type)) {
    return `${subject} returned "${result.type}", which is not a result of a ${request.type}.`;
  }
  const outcome =
    result.type === "rejected"
      ? "was rejected"
      : `returned ${result.type === "read_ok" ? result.value : `"${result.type}"`}`;
  if (possibleValues.length === 0)
    return `${subject} ${outcome}, but another operation had already seen its effect.`;
  const values = possibleValues.map((value) => value ?? "missing").join(" or ");
  if (request.type === "cas" && result.type === "cas_ok" && possibleValues.includes(request.from)) {
    return `${subject} ${outcome}, but the results of other operations rule out that change.`;
  }
  return `${subject} ${outcome}, but between its call and its return ${request.key} could only be ${values}.`;
}
