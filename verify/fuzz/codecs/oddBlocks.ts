/** Builds frames from blocks that no encoder writes, and that mutations are unlikely to produce. */
import { ByteWriter } from "../../../core/base/bytes.ts";
import { unhex } from "../../../core/wire/testing/hex.ts";
import type { Choices } from "../choices.ts";

const LZ4_HEADER = unhex("04224d18604082");
const ZSTD_MAGIC = unhex("28b52ffd");

/** Empty blocks, and blocks with a match close to the end. */
export function anyLz4Blocks(any: Choices): Uint8Array {
  const writer = new ByteWriter("little");
  writer.bytes(LZ4_HEADER);
  for (let left = any.of([1, 1, 2, 3]); left > 0; left--) {
    const block: number[] = [];
    const extension = (length: number): number[] =>
      length < 15
        ? []
        : [...Array<number>(Math.floor((length - 15) / 255)).fill(255), (length - 15) % 255];
    const add = (literalBytes: number, matchBytes?: number): void => {
      const code = (matchBytes ?? 4) - 4;
      block.push(
        (Math.min(literalBytes, 15) << 4) | Math.min(code, 15),
        ...extension(literalBytes),
      );
      for (let at = 0; at < literalBytes; at++) block.push(any.chance.below(256));
      if (matchBytes !== undefined) block.push(any.of([1, 1, 1, 1, 8, 0]), 0, ...extension(code));
    };
    if (any.maybe()) add(8, 65_528 - any.chance.below(40));
    any.some(2, () => add(any.chance.below(17), 4 + any.chance.below(17)));
    add(any.chance.below(14));
    const isStored = any.oneIn(8);
    if (isStored && any.maybe()) block.length = 0;
    writer.u32(block.length + (isStored ? 0x8000_0000 : 0));
    writer.bytes(Uint8Array.from(block));
  }
  writer.u32(any.oneIn(20) ? 0x8000_0000 : 0);
  return writer.take();
}

/** Empty blocks, tiny Huffman streams, and blocks that are larger than their content or the window. */
export function anyZstdBlocks(any: Choices): Uint8Array {
  const blocks: number[] = [];
  let contentBytes = 0;
  for (let left = any.of([1, 1, 2, 3]); left > 0; left--) {
    const kind = any.of([0, 1, 2, 2, 2, 2]);
    const count = any.oneIn(6) ? any.chance.between(1_015, 1_025) : any.chance.below(12);
    const matchBytes = kind === 2 && any.maybe() ? any.chance.between(3, 34) : 0;
    const noSequences = any.of([[0], [0], [0x80, 0]]);
    // Each field has a single symbol: the literal length, a recent distance, and the match length.
    const sequence = [1, 0x54, Math.min(count, 15), 0, matchBytes - 3, 1];
    const body =
      kind === 2
        ? [...zstdLiterals(any, count), ...(matchBytes > 0 ? sequence : noSequences)]
        : Array<number>(kind === 0 ? count : 1).fill(7);
    const size = kind === 2 ? body.length : count;
    blocks.push(...little((size << 3) | (kind << 1) | Number(left === 1), 3), ...body);
    contentBytes += count + matchBytes;
  }
  const size = little(contentBytes, 4);
  const header = any.of([
    [0, 0],
    [0, 0x58],
    [0x80, 0, ...size],
    [0xa0, ...size],
  ]);
  return Uint8Array.from([...ZSTD_MAGIC, ...header, ...blocks]);
}

function zstdLiterals(any: Choices, count: number): number[] {
  const kind = any.of([0, 1, 2, 2, 2, 3]);
  if (kind < 2) {
    return [
      ...little((count << 4) | 4 | kind, 2),
      ...Array<number>(kind === 0 ? count : 1).fill(7),
    ];
  }
  // In this code, the bytes 0 and 1 take one bit each.
  const code = kind === 2 ? [0x80, 0x10] : [];
  const stream = (bits: number): number[] => [
    ...Array<number>(bits >> 3).fill(0x55),
    1 << (bits & 7),
  ];
  const share = Math.ceil(count / 4);
  const isSplit = any.maybe();
  const first = isSplit ? [stream(share), stream(share), stream(share)] : [];
  const last = stream(Math.max(count - first.length * share, 0));
  const body = [
    ...code,
    ...first.flatMap(({ length }) => little(length, 2)),
    ...first.flat(),
    ...last,
  ];
  return [
    ...little((body.length << 14) | (count << 4) | (Number(isSplit) << 2) | kind, 3),
    ...body,
  ];
}

function little(value: number, length: number): number[] {
  return Array.from({ length }, (_, at) => (value >> (8 * at)) & 0xff);
}
