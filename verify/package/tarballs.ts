import { join } from "node:path";
import { IS_FULL_SCALE } from "../../core/base/testScale.contract.ts";
import { RELEASE } from "../../core/run/release.ts";
import { buildOnce } from "../../scripts/build/buildOnce.mjs";
import { root } from "../../scripts/install.mjs";
import { cloneCheckout, UserFolder } from "./userFolder.ts";

export const PACK_TIMEOUT_MS = 900_000;

export interface Tarballs {
  readonly core: string;
  readonly project: string;
}

/** The first test file that calls this packs both packages, and the others wait for it. */
export async function packOnce(): Promise<Tarballs> {
  const folder = await buildOnce("tarballs", pack);
  const core = join(folder, `chronik-core-${RELEASE}.tgz`);
  return { core, project: join(folder, `chronik-playground-${RELEASE}.tgz`) };
}

/** The full tier packs a fresh clone, in which packing must also install the tools. */
function pack(destination: string): void {
  const user = IS_FULL_SCALE ? cloneCheckout() : new UserFolder();
  const source = IS_FULL_SCALE ? user.path : root;
  const args = ["pack", "--loglevel=error", `--pack-destination=${destination}`];
  // Packing the project builds the core too.
  user.run("npm", args, source);
  user.run("npm", [...args, "--workspace=core", "--ignore-scripts"], source);
  user.remove();
}
