/** `npm run manual`: builds the manual into `dist/manual`. */
import { join } from "node:path";
import { checkNode, ensurePackages, root, say } from "./install.mjs";
import { buildManual } from "./manual/manual.mjs";
import { readOptions } from "./options.mjs";

const USAGE = `Usage: npm run manual
Builds docs/ into dist/manual. Fails if a link is broken, including one into dist/api if that exists.`;

readOptions(USAGE, { options: {} });
checkNode();
ensurePackages();
await buildManual(join(root, "dist"));
say("The manual is in dist/manual.");
