import { byHand, DELIVER, DROP, heartbeat, inTurn, send, timeOut, UNTIL_QUIET } from "./scripts.ts";
import type { Chapter } from "./chapter.ts";

const read = (node: number, mode: string): string =>
  `readRecord n${node} ${mode} raftGroup=orders-0`;

/** n1 fails before it can respond, and n2 commits the record. A client's first serial number takes time to assign. */
const unanswered = (hasSerial: boolean): string =>
  byHand(
    3,
    [timeOut(1), UNTIL_QUIET, `${send(1, "a")[0]} idempotent=${hasSerial}\nrun 1s`, DELIVER, DROP],
    ["kill n1", timeOut(2), UNTIL_QUIET],
  );
const UNANSWERED = [
  "raft orders-0 leader=n2 logs=(down 112 112)",
  "orders-0 n2 holds=(a=1)",
  "acknowledged=0",
];
const RESEND = { label: "Resend record a", script: inTurn("resend node=n2", UNTIL_QUIET) };

export const clients: Chapter = [
  {
    script: byHand(
      3,
      [timeOut(1), UNTIL_QUIET, ...send(1, "a"), UNTIL_QUIET],
      ["cut n1", timeOut(2), UNTIL_QUIET, ...send(2, "b"), UNTIL_QUIET],
    ),
    question: "A client asks n1 for the last record. What does it get?",
    situation: "n1 is isolated, and n2 has since committed record b. n1 reads only its own state.",
    given: ["raft orders-0 leaders=(n1 n2) commits=(2 4 4)", "n1 side=1", "acknowledged=2"],
    act: { label: "Read locally on n1", script: inTurn(read(1, "local")) },
    note: "Record b was acknowledged before the read began, so the read is not linearizable (§8).",
    checks: ["reads n1 orders-0 state=served key=a"],
    visible: {
      question: ["network partition", "n1: not record b", "Client sent b: acknowledged"],
      result: ["Client sent b: acknowledged", "Local read on n1: returned record a: stale"],
    },
  },
  {
    question: "What does n1 return with ReadIndex?",
    situation:
      "ReadIndex is §8’s rule: a leader exchanges heartbeats with a majority before it responds.",
    act: { label: "ReadIndex on n1", script: inTurn(read(1, "readIndex")) },
    note: "No majority confirms that n1 still leads, so the client reads nothing stale (§8).",
    checks: ["reads n1 orders-0 state=confirming confirmedBy=n1"],
    visible: {
      question: ["network partition"],
      result: ["n2 n3: lost: heartbeat from n1", "ReadIndex on n1: waits for a majority"],
    },
  },
  {
    question: "Can n2 serve the same read without n1?",
    situation: "§8: a leader must also have committed an entry of its own term, such as its no-op.",
    act: { label: "ReadIndex on n2", script: inTurn(read(2, "readIndex"), DELIVER, DELIVER) },
    note: "n2 and n3 are a majority. The read took one round trip, and no log entry (§8).",
    checks: ["reads n2 orders-0 state=served key=b", "raft orders-0 logs=(11 1122 1122)"],
    visible: {
      question: ["n2: entry 4 from term 2; committed up to entry 4"],
      result: [
        "n1: lost: heartbeat from n2",
        "n2: Heard from n3",
        "ReadIndex on n2: returned record b",
      ],
    },
  },
  {
    script: inTurn("heal", heartbeat(1)),
    question: "The network heals. What becomes of n1’s read?",
    situation:
      "n1 has sent its heartbeats again. §5.1: a node rejects a request with a stale term.",
    given: ["reads n1 orders-0 state=confirming", "raft orders-0 inboxes=(0 1 1)"],
    act: { label: "Deliver two rounds", script: inTurn(DELIVER, DELIVER) },
    note: "n1 learned of term 2 and gave up the read. The client has to ask the new leader (§8).",
    checks: ["reads n1 orders-0 state=failed", "raft orders-0 leaders=n2 terms=(2 2 2)"],
    visible: {
      question: ["n2 n3: heartbeat from n1"],
      result: ["n1: Stepped down", "ReadIndex on n1: failed: leader changed"],
    },
  },
  {
    script: unanswered(false),
    question: "The client resends record a. Is it applied again?",
    situation:
      "A new run: n1 replicated record a, but failed before it could respond. n2 now leads.",
    given: UNANSWERED,
    act: RESEND,
    note: "n2 cannot tell a retry from a new command, so §8 gives each command a serial number.",
    checks: ["orders-0 n2 holds=(a=1, a=1)"],
    visible: {
      question: ["Client sent a: waiting", "n2’s state machine: a"],
      result: ["n2’s state machine: a, a"],
    },
  },
  {
    script: unanswered(true),
    question: "Is it applied again if it has a serial number?",
    situation: "The same failure. §8: the state machine tracks each client’s latest serial number.",
    given: UNANSWERED,
    act: RESEND,
    note: "The retry has the same number, so the state machine responds without applying it (§8).",
    checks: ["orders-0 n2 holds=(a=1)", "raft orders-0 commits=(down 4 4)", "acknowledged=1"],
    visible: {
      question: ["Client sent a, with a serial number: waiting"],
      result: ["n2: entry 4 of term 2 on n2: record a", "n2’s state machine: a", "not a, a"],
    },
  },
];
