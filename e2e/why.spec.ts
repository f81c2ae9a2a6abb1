import { expect, test } from "./cluster.ts";

test("why() names the fault behind an election and an acknowledgment", async ({ cluster }) => {
  await cluster.open("?seed=1042&paused=1");
  const old = await cluster.leader();
  await cluster.kill(old.name);
  await cluster.runFor(1);
  await cluster.produce({ topic: "orders", partition: 0, key: "f", value: "paid" });
  await cluster.runFor(4);

  const kill = { kind: "fault", source: "kill", lane: old.name };
  const record = await cluster.why("record");
  expect(record.fact).toBe("acknowledged");
  expect(record.steps[0]).toMatchObject(kill);
  const election = await cluster.why(
    record.steps.find(({ kind }) => kind === "elected")!.question!,
  );
  expect(election).toEqual(await cluster.why("leader"));
  expect(election.steps[0]).toMatchObject(kill);
  await expect(cluster.why("node:n7")).rejects.toThrow("There is no node n7.");
});

test("a question in the URL is answered at its own time, wherever the playhead goes", async ({
  cluster,
  page,
}) => {
  await cluster.open("?seed=1042&paused=1&select=why:leader@9000000");
  const question = page.getByRole("heading", { name: "Why is n2 the Raft leader?" });
  await expect(question).toBeVisible();
  expect(await cluster.endSeconds()).toBe(9);
  await cluster.at(0.5);
  await expect(question).toBeVisible();
  expect((await cluster.why("leader")).fact).toBe("noLeader");
});
