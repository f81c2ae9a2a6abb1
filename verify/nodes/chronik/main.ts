/** Usage: npx --no-install chronik raft check -- node --import tsx verify/nodes/chronik/main.ts */
import { createInterface } from "node:readline";
import { step } from "./node.ts";

createInterface({ input: process.stdin }).on("line", (line) => {
  if (line.trim() === "") return;
  const lines = step(JSON.parse(line)).map((output) => `${JSON.stringify(output)}\n`);
  process.stdout.write(lines.join(""));
});
