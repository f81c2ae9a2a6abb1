/** Runs other implementations of the codecs: the reference programs, and Kafka's own classes. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { ByteReader, ByteWriter } from "../../../core/base/bytes.ts";
import { kafkaClassPath } from "../../oracle/kafka/install.ts";

type Program = "lz4" | "zstd";
/** The decompressed bytes, or null if the input is rejected or expands to more than `BYTES_MAX`. */
export type Verdict = Uint8Array | null;

export const BYTES_MAX = 1_000_000;

/** @throws Error if the program is missing or fails. */
export function run(program: string, args: readonly string[], input: Uint8Array): Uint8Array {
  const { error, status, stdout, stderr } = spawnSync(program, args, { input, maxBuffer: 2 ** 31 });
  if (error && "code" in error && error.code === "ENOENT") {
    throw new Error(
      `${program} is not on the PATH. Install it with "apt install ${program}" or "brew install ${program}".`,
    );
  }
  if (status !== 0) throw new Error(`${program} ${args.join(" ")} failed: ${error ?? stderr}`);
  return new Uint8Array(stdout);
}

/** zstd continues after a corrupt file and removes its output, whereas lz4 exits. */
const DECOMPRESS_ALL = {
  zstd: 'cd "$0" && zstd -d -qq *.zst; true',
  lz4: 'cd "$0" && for f in *.lz4; do lz4 -d -qq "$f" "${f%.lz4}" || : > "$f.failed"; done',
};

/** Skips the inputs that are null. */
export function programVerdicts(
  program: Program,
  inputs: readonly (Uint8Array | null)[],
): Verdict[] {
  const folder = mkdtempSync(join(tmpdir(), "chronik-fuzz-"));
  const suffix = program === "zstd" ? "zst" : "lz4";
  try {
    inputs.forEach((input, at) => input && writeFileSync(join(folder, `${at}.${suffix}`), input));
    run("sh", ["-c", DECOMPRESS_ALL[program], folder], new Uint8Array(0));
    return inputs.map((_, at) => {
      const path = join(folder, `${at}`);
      const isAccepted = existsSync(path) && !existsSync(`${path}.${suffix}.failed`);
      return isAccepted && statSync(path).size <= BYTES_MAX ? readFileSync(path) : null;
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export function kafkaVerdicts(codec: string, inputs: readonly Uint8Array[]): Verdict[] {
  const writer = new ByteWriter("big");
  for (const input of inputs) {
    writer.i32(input.length);
    writer.bytes(input);
  }
  const source = fileURLToPath(new URL("KafkaDecoder.java", import.meta.url));
  const options = ["-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];
  const args = [...options, "-cp", kafkaClassPath(), source, codec, `${BYTES_MAX}`];
  const reader = new ByteReader(run("java", args, writer.take()), "big");
  return inputs.map(() => {
    const length = reader.i32();
    return length < 0 ? null : reader.bytes(length);
  });
}
