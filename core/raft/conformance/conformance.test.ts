import { fileURLToPath } from "node:url";
import { describe } from "vitest";
import { describeExternalData } from "../../base/externalData.contract.ts";
import { testDataFiles, testStories } from "../../datadriven/dataFiles.contract.ts";
import { replay } from "./replay.ts";

const STORIES = fileURLToPath(new URL("../../stories/raft/", import.meta.url));

describe("scenario files", () => testStories(STORIES, replay));

describeExternalData("etcd's test data files", "CHRONIK_ETCD_DATA", (directory) =>
  testDataFiles(directory, replay),
);
