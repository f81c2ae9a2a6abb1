/** The `chronik broker` entry point, which the benchmarks compile like a release. */
import { broker } from "../../core/host/cli/commands/broker.ts";
import { runCommandLine } from "../../core/host/cli/commandLine.ts";

process.exitCode = await runCommandLine(process.argv.slice(2), { broker });
