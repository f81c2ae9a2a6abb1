import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createWorld } from "../../world/world.ts";
import type { ActionBody, World } from "../../sim/index.ts";
import { threeBrokers } from "../../sim/index.ts";
import { LivePage } from "./livePage.ts";

let folder: string;
let world: World;
let page: LivePage;
let address: URL;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "chronik-page-"));
  writeFileSync(join(folder, "index.html"), "<p>page</p>");
  world = createWorld(threeBrokers(7));
  world.runUntil(3_000_000);
  const host = {
    get run() {
      return world.run;
    },
    get nowUs() {
      return world.nowUs;
    },
    // oxlint-disable-next-line typescript/require-await -- Errors must reject the promise.
    act: async (body: ActionBody) => {
      const result = world.act(body);
      if (!result.ok) throw new Error(result.message);
      page.acted({ ...body, atUs: world.nowUs });
    },
  };
  page = await LivePage.open(host, folder, 0);
  address = new URL(page.address);
});

afterEach(() => {
  page.close();
  rmSync(folder, { recursive: true });
});

function ask(what: string, body = "", headers: Record<string, string> = {}): Promise<Response> {
  const authorization = `Bearer ${address.searchParams.get("live")}`;
  const given = { origin: address.origin, authorization, ...headers };
  return fetch(new URL(`cluster/${what}`, address), { method: "POST", headers: given, body });
}

const kill = (node: number): string => JSON.stringify({ kind: "kill", node });

test("serves the page", async () => {
  expect(await (await fetch(address)).text()).toBe("<p>page</p>");
});

test("streams the run so far, then new actions, then the final time", async () => {
  const { body } = await ask("run");
  await ask("act", kill(2));
  world.runUntil(4_000_000);
  page.close();
  const lines = (await new Response(body).text()).trimEnd().split("\n");
  const told = lines.map((line) => JSON.parse(line) as unknown);
  expect(told[0]).toMatchObject({ format: "chronik-run", seed: 7 });
  expect(told).toContainEqual(expect.objectContaining({ kind: "createTopic" }));
  expect(told.slice(-3)).toEqual([
    { nowUs: 3_000_000 },
    { atUs: 3_000_000, kind: "kill", node: 2 },
    { nowUs: 4_000_000 },
  ]);
});

test("closing also ends a connection that a browser has opened but not used", async () => {
  const socket = connect(Number(address.port), address.hostname);
  await once(socket, "connect");
  await ask("run");
  page.close();
  expect(await once(socket, "close")).toEqual([false]);
});

test("responds with 409 if the run is no longer available", async () => {
  Object.defineProperty(world, "run", {
    get() {
      throw new Error("It is too long.");
    },
  });
  const refused = await ask("run");
  expect([refused.status, await refused.text()]).toEqual([409, "It is too long."]);
});

test("performs actions sent by the page, and reports why an invalid action is rejected", async () => {
  expect((await ask("act", kill(2))).status).toBe(204);
  const again = await ask("act", kill(2));
  expect([again.status, await again.text()]).toEqual([
    409,
    "n2 is not running, so there is nothing to kill.",
  ]);
  const unknown = await ask("act", '{"kind":"shout"}');
  expect([unknown.status, await unknown.text()]).toEqual([400, expect.stringMatching(/kind/)]);
  expect((await ask("act", "{")).status).toBe(400);
});

test.each([
  ["a different origin", { origin: "http://localhost:1" }],
  ["an outdated token", { authorization: "Bearer old" }],
  ["a missing token", { authorization: "" }],
])("rejects a request with %s", async (_, headers) => {
  expect((await ask("run", "", headers)).status).toBe(403);
  expect((await ask("act", kill(2), headers)).status).toBe(403);
  expect(world.processes[1]?.state).toBe("running");
});
