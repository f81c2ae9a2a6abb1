/** `node scripts/build/buildPage.mjs FOLDER`: replaces the folder with the production build of the page. */
import { cp, rm } from "node:fs/promises";
import { run, tool } from "../install.mjs";
import { buildOnce } from "./buildOnce.mjs";

const [, , destination] = process.argv;
const page = await buildOnce("page", (folder) => {
  const args = ["build", "--logLevel=warn", `--outDir=${folder}`, "--emptyOutDir"];
  // With an inherited NODE_ENV, such as "test", Vite would bundle React's development build.
  run(tool("vite"), args, { NODE_ENV: "production" });
});
await rm(destination, { recursive: true, force: true });
await cp(page, destination, { recursive: true });
