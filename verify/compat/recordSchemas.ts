/** `npx tsx verify/compat/recordSchemas.ts`: prints the `schemas.json` of the checked-out release. */
import { say } from "../../scripts/install.mjs";
import { currentSchemas } from "./schemas.ts";

say(JSON.stringify(currentSchemas(), null, 2));
