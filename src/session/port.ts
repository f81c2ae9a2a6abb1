import { applyPatch } from "./patch.ts";
import type { WorldView } from "@chronik/core/view";
import type { ComparedWorld, ComparisonState } from "../../ui/page.ts";
import type {
  Command,
  CommandMessage,
  ExportedFile,
  Failure,
  Frame,
  FrameMessage,
  Growth,
  Progress,
  WhyDownload,
} from "./protocol.ts";

export interface SessionPort {
  send(command: Command, growth?: Growth): void;
  /** Whether every command sent so far has completed. */
  idle(): boolean;
  close(): void;
}

export interface SessionListener {
  /** `world` and `comparison` are complete views in which unchanged objects keep their identity. */
  frameArrived(frame: Frame, world: WorldView, comparison: ComparisonState | null): void;
  progressed(progress: Progress): void;
  fileArrived(file: ExportedFile): void;
  whyDownloadChanged(download: WhyDownload): void;
  failed(failure: Failure): void;
}

export interface WorkerEvents {
  readonly message: MessageEvent<FrameMessage>;
  readonly error: ErrorEvent;
}

/** The subset of `Worker` that the page uses. */
export interface WorkerLike {
  addEventListener<Kind extends keyof WorkerEvents>(
    kind: Kind,
    listener: (event: WorkerEvents[Kind]) => void,
  ): void;
  postMessage(message: CommandMessage, transferred: []): void;
  terminate(): void;
}

/** The page's end of the session. It numbers the commands and rebuilds views from patches. */
export function openSessionPort(worker: WorkerLike, listener: SessionListener): SessionPort {
  let lastSent = 0;
  let lastAnswered = 0;
  let lastOpened = 0;
  let world: WorldView | null = null;
  let comparison: ComparisonState | null = null;

  worker.addEventListener("message", ({ data }) => {
    if (data.kind === "progress") listener.progressed(data);
    else if (data.kind === "failure") listener.failed(data);
    else if (data.kind === "file") listener.fileArrived(data);
    else if (data.kind === "whyDownload") listener.whyDownloadChanged(data);
    else {
      lastAnswered = data.commandId;
      if (data.patch !== null) world = applyPatch(world, data.patch);
      if (world === null) return;
      if (data.comparison !== null) comparison = compared(comparison, data.comparison, world);
      // A frame of the previous run would be mistaken for the run that is being opened.
      const isStale = (data.unfinishedId ?? data.commandId) < lastOpened;
      if (!isStale) listener.frameArrived(data, world, comparison);
    }
  });
  worker.addEventListener("error", (event) => {
    const message = event.message || "The worker script could not be loaded";
    listener.failed({ kind: "failure", message, run: null, atUs: 0 });
  });

  return {
    send(command, growth) {
      lastSent += 1;
      if (command.kind === "open") lastOpened = lastSent;
      worker.postMessage({ id: lastSent, command, ...(growth && { growth }) }, []);
    },
    idle: () => lastAnswered === lastSent,
    close: () => worker.terminate(),
  };
}

/** Applies a frame's update to the compared branch. */
export function compared(
  previous: ComparisonState | null,
  frame: NonNullable<Frame["comparison"]>,
  mine: WorldView,
): ComparisonState | null {
  if (frame === "off") return null;
  const { name, changes, isAtEnd, isFirst, patch } = frame;
  const known = isFirst ? null : (previous?.other ?? null);
  return { name, changes, isAtEnd, mine, other: applyPatch<ComparedWorld>(known, patch) };
}
