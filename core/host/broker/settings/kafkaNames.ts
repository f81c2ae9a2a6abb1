const words = (text: string): readonly string[] => text.trim().split(/\s+/);

/** Prefixes of the settings for features that this broker lacks entirely. */
const ABSENT_FEATURES = words(`
  add.partitions.to.txn alter.log.dirs config.providers confluent delegation.token errors.deadletterqueue
  group.consumer group.coordinator group.share group.streams internal.metadata kafka.metrics
  password.encoder remote rlmm.config rsm.config sasl.kerberos sasl.login sasl.oauthbearer share zookeeper
`);

/**
 * The remaining broker settings of Kafka 3.9 and 4.4, which are safe to ignore. They are listed in full to catch
 * misspellings.
 */
const IGNORABLE: ReadonlySet<string> = new Set(
  words(`
  allow.everyone.if.no.acl.found auto.include.jmx.reporter background.threads broker.id.generation.enable
  client.quota.callback.class connection.failed.authentication.delay.ms connections.max.reauth.ms
  control.plane.listener.name controlled.shutdown.max.retries controlled.shutdown.retry.backoff.ms
  controller.performance.always.log.threshold.ms controller.performance.sample.period.ms
  controller.quorum.append.linger.ms controller.quorum.auto.join.enable controller.quorum.election.backoff.max.ms
  controller.quorum.fetch.max.bytes controller.quorum.fetch.snapshot.max.bytes
  controller.quorum.fetch.timeout.ms controller.quorum.request.timeout.ms controller.quorum.retry.backoff.ms
  controller.quota.window.num controller.quota.window.size.seconds controller.socket.timeout.ms cordoned.log.dirs
  delete.records.purgatory.purge.interval.requests early.start.listeners eligible.leader.replicas.enable
  fetch.max.bytes fetch.purgatory.purge.interval.requests follower.fetch.last.tiered.offset.enable
  follower.replication.throttled.rate group.max.size
  initial.broker.registration.timeout.ms inter.broker.protocol.version leader.imbalance.per.broker.percentage
  leader.replication.throttled.rate log.cleaner.dedupe.buffer.size
  log.cleaner.io.buffer.load.factor log.cleaner.io.buffer.size log.cleaner.io.max.bytes.per.second log.cleaner.threads
  log.dir.failure.timeout.ms log.flush.offset.checkpoint.interval.ms log.flush.scheduler.interval.ms
  log.flush.start.offset.checkpoint.interval.ms log.initial.task.delay.ms log.message.format.version
  max.connection.creation.rate max.connections.per.ip max.connections.per.ip.overrides
  max.incremental.fetch.session.cache.slots max.request.partition.size.limit metadata.log.dir
  metadata.log.max.record.bytes.between.snapshots metadata.log.max.snapshot.interval.ms metadata.log.segment.bytes
  metadata.log.segment.min.bytes metadata.log.segment.ms metadata.max.idle.interval.ms metadata.max.retention.bytes
  metadata.max.retention.ms metric.reporters metrics.jmx.exclude metrics.jmx.include metrics.num.samples
  metrics.recording.level metrics.sample.window.ms num.io.threads num.network.threads
  num.recovery.threads.per.data.dir num.replica.alter.log.dirs.threads num.replica.fetchers offset.metadata.max.bytes
  offsets.commit.required.acks offsets.load.buffer.size offsets.retention.check.interval.ms
  offsets.topic.compression.codec offsets.topic.replication.factor offsets.topic.segment.bytes principal.builder.class
  process.roles
  producer.purgatory.purge.interval.requests queued.max.request.bytes queued.max.requests quota.window.num
  quota.window.size.seconds replica.alter.log.dirs.io.max.bytes.per.second replica.fetch.min.bytes
  replica.fetch.response.max.bytes replica.high.watermark.checkpoint.interval.ms replica.socket.receive.buffer.bytes
  replica.socket.timeout.ms replication.quota.window.num replication.quota.window.size.seconds
  reserved.broker.max.id sasl.client.callback.handler.class sasl.enabled.mechanisms sasl.jaas.config
  sasl.mechanism.controller.protocol sasl.mechanism.inter.broker.protocol sasl.server.callback.handler.class
  sasl.server.max.receive.size security.providers server.max.startup.time.ms socket.connection.setup.timeout.max.ms
  socket.connection.setup.timeout.ms socket.listen.backlog.size socket.receive.buffer.bytes socket.request.max.bytes
  socket.send.buffer.bytes ssl.allow.dn.changes ssl.allow.san.changes ssl.endpoint.identification.algorithm
  ssl.key.password ssl.keymanager.algorithm ssl.keystore.password ssl.principal.mapping.rules ssl.protocol
  ssl.provider ssl.secure.random.implementation ssl.trustmanager.algorithm ssl.truststore.password super.users
  telemetry.max.bytes transaction.remove.expired.transaction.cleanup.interval.ms transaction.state.log.load.buffer.size
  transaction.state.log.min.isr transaction.state.log.replication.factor transaction.state.log.segment.bytes
  transaction.two.phase.commit.enable unclean.leader.election.interval.ms unstable.api.versions.enable
  unstable.feature.versions.enable
`),
);

export function isIgnorable(name: string): boolean {
  return IGNORABLE.has(name) || ABSENT_FEATURES.some((prefix) => name.startsWith(`${prefix}.`));
}
