/** The `chronik dev` entry point, which the benchmarks compile like a release. */
import { runCommandLine } from "../../../core/host/cli/commandLine.ts";
import { dev } from "../../../core/host/cli/commands/dev.ts";

process.exitCode = await runCommandLine(process.argv.slice(2), { dev });
