import { test } from "vitest";
import { SERVICES } from "./services.ts";

test.each(Object.entries(SERVICES))(
  "the test of %s passes without faults, with and without the bug",
  async (_, service) => {
    await service.test(false);
    await service.test(true);
  },
);
