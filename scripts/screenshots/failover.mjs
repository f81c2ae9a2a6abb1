/** The animation at the top of the README: a record survives the loss of its partition's leader. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ensurePackages, root, say, startTool } from "../install.mjs";
import { Film, FRAME_MS } from "./film.mjs";

/** Outside the manual's images, which would make the package a tenth larger. */
const FOLDER = "docs";
const BYTES_MAX = 1_500_000;
const RESULT_MS_MAX = 30_000;

export const FAILOVER = {
  address: "?scenario=failover&paused=1",
  prepare: (page) => Film.prepare(page),
  async bring(page) {
    const button = (name) => page.getByRole("button", { name });
    const headline = (name) => page.getByRole("heading", { level: 1, name });
    const film = new Film(page);
    await film.start({ x: page.viewportSize().width / 3, y: page.viewportSize().height * 0.8 });
    await page.keyboard.press("Space");
    await film.play(800);
    await film.click(button("Send a record"));
    await film.playUntil(headline(/acknowledged/), RESULT_MS_MAX);
    await film.play(1_200);
    await film.click(button("Kill the leader"));
    await film.playUntil(headline(/has a new leader/), RESULT_MS_MAX);
    await film.play(4_000);
    return film.frames;
  },
};

/** For these flat colors, lossless WebP is smaller than both GIF and lossy WebP. */
export async function saveAnimation(_page, name, /** @type {Buffer[]} */ frames) {
  ensurePackages(import.meta.dirname);
  const { default: sharp } = await startTool("sharp", import.meta.dirname, () => import("sharp"));
  const image = await sharp(frames, { join: { animated: true } })
    .webp({ lossless: true, loop: 0, delay: frames.map(() => FRAME_MS) })
    .toBuffer();
  const size = `${(frames.length * FRAME_MS) / 1_000} s in ${Math.ceil(image.length / 1_000)} kB`;
  if (image.length > BYTES_MAX)
    throw new Error(`The animation has ${size}. Shorten it to ${BYTES_MAX / 1_000} kB or less.`);
  writeFileSync(join(root, FOLDER, `${name}.webp`), image);
  say(`${FOLDER}/${name}.webp has ${size}.`);
}
