import type { RunOptions } from "./runOptions.ts";

export function wantsAudit(options: RunOptions): boolean {
  const { checkProgress = false, checkSpecifications = false, recoveryCheckBytes = 0 } = options;
  return checkProgress || checkSpecifications || recoveryCheckBytes > 0;
}

export function wantsStepChecks(options: RunOptions, byDefault: boolean): boolean {
  return wantsAudit(options) || (options.checkSteps ?? byDefault);
}

/** Whether a `BaseWorld` can play the run. Only external clients send regular expressions. */
export function fitsBaseWorld(options: RunOptions): boolean {
  return !wantsStepChecks(options, false) && options.advertisedAddresses === undefined;
}
