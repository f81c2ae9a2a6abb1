/**
 * `node verify/compat/apiBaseline.mjs API.mjs FOLDER`: runs the API baseline of an earlier release against the
 * packages installed in FOLDER. Fails on any difference that is not listed here.
 */
import { spawnSync } from "node:child_process";
import { root, say } from "../../scripts/install.mjs";

const EXPECTED = [
  // Additions are backward compatible.
  /: was nothing, is /,
  // Broker and client fixes change traces; old runs are replayed by the page of their release.
  /^run: .*: (traceHash|bare|commit): was /,
  // The scenario's producer now stops earlier, because brokers handle its requests concurrently.
  /^run: scenario five-in-trouble: acknowledged: was 172, is 170$/,
  // The index counts the broker's own entries, which now include `raiseMetadataVersion`.
  /^broker: admin\.0\.result\.facts\.applied index\.value: was 5, is 6$/,
];

const [, , baseline, folder] = process.argv;
const { status, stdout, stderr } = spawnSync(process.execPath, [baseline, folder, "--all"], {
  cwd: root,
  encoding: "utf8",
});
const differences = stderr.split("\n").filter((line) => line !== "");
const broken = differences.filter((line) => !EXPECTED.some((known) => known.test(line)));
for (const line of broken) say(line);
say(stdout.trim());
const isUnexplained = status !== 0 && differences.length === 0;
say(`${differences.length - broken.length} expected and ${broken.length} unexpected differences.`);
process.exit(broken.length > 0 || isUnexplained ? 1 : 0);
