/** `npx tsx verify/compat/recordWorkshopNames.ts`: prints the `workshop/names.json` of the checked-out release. */
import { ALIASES } from "../../scripts/build/workshop/aliases.ts";
import { say } from "../../scripts/install.mjs";
import { CoreTypes } from "./workshop/coreTypes.ts";
import { recordNames } from "./workshop/offeredNames.ts";

const core = new CoreTypes(ALIASES);
const { tasks, regions, shapes } = recordNames(core);
core.close();

const linesOf = (record: object): string =>
  Object.entries(record)
    .map(([key, value]) => ` ${JSON.stringify(key)}: ${JSON.stringify(value)}`)
    .join(",\n");
say(`{"tasks": {\n${linesOf(tasks)}\n}, "regions": {\n${linesOf(regions)}\n},`);
say(`"shapes": ${JSON.stringify(shapes, null, 1)}}`);
