import { types } from "node:util";
import { DefaultDeserializer, DefaultSerializer } from "node:v8";
import type { Codec } from "../../member/codec.ts";

declare module "node:v8" {
  interface DefaultDeserializer {
    _readHostObject(): ArrayBufferView<ArrayBuffer>;
  }
}

/** V8's serialization format, which later versions of Node.js can read. */
export const CODEC: Codec = {
  encode(value, depthMax, prefix) {
    const isOrdinary = inspect(value, depthMax);
    const serializer = new DefaultSerializer();
    if (prefix !== undefined) serializer.writeRawBytes(prefix);
    serializer.writeHeader();
    serializer.writeValue(value);
    const bytes = serializer.releaseBuffer();
    // V8 writes a few objects that it cannot read, but a trial for every value would double a state's memory.
    if (!isOrdinary) inspect(CODEC.decode(bytes.subarray(prefix?.length)), depthMax);
    return bytes;
  },
  decode(bytes) {
    const deserializer = new CopyingDeserializer(bytes);
    deserializer.readHeader();
    return deserializer.readValue();
  },
};

/** Node.js returns views of the input, so their `buffer` and `byteOffset` would differ between the nodes. */
class CopyingDeserializer extends DefaultDeserializer {
  override _readHostObject(): ArrayBufferView<ArrayBuffer> {
    const view = super._readHostObject();
    const own = Buffer.allocUnsafeSlow(view.byteLength);
    if (Buffer.isBuffer(view)) return (own.set(view), own);
    own.set(new Uint8Array(view.buffer, view.byteOffset, view.byteLength));
    return Reflect.construct(view.constructor, [own.buffer]);
  }
}

const ORDINARY = new Set(
  ["Object", "Array", "Map", "Set", "Date", "RegExp", "ArrayBuffer"].map((it) => `[object ${it}]`),
);

/**
 * Visits a value in V8's order, in which an object that occurs again adds no depth. Returns whether all its objects
 * are of ordinary types, and have no getters.
 *
 * @throws RangeError if it is too deep.
 */
function inspect(root: unknown, depthMax: number): boolean {
  if (!hasParts(root)) return true;
  const seen = new Set<object>();
  let isOrdinary = true;
  const visit = (value: unknown, depth: number): void => {
    if (!hasParts(value) || seen.has(value)) return;
    if (depth > depthMax) throw new RangeError(`It is nested more than ${depthMax} levels deep`);
    seen.add(value);
    isOrdinary &&= ORDINARY.has(Object.prototype.toString.call(value));
    const next = (part: unknown): void => visit(part, depth + 1);
    if (types.isMap(value))
      Map.prototype.forEach.call(value, (item, key) => (next(key), next(item)));
    else if (types.isSet(value)) Set.prototype.forEach.call(value, next);
    else {
      for (const key of types.isNativeError(value) ? ["cause"] : Object.keys(value)) {
        const property = Object.getOwnPropertyDescriptor(value, key);
        isOrdinary &&= property?.get === undefined;
        next(property?.value);
      }
    }
  };
  visit(root, 1);
  return isOrdinary;
}

const hasParts = (value: unknown): value is object =>
  typeof value === "object" && value !== null && !ArrayBuffer.isView(value);
