import type { FlightKind, NodeView } from "@chronik/core/view";
import type { ReactNode } from "react";
import { EntryCell } from "../../shared/glyph/EntryCell.tsx";
import { MessageGlyph } from "../../shared/glyph/MessageGlyph.tsx";
import { SmallReplica } from "../../shared/glyph/SmallReplica.tsx";
import { Dialog } from "../../panels/notice/Dialog.tsx";
import { NodeFigure } from "../../stage/NodeFigure.tsx";
import { GLOSSARY } from "./glossary.ts";

/** Explains every symbol and technical term on the page. */
export function LegendDialog({ onClose }: { onClose: () => void }) {
  return (
    <Dialog name="Legend" title="Legend" className="legend-sheet" onClose={onClose}>
      <p className="small quiet">
        A node’s color and number show its term, and its outline shows its role. Hatching marks data
        that a power failure would lose. A crown marks the controller, and a pennant marks a
        partition leader.
      </p>
      <Symbols title="Nodes">
        {NODES.map(([state, meaning]) => (
          <Key key={meaning} meaning={meaning} width={46} height={56} left={-23} top={-34}>
            <g transform="scale(.6)">
              <NodeFigure node={{ ...NODE, ...state }} size={NODE_SIZE} />
            </g>
          </Key>
        ))}
      </Symbols>
      <Symbols title="Messages">
        {MESSAGES.map(([kind, meaning]) => (
          <Key key={kind} meaning={meaning} width={28} height={24} left={-14} top={-12}>
            <MessageGlyph kind={kind} />
          </Key>
        ))}
        {MARKS.map(([marks, meaning]) => (
          <Key key={meaning} meaning={meaning} width={36} height={30} left={-14} top={-15}>
            <MessageGlyph kind="append" {...marks} />
          </Key>
        ))}
      </Symbols>
      <Symbols title="Entries">
        {ENTRIES.map(([state, meaning]) => (
          <Key key={state} meaning={meaning} width={36} height={20} left={0} top={0}>
            <EntryCell
              x={0}
              y={0}
              width={36}
              height={20}
              term={3}
              state={state}
              text="3"
              lit={false}
            />
          </Key>
        ))}
        <Key meaning="committed up to the line, applied up to the dot" {...PIN_BOX}>
          <path className="stroke-ink w2 none" d="M0-10v20" />
          <circle className="fill-ink" cy="-10" r="3" />
        </Key>
        <Key meaning="included in a snapshot up to where the color ends" {...PIN_BOX}>
          <path className="stroke-ink-2 w3 none" d="M-14 0h28" />
          <path className="stroke-snapshot w3 none" d="M-14 0h14" />
        </Key>
      </Symbols>
      <Symbols title="Replicas">
        {REPLICAS.map(([look, isDown, meaning]) => (
          <Key key={meaning} meaning={meaning} width={28} height={20} left={-14} top={-10}>
            <SmallReplica x={0} y={4} size={10} look={look} isDown={isDown} />
          </Key>
        ))}
      </Symbols>
      <section aria-label="Glossary">
        <h3>Glossary</h3>
        <dl className="glossary">
          {GLOSSARY.map(({ word, meaning }) => (
            <div key={word}>
              <dt>{word}</dt>
              <dd>{meaning}</dd>
            </div>
          ))}
        </dl>
      </section>
    </Dialog>
  );
}

function Symbols({ title, children }: { title: string; children: ReactNode }) {
  return (
    <section aria-label={title}>
      <h3>{title}</h3>
      <dl>{children}</dl>
    </section>
  );
}

interface KeyProps {
  readonly meaning: string;
  readonly width: number;
  readonly height: number;
  readonly left: number;
  readonly top: number;
  readonly children: ReactNode;
}

function Key({ meaning, width, height, left, top, children }: KeyProps) {
  return (
    <div>
      <dt>
        <svg
          width={width}
          height={height}
          viewBox={`${left} ${top} ${width} ${height}`}
          aria-hidden="true"
        >
          {children}
        </svg>
      </dt>
      <dd>{meaning}</dd>
    </div>
  );
}

const PIN_BOX = { width: 28, height: 26, left: -14, top: -14 };
const NODE_SIZE = { nodeRadius: 28, outlineRadius: 34 };

const NODE: NodeView = {
  name: "n1",
  id: 1,
  rack: null,
  process: "running",
  hasPower: true,
  processSinceUs: 0,
  role: "follower",
  term: 3,
  votedFor: null,
  leader: null,
  commit: 0,
  applied: 0,
  votes: {},
  votesNeeded: 2,
  isolated: false,
  // The timer is so long that its arc appears static.
  timer: { startedAtUs: 0, expiresAtUs: 6.5e14, longestUs: 1e15 },
  pausedTimer: null,
  write: null,
  metadataHash: "",
  membership: "voter",
  brokerEpoch: 0,
  isFenced: false,
  isDamaged: false,
  isDiskFull: false,
  hasDiskLied: false,
  isPaused: false,
  clockPercent: 100,
};

const NODES: readonly (readonly [Partial<NodeView>, string])[] = [
  [
    {},
    "Raft follower: the arc is the time left on its election timer; a full ring is the longest timeout",
  ],
  [
    { role: "preCandidate", timer: null },
    "pre-candidate: requests pre-votes without increasing its term",
  ],
  [
    { role: "candidate", timer: null, votes: { n1: "granted", n2: "refused" } },
    "candidate: the dots are votes granted, rejected or pending",
  ],
  [{ role: "leader", timer: null }, "controller: the Raft leader, solid and crowned"],
  [{ role: "leader", term: 2, timer: null }, "stale controller: keeps its old term and color"],
  [{ membership: "learner" }, "learner: replicates the log but does not vote"],
  [
    { isPaused: true, timer: null, pausedTimer: { leftUs: 13, longestUs: 19 } },
    "paused: the process and its timer are frozen",
  ],
  [{ process: "crashed" }, "powered off or killed: only its disk remains"],
  [{ process: "stopped" }, "stopped itself after a disk failure or corruption"],
];

const MESSAGES: readonly (readonly [FlightKind, string])[] = [
  ["append", "AppendEntries"],
  ["heartbeat", "heartbeat; a pulse on the link in large clusters"],
  ["vote", "RequestVote"],
  ["preVote", "pre-vote"],
  ["snapshot", "InstallSnapshot"],
  ["produce", "client’s request"],
  ["fetch", "fetch; a dot when sent between brokers"],
];

const MARKS = [
  [{ answer: true }, "hollow: a response"],
  [{ answer: true, refused: true }, "struck through: rejected"],
  [{ held: true }, "bar in front: held"],
  [{ lost: true }, "a cross: lost"],
  [{ duplicate: true }, "second outline: duplicate"],
] as const;

const ENTRIES: readonly (readonly ["memory" | "disk", string])[] = [
  ["memory", "unsynced: lost in a power failure"],
  ["disk", "on disk; the number is its term"],
];

const REPLICAS = [
  ["leader", false, "partition leader"],
  ["inIsr", false, "follower in the ISR"],
  ["outOfIsr", false, "follower outside the ISR"],
  ["inIsr", true, "replica on a broker that is down"],
] as const;
