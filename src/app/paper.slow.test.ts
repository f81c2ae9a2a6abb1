import { afterEach, expect, test } from "vitest";
import { groupScoped } from "../../ui/controls/command/groupScope.ts";
import { allCommands, objectCommands } from "../../ui/controls/command/objectCommands.ts";
import { paletteOptions } from "../../ui/controls/palette/paletteOptions.ts";
import { awaitedText } from "../../ui/panels/request/pendingText.ts";
import { app, frame, frames, openTabForEachTest, start } from "../testing/runningApp.ts";

openTabForEachTest();

// Each action builds a link, which needs the tab.
afterEach(() => expect.poll(() => (frame(), state().scenario.link)).not.toBe(""));

const state = () => app.store.pending();
const world = () => state().world!;
const withMembership = (wanted: string) =>
  world()
    .nodeNames.filter((name) => world().nodes[name]!.membership === wanted)
    .join(" ");
const QUIET = "Deliver until quiet";

/** Types each command in the palette, and lets it finish. */
function run(...names: string[]): void {
  for (const name of names) {
    const options = paletteOptions(name, state(), [], []);
    const command = options.find((one) => one.name === name);
    expect(command).toMatchObject({ name, disabledReason: null });
    for (const effect of command!.does) if (effect.kind === "intent") app.dispatch(effect.intent);
    frames(3);
    while (state().playback.isActing) frame();
  }
  expect(world().safety.violation).toBeNull();
}

async function elected(): Promise<void> {
  await start("?scenario=paper-manual&speed=10");
  run("Time out n1", QUIET);
}

test.each(["Read the last record", "Read topics"])(
  "%s waits in the inboxes of a deposed leader's group",
  async (read) => {
    await elected();
    run("Time out n3", "Deliver all to n2", "Deliver all to n4", "Deliver all to n3", "Drop all");
    run(`${read} on n1 with ReadIndex`, "Run for 3.000 s");
    expect(world().raft.reads).toMatchObject([{ state: "confirming" }]);
    run("Deliver all", "Deliver all");
    expect(world().raft.reads).toMatchObject([{ failure: "leaderChanged" }]);
  },
);

test("marks a local read that misses a committed record as stale", async () => {
  await elected();
  run(
    "Isolate n5",
    "Send a record",
    QUIET,
    "Read the last record on n5 locally",
    "Read the last record on n2 locally",
  );
  expect(world().raft.reads).toMatchObject([
    { record: null, isStale: true },
    { record: { key: "a" }, isStale: false },
  ]);
});

test.each([
  ["without", 1],
  ["with", 0],
])("a record resent %s a serial number is applied at offset %i", async (kind, offset) => {
  await elected();
  run(`Lose an acknowledgment ${kind} a serial number`, QUIET, "Resend the last record", QUIET);
  expect(world().sent).toMatchObject([{ state: "acknowledged", attempts: 2, offset }]);
});

test("the tools do not cover the stage unless they are opened there", async () => {
  await elected();
  run("Show the client", "Present this run");
  expect(state().selection).toBeNull();
  run("Lose an acknowledgment without a serial number");
  expect(state().selection).toBeNull();
});

test("a record's toast names no partition", async () => {
  await start("?scenario=paper&paused=1");
  run("Send a record");
  expect(state().toast?.text).toBe("You sent a record.");
});

test("a node that lags behind a snapshot installs it", async () => {
  await elected();
  run("Power off n5", "Send a record", "Send a record", QUIET, "Take a snapshot on n1");
  expect(world().logs["n1"]?.snapshotIndex).toBe(3);
  run("Restart n5", "Heartbeat from n1", QUIET);
  expect(world().logs["n5"]?.snapshotIndex).toBe(3);
});

test.each([
  [["Add a node"], "n1 n2 n3 n4 n5 n6"],
  [
    [
      "Power off n1",
      "Time out n2",
      QUIET,
      "Send a record with a serial number",
      QUIET,
      "Add a node",
    ],
    "n1 n2 n3 n4 n5 n6",
  ],
  [["Isolate n1", "Time out n2", QUIET, "Remove n1"], "n2 n3 n4 n5"],
  [["Remove n1"], "n2 n3 n4 n5"],
  [["Power off n5", "Remove n5"], "n1 n2 n3 n4"],
  [["Change the voters to n2"], "n2"],
  [["Change the voters to n1, n2, n3", QUIET, "Change the voters to n1, n4, n5"], "n1 n4 n5"],
])("%j needs only deliveries to change the voters", async (commands, voters) => {
  await elected();
  run(...commands, QUIET);
  expect(withMembership("voter")).toBe(voters);
  expect(world().partitions["orders-0"]?.replicas.join(" ")).toBe(voters);
});

test.each([1, 3, 9])(
  "a node count of %i keeps the paper's Raft and Manual mode",
  async (nodeCount) => {
    await start("?scenario=figure-8");
    const { seed, options } = state().scenario;
    app.dispatch({ kind: "openRun", seed, options: { ...options, nodeCount }, isManual: true });
    await expect.poll(() => (frame(), state().world?.nodeNames.length)).toBe(nodeCount);
    expect(world().raft.followed).toMatchObject({ isPlain: true, isManual: true });
    expect(withMembership("voter")).toBe(world().nodeNames.join(" "));
  },
);

test("reports a record as committed although its leader never learned that", async () => {
  await elected();
  run("Send a record", "Deliver all", "Power off n1", "Time out n2", QUIET);
  expect(awaitedText(state(), world().requests.at(-1)!, "a")).toBe(
    "committed, but the client was never told",
  );
});

test.each(["paper", "figure-7", "figure-8"])(
  "%s lists no Kafka command, and no request of its setup",
  async (name) => {
    await start(`?scenario=${name}&paused=1`);
    const listed = [
      ...groupScoped(allCommands(state()), state()),
      ...paletteOptions("", state(), [], []),
      ...["node:n1", "disk:n1", "client:c1"].flatMap(
        (ref) => objectCommands(ref, state())!.commands,
      ),
    ];
    const kafka =
      /orders|topic|(?<!network )partition|broker|acks|offset|produce|consume|idempot|ISR|metadata/i;
    expect(
      listed
        .map(({ name, disabledReason }) => `${name}: ${disabledReason}`)
        .filter((text) => kafka.test(text)),
    ).toEqual([]);
    expect(world().requests).toEqual([]);
  },
);
