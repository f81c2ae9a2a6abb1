/** A Kafka broker that stores nothing and responds immediately, to measure a client's maximum throughput. */
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import {
  API_VERSIONS,
  decodeRequest,
  encodeResponse,
  ErrorCode,
  FrameSplitter,
  leaderEpoch,
  nodeId,
  NO_TOPIC_ID,
} from "@chronik/core/wire";
import type { ClientRequest, ClientResponse } from "@chronik/core/wire";

export async function openInstantBroker(partitionCount: number) {
  const server = createServer({ noDelay: true }, (socket) => {
    const splitter = new FrameSplitter();
    socket.on("error", () => {});
    socket.on("data", (chunk: Uint8Array) => {
      const split = splitter.push(chunk);
      if (!split.ok) throw new Error(split.message);
      for (const frame of split.frames) {
        const decoded = decodeRequest(frame);
        if (!decoded.ok) throw new Error("Cannot decode the request.");
        socket.write(encodeResponse(decoded.header, respond(decoded.request)));
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const node = nodeId(1);
  const respond = (request: ClientRequest): ClientResponse => {
    switch (request.api) {
      case "apiVersions":
        return { api: "apiVersions", errorCode: ErrorCode.NONE, apiKeys: API_VERSIONS };
      case "metadata":
        return {
          api: "metadata",
          brokers: [{ nodeId: node, host: "127.0.0.1", port }],
          clusterId: null,
          controllerId: node,
          topics: (request.topics ?? []).map(({ topic }) => ({
            errorCode: ErrorCode.NONE,
            topic,
            topicId: NO_TOPIC_ID,
            isInternal: false,
            partitions: Array.from({ length: partitionCount }, (_, partition) => ({
              errorCode: ErrorCode.NONE,
              partition,
              leaderId: node,
              leaderEpoch: leaderEpoch(0),
              replicas: [node],
              isr: [node],
              offlineReplicas: [],
            })),
          })),
        };
      case "produce":
        return {
          api: "produce",
          partitions: request.partitions.map(({ topic, partition }) => ({
            topic,
            partition,
            errorCode: ErrorCode.NONE,
            baseOffset: 0,
            logStartOffset: 0,
            errorMessage: null,
            currentLeader: null,
          })),
          nodeEndpoints: [],
        };
      default:
        throw new Error(request.api);
    }
  };
  return { brokers: [`127.0.0.1:${port}`], stop: () => void server.close() };
}
