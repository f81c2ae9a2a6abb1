import { joinBytes } from "./bytes.ts";
import { cached } from "./maps.ts";

interface InParts {
  readonly parts: readonly Uint8Array[];
}

const joined = new WeakMap<InParts, Uint8Array>();

/**
 * All objects share this getter, because V8 keeps a getter in the old generation. One that captured its parts
 * would keep them until a full collection, and 64 MB of such records would trigger one.
 */
const JOINED: PropertyDescriptor = {
  enumerable: true,
  configurable: true,
  get(this: InParts): Uint8Array {
    return cached(joined, this, () => joinBytes(this.parts));
  },
};

/** Adds the property `name`, which concatenates the object's parts when it is first read. */
export function withJoinedParts<const Fields extends InParts, Name extends string>(
  fields: Fields,
  name: Name,
): Fields & Readonly<Record<Name, Uint8Array>> {
  return Object.defineProperty(fields, name, JOINED) as Fields & Record<Name, Uint8Array>;
}
