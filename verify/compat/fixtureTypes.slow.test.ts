/** Playwright does not check types, so only `tsc` notices when code for the fixture stops compiling. */
import { join } from "node:path";
import { onTestFinished, test } from "vitest";
import { root, tool } from "../../scripts/install.mjs";
import { UserFolder } from "../package/userFolder.ts";

const PROGRAM = `
  import { Cluster, type NewRecord } from ${JSON.stringify(join(root, "e2e", "cluster.ts"))};
  declare const cluster: Cluster;
  declare const record: NewRecord;
  class Logged extends Cluster {
    override async produce(given: NewRecord) { return await super.produce(given); }
    override readBack(partition: string) { return super.readBack(partition); }
  }
  const wrapper: Cluster["produce"] = (given) => cluster.produce(given);
  const { result } = await cluster.produce.call(cluster, record);
  const offset: number | null = (await result()).offset;
  const reads = await Promise.all(["orders-0"].map(cluster.readBack.bind(cluster)));
  const count: number = (await reads[0].result()).records.length;
  declare const named: Awaited<ReturnType<Cluster["produce"]>>;
  // @ts-expect-error
  (await named.result()).records;
  // @ts-expect-error
  (await (await cluster.produce(record)).result()).records;
  // @ts-expect-error
  (await (await cluster.readBack("orders-0")).result()).offset;`;

test("code that uses the handles of `produce` and `readBack` compiles", () => {
  const user = new UserFolder();
  onTestFinished(() => user.remove());
  const compilerOptions = {
    noUnusedLocals: false,
    rewriteRelativeImportExtensions: false,
    noUncheckedIndexedAccess: false,
    typeRoots: [join(root, "node_modules", "@types")],
  };
  const project = { extends: join(root, "tsconfig.node.json"), compilerOptions };
  user.write("tsconfig.json", JSON.stringify({ ...project, include: ["program.ts"] }));
  user.write("program.ts", PROGRAM);
  user.run(tool("tsc"), ["--project", "."]);
});
