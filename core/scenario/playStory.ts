import type { Part } from "./datadriven/dataFile.ts";
import { parsedText } from "./datadriven/dataFile.ts";
import { replayWith } from "./datadriven/replay.ts";
import type { Outcome } from "./datadriven/replay.ts";
import type { Run } from "../run/run.ts";
import { StoryWorld } from "./storyWorld.ts";

/** The result of playing a scenario file. */
export interface StoryResult {
  /** The run of the file's first world, or null if it creates none. */
  readonly run: Run | null;
  readonly claimCount: number;
  /** Set if the file has no claims, so that a missing `difference` may mean little. */
  readonly warning?: string;
  /** The first directive whose output differs from the expected output, or null if all match. */
  readonly difference: { readonly directive: string; readonly found: string } | null;
}

const NO_CLAIMS =
  'This scenario file has no claims, so only its transcripts were compared. Add a "claim" directive.';

/** Replays a scenario file in a new world. */
export function replayStory(parts: readonly Part[]): readonly Outcome[] {
  const story = new StoryWorld();
  return replayWith(parts, () => (d) => story.handle(d));
}

/** Plays a scenario file. Throws if the text cannot be parsed. */
export function playStory(text: string): StoryResult {
  const parts = parsedText(text, "story");
  const story = new StoryWorld();
  let run: Run | null = null;
  const outcomes = replayWith(parts, () => (directive) => {
    if (directive.command === "cluster") run ??= story.run;
    return story.handle(directive);
  });
  const failed = outcomes.find(({ passed }) => !passed);
  const claimCount = outcomes.filter(({ directive }) => directive.command === "claim").length;
  return {
    run: run ?? story.run,
    claimCount,
    ...(claimCount === 0 && { warning: NO_CLAIMS }),
    difference:
      failed === undefined
        ? null
        : {
            directive: directiveHead(parts, failed.directive.line),
            found:
              failed.result.kind === "rejected" ? failed.result.reason : failed.result.text.trim(),
          },
  };
}

function directiveHead(parts: readonly Part[], line: number): string {
  for (const part of parts) {
    if (part.kind === "directive" && part.directive.line === line) return part.head;
  }
  return "";
}
