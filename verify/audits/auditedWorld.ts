import type { Audit, Found } from "../../core/invariants/audit.ts";
import type { BrokerRules } from "../../core/invariants/brokerRules.ts";
import { RECOVERY_COMPLETE } from "../../core/invariants/rules.ts";
import type { Run } from "../../core/run/run.ts";
import { BaseWorld } from "../../core/world/baseWorld.ts";
import { EXTENSIONS } from "../../core/world/extensions.ts";
import type { WorldHooks } from "../../core/world/hooks.ts";
import { ClassicGroups } from "./classicGroups/classicGroups.ts";
import { ConsumerGroupRules } from "./consumerGroups/consumerGroupRules.ts";
import { ControllerRules } from "./controller/controllerRules.ts";
import { ExpiryRules } from "./offsets/expiryRules.ts";
import { RecoveryChecks } from "./recovery/recoveryChecks.ts";
import { PartitionClaims } from "./requests/partitionClaims.ts";
import { CoordinatorClaims } from "./requests/coordinatorClaims.ts";
import { RecordQueries } from "./requests/recordQueries.ts";
import { ResponseDeadlines } from "./requests/responseDeadlines.ts";
import { ServedRequests } from "./requests/servedRequests.ts";
import type { RequestChecker } from "./requests/servedRequests.ts";
import { TransactionDeadlines } from "./transactions/transactionDeadlines.ts";
import { TransactionLog } from "./transactions/transactionLog.ts";
import { TransactionResponses } from "./transactions/transactionResponses.ts";

/** All searches and replays use one budget, because it decides which copies are recovered. */
export const RECOVERY_BYTES = 3_000;

/**
 * A world in which `checkSpecifications` also turns on the audits of this folder. They may read `recoveryBytes` per
 * disk operation to recover copies of the disks.
 */
export class AuditedWorld extends BaseWorld {
  constructor(run: Run, hooks: WorldHooks = {}, recoveryBytes = 0) {
    const createAudits = (rules: BrokerRules, found: Found): readonly Audit[] => [
      requestAudit(rules, run.options.checkProgress ?? false, found),
      ...(recoveryBytes > 0 && rules.isChecked(RECOVERY_COMPLETE)
        ? [recoveryAudit(recoveryBytes, found)]
        : []),
    ];
    super(run, hooks, { ...EXTENSIONS, createAudits });
  }
}

function requestAudit(rules: BrokerRules, checkProgress: boolean, found: Found): Audit {
  const log = new TransactionLog(rules, rules.clocks);
  rules.replicaChanged = (replica) => log.check(replica);
  return new ServedRequests(requestCheckers(rules, log, checkProgress), found);
}

function recoveryAudit(bytesPerOperation: number, found: Found): Audit {
  const checks = new RecoveryChecks(bytesPerOperation);
  return {
    released: (process, input, synced, nowUs) =>
      found(checks.stepped(process, input, synced, nowUs), nowUs),
  };
}

/** In the order in which they report. */
function requestCheckers(
  rules: BrokerRules,
  log: TransactionLog,
  checkProgress: boolean,
): readonly RequestChecker[] {
  return [
    new PartitionClaims(),
    new CoordinatorClaims(),
    new RecordQueries(),
    new ControllerRules(checkProgress),
    new ConsumerGroupRules(rules),
    new TransactionResponses(log),
    ...(checkProgress ? [new TransactionDeadlines(log)] : []),
    new ClassicGroups(checkProgress),
    ...(checkProgress ? [new ExpiryRules(), new ResponseDeadlines()] : []),
  ];
}
