import { DefaultSerializer, deserialize } from "node:v8";
import { pooledCopy } from "../../base/bytes.ts";
import type { Codec } from "../../member/replicatedState.ts";

/** V8's serialization format, which later versions of Node.js can read. */
export const V8_CODEC: Codec = {
  encode(value, prefix) {
    const serializer = new DefaultSerializer();
    if (prefix !== undefined) serializer.writeRawBytes(prefix);
    serializer.writeHeader();
    serializer.writeValue(value);
    return serializer.releaseBuffer();
  },
  // The buffers in the result are views of the input, through which a state machine could change the log.
  decode: (bytes) => deserialize(pooledCopy(bytes)),
};
