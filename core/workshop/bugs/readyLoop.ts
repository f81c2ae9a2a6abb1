import type { DescribedBug, FamousBug, Hunk } from "../task.ts";
import { firstViolation, harm } from "./checks.ts";
import { commitFix, fourFixes, lockFix, loopPlan, panicReport } from "./chronikStream.ts";
import { GROUPS } from "./groups.ts";

const BUG = { kind: "bug", group: GROUPS.readyLoop, lessons: [] } as const;
const DESCRIBED = { ...BUG, kind: "described" } as const;
const LOOP = "core/broker/consensus/readyLoop.ts";
const APPLY = `${LOOP}##applyCommittedEntries` as const;
const APPLY_BY_TYPE = `if (entry.type === "EntryNormal") this.#state.apply(entry);
    else this.#applyConfChange(entry);`;

const RAFT_RS_CHECK: Hunk = [
  "core/raft/readyCycle.ts#advance",
  "this.#closeReady(ready);",
  `const { role, messages, messagesAfterAppend } = this.#raft;
  if (role !== "leader" && messages.length + messagesAfterAppend.length > 0) {
    assert(false, "not leader but has new msg after advance");
  }
  this.#closeReady(ready);`,
];
const TAKE_MESSAGES: Hunk = [
  `${LOOP}##sendPersistedMessages`,
  "this.#send(message);",
  "this.#send(message);\n  ready.persistedMessages = [];",
];
const CAN_VOTE = "if (!this.#peers.canVote()) return;";
const WAIT_IF_OPEN = `if (this.#open !== null) return;\n  ${CAN_VOTE}`;
const PROPOSE = "const result = this.raft.propose(data);";
const HOLD_THE_LOCK: readonly Hunk[] = [
  [
    `${LOOP}#step`,
    "this.#observer?.before(message);",
    `if (this.#open !== null) return void (this.waiting ??= []).push(message);
  this.#observer?.before(message);`,
  ],
  [
    `${LOOP}##close`,
    "return true;",
    "for (const message of this.waiting?.splice(0) ?? []) this.step(message);\n  return true;",
  ],
  [`${LOOP}#tick`, CAN_VOTE, WAIT_IF_OPEN],
  [`${LOOP}#timeOut`, CAN_VOTE, WAIT_IF_OPEN],
  [
    `${LOOP}#propose`,
    PROPOSE,
    `if (this.#open !== null && this.raft.role !== "leader") return false;\n  ${PROPOSE}`,
  ],
];

