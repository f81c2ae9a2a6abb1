import { spawn } from "node:child_process";
import { residentBytesOf } from "../../processes/machine.ts";
import { inService } from "../../processes/inService.ts";

const FIRST_PORT = 31_000;

export interface DevCluster {
  readonly brokers: readonly string[];
  /** The resident set size of the process. */
  residentBytes(): number;
  stop(): void;
}

/** Starts `chronik dev` in a child process. `program` is the compiled `devProcess.ts`. */
export async function startDevCluster(program: string): Promise<DevCluster> {
  const args = [program, "dev", "--port", `${FIRST_PORT}`, "--topics", "orders:3"];
  const dev = spawn(process.execPath, args, { stdio: ["pipe", "pipe", "inherit"] });
  process.once("exit", () => dev.kill("SIGKILL"));
  return {
    brokers: await inService(dev),
    residentBytes: () => residentBytesOf(dev.pid),
    stop: () => void dev.kill("SIGKILL"),
  };
}
