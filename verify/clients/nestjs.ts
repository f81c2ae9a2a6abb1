import { copyFileSync, existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { startCluster } from "../../core/host/cluster.ts";
import { cacheFolder } from "./cache.ts";
import { outcomeOf } from "./checks.ts";
import type { Outcome } from "./checks.ts";
import { UnsupportedError } from "./client.ts";
import { run } from "./run.ts";

const NESTJS_VERSION = "12.6.3";
const DEPENDENCIES = {
  "@nestjs/common": NESTJS_VERSION,
  "@nestjs/core": NESTJS_VERSION,
  "@nestjs/microservices": NESTJS_VERSION,
  kafkajs: "2.2.4",
  "reflect-metadata": "0.2.2",
  rxjs: "7.8.2",
};

/** Runs a NestJS Kafka microservice with its default settings against a cluster without options. */
export function tryNestjs(): Promise<Outcome> {
  return outcomeOf(async () => {
    const folder = await install();
    const program = join(folder, "service.mjs");
    copyFileSync(join(import.meta.dirname, "programs", "nestjs.mjs"), program);
    const cluster = await startCluster();
    try {
      const printed = await run({ file: process.execPath, args: [program, ...cluster.brokers] });
      if (!printed.includes("sum 6, event paid")) throw new Error(`Unexpected output: ${printed}`);
    } finally {
      await cluster.stop();
    }
  });
}

async function install(): Promise<string> {
  const folder = cacheFolder(`nestjs-${NESTJS_VERSION}`);
  // npm writes this file last, so an interrupted installation is repeated.
  if (existsSync(join(folder, "package-lock.json"))) return folder;
  const manifest = { private: true, dependencies: DEPENDENCIES };
  writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
  const flags = ["--no-audit", "--no-fund", "--ignore-scripts", "--loglevel=error"];
  try {
    await run({ file: "npm", args: ["install", ...flags, "--prefix", folder] });
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new UnsupportedError(`npm install failed: ${reason}`);
  }
  return folder;
}