export const READY_LOOP_BUGS: readonly (FamousBug | DescribedBug)[] = [
  {
    ...BUG,
    id: "new-msg-after-advance",
    title: "“Not leader but has new msg after advance”",
    about:
      "A broker built on raft-rs panicked with this message within a second of starting. Its authors tried three fixes, and only one of them removes the cause.",
    hunks: [RAFT_RS_CHECK, TAKE_MESSAGES],
    note: "The first change adds the check that raft-rs makes in `advance()`. The second takes the messages out of the Ready, as that broker did.",
    rule: "A broker with a healthy disk never stops",
    // The early invariants assume that Raft handles a message on delivery, which the lock delays.
    check: { ...harm("raft"), runs: 600 },
    fixes: [
      {
        title: "Leave the Ready untouched",
        about:
          "Send the messages without taking them, so that `advance()` gets the Ready unchanged.",
        hunks: [RAFT_RS_CHECK],
        isCorrect: false,
      },
      {
        title: "Hold the lock until advance()",
        about:
          "While a Ready is open, messages wait, timers stop, and a follower proposes nothing.",
        hunks: [RAFT_RS_CHECK, TAKE_MESSAGES, ...HOLD_THE_LOCK],
        isCorrect: true,
      },
      {
        title: "Propose only on the leader",
        about: "Reject proposals on other nodes, so that they have no new message to forward.",
        hunks: [
          RAFT_RS_CHECK,
          TAKE_MESSAGES,
          [
            `${LOOP}#propose`,
            PROPOSE,
            `if (this.raft.role !== "leader") return false;\n  ${PROPOSE}`,
          ],
        ],
        isCorrect: false,
      },
    ],
    sources: [
      fourFixes("One report blames proposals on nodes that are not the leader."),
      panicReport("Another blames taking the messages out of the Ready."),
      lockFix(
        "A day later, the loop takes the messages and holds one lock from ready() to advance().",
      ),
    ],
    lessons: ["the-bug-report-that-was-wrong"],
  },
  {
    ...BUG,
    id: "no-ready-loop",
    title: "There is no Ready loop",
    about:
      "Raft performs no I/O of its own. Unless the host takes its Readys, nothing is written, sent or applied.",
    hunks: [["core/broker/consensus/raftMetadataLog.ts#run", "\n  this.#loop.run();", ""]],
    note: "The timers still fire and the nodes still campaign, but their vote requests stay inside Raft.",
    rule: "A leader is elected",
    check: firstViolation("raft"),
    sources: [
      loopPlan("The broker had a Raft node but no loop, so no proposal was ever committed."),
    ],
  },
  {
    ...BUG,
    id: "messages-never-sent",
    title: "Messages are never sent",
    about: "The loop takes Raft’s messages from each Ready, but never passes them to the network.",
    hunks: [[`${LOOP}##send`, "\n  this.#peers.send(message);", ""]],
    note: "A single node needs no messages, so only a test with a cluster shows the bug.",
    rule: "A leader is elected",
    check: firstViolation("raft"),
    sources: [loopPlan("The first version of the loop only logs the messages for its peers.")],
  },
  {
    ...BUG,
    id: "advance-before-storing",
    title: "The loop advances before storing entries",
    about:
      "After `advance()`, Raft drops its own copy of the Ready’s entries and reads them from storage. They must be there by then.",
    hunks: [
      [`${LOOP}##runStage`, "\n  if (isAwaitingDisk(open)) return this.#noteDurable(open);", ""],
    ],
    note: "This line waits for the write, and then hands the entries to Raft’s storage. Chronik’s Raft checks for them in `advance()`; raft-rs does not.",
    rule: "A broker with a healthy disk never stops",
    check: harm("raft"),
    sources: [
      commitFix(
        "A leader was elected, but its last index fell back to 0 and nothing was committed.",
      ),
    ],
    lessons: ["the-ready-loop"],
  },
  {
    ...BUG,
    id: "apply-before-persist",
    title: "Entries are applied before they are persisted",
    about:
      "One Ready can contain an entry both to persist and to apply. If it is applied first, a crash leaves the state machine’s effects ahead of the log.",
    hunks: [
      [
        `${LOOP}#readyOrder`,
        '"send", "persist", "sendAfter", "apply"',
        '"apply", "send", "persist", "sendAfter"',
      ],
    ],
    note: "This happens on a follower that receives an entry which the others have already committed.",
    rule: "Persist before responding",
    check: firstViolation("raft", { contractChecker: false }),
    sources: [loopPlan("The loop’s first step is to apply the committed entries.")],
  },
  {
    ...BUG,
    id: "empty-entry-ends-the-batch",
    title: "An empty entry ends the batch",
    about:
      "Every new leader appends an empty entry, which is not a valid command. The loop gives up on the rest of that batch, but still advances.",
    hunks: [
      [APPLY, "for (const entry", "let hasFailed = false;\n  for (const entry"],
      [
        APPLY,
        'if (entry.type === "EntryNormal")',
        `hasFailed ||= entry.data.length === 0;
    if (hasFailed) this.#state.skip(entry);
    else if (entry.type === "EntryNormal")`,
      ],
    ],
    note: "Batches differ from node to node, so each node skips different commands. A restarted node gets its whole log as one batch.",
    rule: "State Machine Safety",
    check: harm("raft"),
    sources: [
      loopPlan(
        "The function that applies a batch returns at the first entry that it cannot decode.",
      ),
    ],
  },
  {
    ...BUG,
    id: "membership-change-as-command",
    title: "A membership change is decoded as a command",
    about:
      "The log contains Raft’s own membership changes among the application’s commands. Only the entry’s type tells them apart.",
    hunks: [[APPLY, APPLY_BY_TYPE, "this.#state.apply(entry);"]],
    note: "The cluster works until its first membership change. That entry is committed, so it stops every node that applies it.",
    rule: "A broker with a healthy disk never stops",
    check: harm("membership"),
    sources: [
      loopPlan("Every committed entry is decoded as a metadata command, whatever its type."),
    ],
  },
  {
    ...BUG,
    id: "apply-error-ignored",
    title: "An apply error is only logged",
    about:
      "When a committed entry cannot be applied, the loop continues with the next one. The applied index then includes an entry that had no effect.",
    hunks: [
      [
        APPLY,
        APPLY_BY_TYPE,
        `try {
      this.#state.apply(entry);
    } catch {
      // Log the error and continue.
    }`,
      ],
    ],
    note: "Here, the entries that fail are membership changes. No node crashes, and no change takes effect.",
    rule: "Partitions recover",
    check: harm("membership"),
    sources: [loopPlan("The loop logs a failure to apply entries, and then calls advance().")],
  },
  {
    ...BUG,
    id: "advance-skipped",
    title: "advance() is skipped if the lock is busy",
    about:
      "The loop takes the Raft node’s lock again to call `advance()`. If it does not get the lock, it logs an error and starts its next turn with the Ready still open.",
    hunks: [
      [
        `${LOOP}#step`,
        "this.#observer?.before(message);",
        "this.isLockBusy = this.#open !== null;\n  this.#observer?.before(message);",
      ],
      [
        `${LOOP}##advance`,
        "this.raft.advance(ready);",
        "if (this.isLockBusy) return;\n  this.raft.advance(ready);",
      ],
    ],
    note: "A Chronik broker has no lock, so here it counts as busy if a message arrives while the Ready is open. Raft never learns that this Ready was written and applied.",
    rule: "A broker with a healthy disk never stops",
    check: harm("raft"),
    sources: [
      panicReport(
        "The loop continues with its next turn if it cannot take the lock for advance().",
      ),
    ],
  },
  {
    ...BUG,
    id: "one-ready-per-tick",
    title: "The loop takes one Ready per tick",
    about:
      "The loop sleeps for 100 ms, ticks Raft, and takes one Ready. A message that arrives in between is handled immediately, but its response waits for the next tick.",
    hunks: [
      [
        `${LOOP}#tick`,
        "this.#snapshotSends.tick();",
        "this.hasTicked = true;\n  this.#snapshotSends.tick();",
      ],
      [
        `${LOOP}#run`,
        "while (this.#open !== null || this.raft.hasReady()) {",
        `let mayTake = this.hasTicked;
  this.hasTicked = false;
  while (this.#open !== null || (mayTake && this.raft.hasReady())) {
    mayTake = false;`,
      ],
    ],
    note: "Raft stays safe, but gets slow. A commit waits for three ticks: the leader’s to send the entry, a follower’s to acknowledge it, and the leader’s again to apply it.",
    rule: "Raft acts on time",
    // The delays are too short to miss a deadline, so only Raft's duties show them.
    check: firstViolation("raft", { checkSpecifications: true, preVote: false }),
    sources: [loopPlan("The loop looks for a Ready only after each tick of its 100 ms timer.")],
  },
  {
    ...DESCRIBED,
    id: "leadership-checked-under-another-lock",
    title: "Leadership is checked under another lock",
    about:
      "The host checks that it is the leader, releases the lock, and takes it again to propose. It can be deposed in between.",
    paragraphs: [
      "A task takes a read lock on the Raft node, sees that it is the leader, and releases the lock. Another task then delivers a message with a higher term. When the first task gets the write lock and calls `propose()`, the node is a follower.",
      "Raft itself stays safe: a follower forwards the proposal or drops it. But the caller acts on a check that no longer holds. If a Ready is open, the forwarded proposal also causes the panic that the check was meant to prevent.",
      "The check and the proposal must happen under one lock. A Chronik broker handles one input at a time on one thread, so no edit can run anything between the two.",
    ],
    sources: [
      fourFixes("The fix for the panic reads the role under one lock and proposes under a second."),
    ],
  },
  {
    ...DESCRIBED,
    id: "light-ready-dropped",
    title: "The result of advance() is dropped",
    about:
      "In raft-rs, `advance()` returns a `LightReady` with more messages and committed entries. A host that ignores it never applies those entries.",
    paragraphs: [
      "A leader counts its own copy of an entry when `advance()` reports the write. If that completes a majority, the entry is committed during the call. raft-rs returns it in the `LightReady`, and does not repeat it in a later Ready.",
      "On a single node, every entry is committed this way, so the commit index rises while nothing is applied. With three nodes, a follower’s response usually completes the majority, which hides the bug.",
      "Chronik’s loop uses etcd’s interface, in which `advance()` returns nothing and such entries appear in the next Ready. There is no result that an edit could drop.",
    ],
    sources: [loopPlan("The loop calls advance() and discards its result.")],
  },
];
