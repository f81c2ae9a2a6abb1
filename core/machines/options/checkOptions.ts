import type { RunOptions } from "./runOptions.ts";

export function wantsAudit(options: RunOptions): boolean {
  const { checkProgress = false, checkSpecifications = false } = options;
  return checkProgress || checkSpecifications;
}

export function wantsStepChecks(options: RunOptions, byDefault: boolean): boolean {
  return wantsAudit(options) || (options.checkSteps ?? byDefault);
}

/** Whether a `BaseWorld` can play the run. Only external clients send regular expressions. */
export function fitsBaseWorld(options: RunOptions): boolean {
  return !wantsStepChecks(options, false) && options.advertisedAddresses === undefined;
}
