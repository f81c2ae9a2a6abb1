import type { EventView } from "@chronik/core/view";
import { speedAtStep, SPEEDS, speedStep } from "../time/speedSteps.ts";
import type { PageState, StepUnit } from "../../page.ts";
import { playDisabledReason, playIntent } from "../time/playButton.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import { does, firstReason, withoutKey } from "./command.ts";
import type { Command, Submenu } from "./command.ts";
import { withoutStageKeys } from "./stageKeys.ts";
import { isPlaying } from "../../shared/isPlaying.ts";

const BACK_US = -10_000;
const ON_US = 10_000;

/** Every command that moves the playhead. */
export function timeCommands(state: PageState): readonly Command[] {
  return withoutStageKeys(
    [...playCommands(state), ...stepCommands(state), ...goCommands(state)],
    state,
  );
}

function playCommands(state: PageState): readonly Command[] {
  const { speed, autoSlow } = state.playback;
  const disabledReason = playDisabledReason(state);
  const runs = disabledReason === null && isPlaying(state);
  const step = speedStep(speed);
  const base = { section: "play", disabledReason: null };
  return [
    {
      ...base,
      id: "play",
      name: runs ? "Pause time" : "Play",
      words: "stop start run",
      key: "Space",
      disabledReason,
      does: does(playIntent(state)),
    },
    {
      ...base,
      id: "live",
      name: "Go live",
      words: "end now latest",
      key: "L",
      does: does({ kind: "goLive" }),
    },
    {
      ...base,
      id: "slower",
      name: "Slower",
      words: "speed",
      key: "[",
      disabledReason: firstReason([step === 0, "Already at the lowest speed."]),
      does: does({ kind: "setSpeed", speed: speedAtStep(step - 1) }),
    },
    {
      ...base,
      id: "faster",
      name: "Faster",
      words: "speed",
      key: "]",
      disabledReason: firstReason([step === SPEEDS.length - 1, "Already at the highest speed."]),
      does: does({ kind: "setSpeed", speed: speedAtStep(step + 1) }),
    },
    {
      ...base,
      id: "autoSlow",
      name: "Slow down automatically for key events",
      words: "auto-slow elections losses results speed up waits",
      isOn: autoSlow,
      does: does({ kind: "setAutoSlow", on: !autoSlow }),
    },
  ];
}

const UNITS: readonly StepUnit[] = ["event", "ready", "tick"];
const UNIT_WORDS = { event: "event", ready: "Ready", tick: "tick" };

function stepCommands({ playback, selectedNode }: PageState): readonly Command[] {
  const { stepBy } = playback;
  const base = { section: "step", disabledReason: null, words: "step to" };
  return [
    ...stepTo("next", "Next", stepBy, "."),
    ...stepTo("previous", "Previous", stepBy, ","),
    {
      ...base,
      id: "nextMoment",
      name: "Next message, write or tick",
      key: ">",
      does: does({ kind: "nextEvent", by: "moment" }),
    },
    {
      ...base,
      id: "previousMoment",
      name: "Previous message, write or tick",
      key: "<",
      does: does({ kind: "previousEvent", by: "moment" }),
    },
    ...readySteps(selectedNode, selectedNode),
    ...UNITS.map((unit): Command => ({
      ...base,
      id: `stepBy:${unit}`,
      name: `Step by ${UNIT_WORDS[unit]}`,
      isOn: stepBy === unit,
      does: does({ kind: "setStepBy", unit }),
    })),
  ];
}

function stepTo(
  kind: "next" | "previous",
  word: string,
  stepBy: StepUnit,
  key: string,
): readonly Command[] {
  return [
    {
      id: kind,
      name: `${word} ${UNIT_WORDS[stepBy]}`,
      words: "step to",
      key,
      section: "step",
      disabledReason: null,
      does: does({ kind: `${kind}Event` }),
    },
  ];
}

/** Commands that step to a node's next and previous Ready. */
export function readySteps(node: string, selectedNode: string): readonly Command[] {
  const base = { section: "step", disabledReason: null, words: "step to batch" };
  const steps: readonly Command[] = [
    {
      ...base,
      id: `nextReady:${node}`,
      name: `Next Ready on ${node}`,
      key: "B",
      does: [...does({ kind: "selectNode", node }), ...does({ kind: "nextEvent", by: "ready" })],
    },
    {
      ...base,
      id: `previousReady:${node}`,
      name: `Previous Ready on ${node}`,
      key: "Shift+B",
      does: [
        ...does({ kind: "selectNode", node }),
        ...does({ kind: "previousEvent", by: "ready" }),
      ],
    },
  ];
  return node === selectedNode ? steps : steps.map(withoutKey);
}

