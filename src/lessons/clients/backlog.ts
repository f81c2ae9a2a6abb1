/** The setups that the lessons about a consumer's work share. Their scene draws no brokers, so one is enough. */

export const ordersTopic = (partitionCount: number): string => `
  cluster seed=7 nodeCount=1 groupSessionTimeoutMs=2000 groupInitialRebalanceDelayMs=100 consumerCommitIntervalUs=5s
  timeOut n1
  run until=500ms
  createTopic orders partitionCount=${partitionCount} replicationFactor=1 minInsyncReplicas=1
  run until=1500ms`;

/** One partition with 30 records, so that every poll is full. */
export const BACKLOG = `${ordersTopic(1)}
  startProducer c9 orders recordsPerSecond=30
  run 1077ms
  stopClient c9
  run until=4s`;

export const consumer = (name: string, settings: string, pollRecords = 10): string =>
  `startConsumer ${name} orders group=billing maxPollRecords=${pollRecords} ${settings}`;
