/** ApiVersions, features, DescribeCluster, the metadata quorum and security. */
import type { Struct } from "../../protocol/codec.ts";
import { send } from "../../steps/steps.ts";
import type { Cases, Step } from "../../steps/steps.ts";

const SOFTWARE = { clientSoftwareName: "oracle", clientSoftwareVersion: "1.0" };
const METADATA_LOG = { topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] };
const ACL_FILTER = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
const ANY = { resourceNameFilter: null, principalFilter: null, hostFilter: null };
const ACL = {
  resourceType: 2,
  resourceName: "$t",
  resourcePatternType: 3,
  principal: "User:a",
  host: "*",
  operation: 3,
  permissionType: 3,
};

const describeCluster = send("DescribeCluster", 2, {}, { as: "c", quiet: true });

function apiVersions(version: number, body: Struct = {}): Step {
  return send(
    "ApiVersions",
    version,
    { ...SOFTWARE, ...body },
    {
      show: ({ errorCode, apiKeys }) => ({ errorCode, hasKeys: apiKeys.length > 0 }),
    },
  );
}

function updateFeature(
  version: number,
  feature: string,
  maxVersionLevel: number,
  upgradeType = 1,
): Step {
  const featureUpdates = [{ feature, maxVersionLevel, upgradeType }];
  return send("UpdateFeatures", version, { featureUpdates, validateOnly: true });
}

function describeQuorum(version: number, to: number): Step {
  const mask = [
    "leaderId",
    "leaderEpoch",
    "highWatermark",
    "logEndOffset",
    "replicaDirectoryId",
    "host",
    "port",
  ];
  const omit = ["observers"];
  return send(
    "DescribeQuorum",
    version,
    { topics: [METADATA_LOG] },
    { to, mask: [...mask, "lastFetchTimestamp", "lastCaughtUpTimestamp"], omit },
  );
}

const metadataVersion = (features: Struct[]): Struct | undefined =>
  features.find(({ name }) => name === "metadata.version");

export default {
  "api-versions": [0, 1, 2, 3, 4, 5].map((version) => apiVersions(version)),
  "software-names": [
    ["my client", "", "-a", "a_b", "a.B-1"].map((clientSoftwareName, at) =>
      send(
        "ApiVersions",
        3,
        { ...SOFTWARE, clientSoftwareName },
        { on: `c${at}`, show: ({ errorCode }) => ({ errorCode }) },
      ),
    ),
    apiVersions(4, { clientSoftwareVersion: "1.0+build" }),
  ],
  "expected-broker": [describeCluster, apiVersions(5, { clusterId: "@c.clusterId", nodeId: 1 })],
  "other-broker": [describeCluster, apiVersions(5, { clusterId: "@c.clusterId", nodeId: 2 })],
  "other-cluster": apiVersions(5, { clusterId: "other", nodeId: 1 }),
  "node-without-cluster": apiVersions(5, { nodeId: 1 }),
  "metadata-version": send("ApiVersions", 4, SOFTWARE, {
    show: ({ finalizedFeatures }) => metadataVersion(finalizedFeatures),
  }),
  "update-to-same-level": [0, 1, 2].map((version) =>
    updateFeature(version, "metadata.version", 33),
  ),
  "update-to-future-level": [1, 2].map((version) =>
    updateFeature(version, "metadata.version", 999),
  ),
  "update-unknown-feature": [0, 1].map((level) => updateFeature(2, "no.such.feature", level)),
  "update-negative-level": updateFeature(2, "group.version", -1),
  "update-unknown-type": updateFeature(2, "metadata.version", 33, 9),
  "disable-absent-feature": updateFeature(1, "kraft.version", 0, 2),
  describe: [0, 1, 2].map((version) => send("DescribeCluster", version)),
  "describe-everything": send("DescribeCluster", 2, {
    includeClusterAuthorizedOperations: true,
    includeFencedBrokers: true,
  }),
  "describe-other-endpoints": [0, 2, 3].map((endpointType) =>
    send("DescribeCluster", 1, { endpointType }),
  ),
  "one-cluster-id": [
    describeCluster,
    [1, 2, 3].map((to) =>
      send(
        "Metadata",
        13,
        { topics: [] },
        { to, show: ({ clusterId }, { resolve }) => clusterId === resolve("@c.clusterId") },
      ),
    ),
  ],
  quorum: [describeQuorum(0, 1), describeQuorum(1, 2), describeQuorum(2, 3)],
  "quorum-of-other-log": [
    send("DescribeQuorum", 2, { topics: [{ ...METADATA_LOG, topicName: "$t" }] }),
    send("DescribeQuorum", 2, {
      topics: [{ ...METADATA_LOG, partitions: [{ partitionIndex: 1 }] }],
    }),
    send("DescribeQuorum", 2, { topics: [] }),
  ],
  "unregister-unknown-broker": [1, 2].map((to) =>
    send("UnregisterBroker", 0, { brokerId: 77 }, { to }),
  ),
  acls: [
    send("DescribeAcls", 3, { ...ACL_FILTER, ...ANY }),
    send("CreateAcls", 3, { creations: [ACL] }),
    send("DeleteAcls", 3, { filters: [{ ...ACL_FILTER, ...ANY }] }),
  ],
  "scram-users": [null, [], [{ name: "a" }, { name: "b" }, { name: "a" }]].map((users) =>
    send("DescribeUserScramCredentials", 0, { users }),
  ),
  "list-transactions": [0, 1, 2].map((version) =>
    send(
      "ListTransactions",
      version,
      { stateFilters: ["Ongoing", "PrepareAbort", "ongoing"], producerIdFilters: [-5] },
      { until: { errorCode: "NONE" } },
    ),
  ),
  "describe-empty-transactional-id": send("DescribeTransactions", 0, { transactionalIds: [""] }),
} satisfies Cases;