function goCommands({ playback, world }: PageState): readonly Command[] {
  const nowUs = world?.nowUs ?? 0;
  const { endUs } = playback;
  const base = { section: "go", words: "time scrub seek" };
  const to = (atUs: number) => does({ kind: "seek", atUs: Math.max(0, Math.min(endUs, atUs)) });
  const atStart = firstReason([nowUs <= 0, "Already at the start of the run."]);
  const atEnd = firstReason([nowUs >= endUs, "Already at the end of the run."]);
  return [
    {
      ...base,
      id: "back",
      name: "Back 10 ms",
      key: "ArrowLeft",
      disabledReason: atStart,
      does: to(nowUs + BACK_US),
    },
    {
      ...base,
      id: "on",
      name: "Forward 10 ms",
      key: "ArrowRight",
      disabledReason: atEnd,
      does: to(nowUs + ON_US),
    },
    {
      ...base,
      id: "start",
      name: "Go to the start",
      key: "Home",
      disabledReason: atStart,
      does: to(0),
    },
    {
      ...base,
      id: "end",
      name: "Go to the end",
      key: "End",
      disabledReason: atEnd,
      does: to(endUs),
    },
  ];
}

/** Commands for the whole run and its branches. */
export function branchCommands(state: PageState): readonly Command[] {
  const { playback, branch, comparison } = state;
  const base = { section: "branch", disabledReason: null };
  return [
    {
      ...base,
      id: "undo",
      name: "Undo the last action",
      words: "take back",
      key: "Z",
      does: does({ kind: "undo" }),
    },
    {
      ...base,
      id: "redo",
      name: "Redo the last undone action",
      words: "restore",
      key: "Shift+Z",
      does: does({ kind: "redo" }),
    },
    {
      ...base,
      id: "fork",
      name: "Fork the run here",
      words: "branch",
      key: "F",
      disabledReason: firstReason([
        !playback.inPast,
        "This is the end of the run, so an action here simply continues it.",
      ]),
      does: does({ kind: "fork" }),
    },
    ...branch.others.flatMap(({ name, label }): readonly Command[] => [
      {
        ...base,
        id: `branch:${name}`,
        name: `Switch to branch ${name}`,
        words: label,
        does: does({ kind: "switchBranch", name }),
      },
      {
        ...base,
        id: `compare:${name}`,
        name: `Compare with branch ${name}`,
        words: label,
        isOn: comparison?.name === name,
        does: does({ kind: "compare", branch: name }),
      },
    ]),
    {
      ...base,
      id: "compareNothing",
      name: "Stop comparing",
      disabledReason: firstReason([comparison === null, "No branch is being compared."]),
      does: does({ kind: "compare", branch: null }),
    },
    {
      ...base,
      id: "cancelSeek",
      name: "Stop the replay",
      words: "cancel",
      disabledReason: firstReason([playback.seeking == null, "No replay is in progress."]),
      does: does({ kind: "cancelSeek" }),
    },
  ];
}

const MOMENTS_MAX = 6;

/** Commands that jump to the latest events that mention an object, newest first. */
export function eventJumpCommands(
  ref: string,
  title: string,
  { world }: PageState,
): readonly Command[] {
  const submenu: Submenu = {
    name: `What happened to ${title}`,
    short: "What happened",
    picks: "any",
  };
  return (world?.events ?? [])
    .filter(({ what, why }) => [...what, ...why].some((part) => part.ref === ref))
    .slice(-MOMENTS_MAX)
    .toReversed()
    .map((event) => ({ ...eventCommand(event), submenu }));
}

/** One jump command per event, newest first. */
export function eventCommands({ world }: PageState): readonly Command[] {
  return (world?.events ?? []).toReversed().map(eventCommand);
}

function eventCommand({ id, atUs, what }: EventView): Command {
  const text = what.map((part) => part.text).join("");
  return {
    id: `event:${id}`,
    name: `Go to ${formatSeconds(atUs)}: ${text}`,
    words: "event find",
    section: "moments",
    disabledReason: null,
    does: does({ kind: "seek", atUs }),
  };
}
