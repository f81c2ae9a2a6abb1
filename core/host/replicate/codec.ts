import type { Codec } from "../../replicate/codec.ts";
import { readCbor, writeCbor } from "./codec/cbor.ts";
import { checkPlainData } from "./codec/plainData.ts";
import { isV8Format, readV8Format } from "./codec/v8Format.ts";

/** Neither of its formats depends on the version of Node.js. */
export const CODEC: Codec = {
  encode: (value, role, clusterVersion, prefix) =>
    writeCbor(value, checkPlainData(value, role, clusterVersion), prefix),
  decode: (bytes) => (isV8Format(bytes) ? readV8Format(bytes) : readCbor(bytes)),
};
