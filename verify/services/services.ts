import { balances } from "./balances.ts";
import { invoicing } from "./invoicing.ts";
import { outbox } from "./outbox.ts";
import { payments } from "./payments.ts";
import type { Service } from "./service.ts";
import { shipping } from "./shipping.ts";
import { signups } from "./signups.ts";
import { tracking } from "./tracking.ts";
import { warehouse } from "./warehouse.ts";

/** The services that `npm run bench -- faults` searches, by file name. */
export const SERVICES: Readonly<Record<string, Service>> = {
  invoicing,
  payments,
  shipping,
  balances,
  signups,
  outbox,
  warehouse,
  tracking,
};
