import { fileURLToPath } from "node:url";
import { describe } from "vitest";
import { describeExternalData } from "../../core/base/externalData.contract.ts";
import { testDataFiles, testStories } from "../../core/datadriven/dataFiles.contract.ts";
import { replay } from "./replay.ts";

const STORIES = fileURLToPath(new URL("../../core/stories/raft/", import.meta.url));

describe("scenario files", () => testStories(STORIES, replay));

describeExternalData("etcd's test data files", "CHRONIK_ETCD_DATA", (directory) =>
  testDataFiles(directory, replay),
);
