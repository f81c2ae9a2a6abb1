import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../install.mjs";

const { version } = JSON.parse(readFileSync(join(root, "core", "package.json"), "utf8"));
export const TARBALL = `chronik-core-${version}.tgz`;

const STEPS_FROM_A_CLONE =
  /<!-- The published site replaces [^]*?<!-- End of the replaced steps\. -->/;

/**
 * Replaces the install guide's steps with one command, if `site` has the tarball. theme/manual.js fills in the URL,
 * because only the browser knows where the site is served.
 *
 * @param {string} markdown
 * @param {string} site
 * @returns {string}
 */
export function withSiteTarball(markdown, site) {
  if (!existsSync(join(site, TARBALL))) return markdown;
  return markdown.replace(
    STEPS_FROM_A_CLONE,
    `Run this command in your project or in an empty folder:

<pre class="wrapped"><code>npm install --save-dev --allow-remote=root <span id="tarball-url">URL</span></code></pre>

<noscript><p>Replace <code>URL</code> with the target of the download link below.</p></noscript>

npm 12 installs from a URL only with \`--allow-remote=root\`. Repeat the flag when you reinstall, as with \`npm ci\`, or add \`allow-remote=root\` to your project's \`.npmrc\`.

Each update of this site replaces the tarball, and a lock file that names the old one then fails to install. For a lasting project or a class,
<a id="tarball" href="../${TARBALL}" download>download the tarball</a>, keep it with your code, and write its path in place of the URL.`,
  );
}
