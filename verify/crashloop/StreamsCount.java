import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.*;

/**
 * The programs of streams.ts. Both exit when their standard input ends.
 *
 * <p>`BROKERS MODE count FOLDER` is a Streams instance. `BROKERS MODE check RECORDS` produces records up to each
 * total on its standard input, prints how many have been counted, and exits with code 1 if a count is wrong.
 */
public class StreamsCount {
  static final String INPUT = "words", OUTPUT = "counts";
  static final int PARTITIONS = 3, WORDS = 1_000, RECORDS_PER_MS = 8;
  /** Longer than a transaction can stay open, so that a late duplicate is seen. */
  static final Duration QUIET = Duration.ofSeconds(25);
  static final Properties config = new Properties();

  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
    config.put("bootstrap.servers", args[0]);
    if (args[2].equals("count")) count(args[1], args[3]);
    else check(args[1], Integer.parseInt(args[3]));
    Runtime.getRuntime().halt(0);
  }

  static void count(String mode, String folder) throws Exception {
    config.put("application.id", "count");
    config.put("processing.guarantee", "exactly_once_v2");
    config.put("state.dir", folder);
    config.put("replication.factor", 3);
    config.put("session.timeout.ms", 6_000);
    config.put("heartbeat.interval.ms", 500);
    // Without a cache, every input record has an output record.
    config.put("statestore.cache.max.bytes", 0);
    config.put("topic.replication.mode", mode);
    // Small segments, so that instances restore their state from a compacted changelog.
    config.put("topic.segment.bytes", 1_048_576);
    var builder = new StreamsBuilder();
    builder
        .stream(INPUT, Consumed.with(Serdes.Integer(), Serdes.Integer()))
        .groupBy((key, word) -> word, Grouped.with(Serdes.Integer(), Serdes.Integer()))
        .count(Materialized.as(Materialized.StoreType.IN_MEMORY))
        .toStream()
        .to(OUTPUT, Produced.with(Serdes.Integer(), Serdes.Long()));
    var streams = new KafkaStreams(builder.build(), config);
    streams.setUncaughtExceptionHandler(error -> {
      fail(error);
      return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
    });
    streams.start();
    System.in.readAllBytes();
  }

  static void check(String mode, int total) throws Exception {
    try (Admin admin = Admin.create(config)) {
      var options = Map.of("replication.mode", mode, "min.insync.replicas", "2");
      for (String topic : List.of(INPUT, OUTPUT)) {
        admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 3).configs(options))).all().get();
      }
    }
    System.out.println(0);
    config.put("isolation.level", "read_committed");
    config.put("auto.offset.reset", "earliest");
    new Thread(StreamsCount::produce).start();
    var consumer = new KafkaConsumer<>(config, new IntegerDeserializer(), new LongDeserializer());
    consumer.assign(consumer.partitionsFor(OUTPUT).stream().map(one -> new TopicPartition(OUTPUT, one.partition())).toList());
    long[] counts = new long[WORDS];
    for (int counted = 0; counted < total; ) {
      var records = consumer.poll(QUIET);
      for (var record : records) {
        long expected = ++counts[record.key()];
        if (record.value() != expected) throw new IllegalStateException("Expected the count " + expected + " in " + record);
        if (expected > total / WORDS) throw new IllegalStateException("The count exceeds the input in " + record);
      }
      if (!records.isEmpty()) System.out.println(counted += records.count());
    }
    for (long end = System.nanoTime() + QUIET.toNanos(); System.nanoTime() < end; ) {
      for (var record : consumer.poll(Duration.ofSeconds(1))) throw new IllegalStateException("Surplus output: " + record);
    }
  }

  static void produce() {
    var producer = new KafkaProducer<>(config, new IntegerSerializer(), new IntegerSerializer());
    var totals = new Scanner(System.in);
    try {
      for (int sent = 0; totals.hasNextInt(); ) {
        for (int total = totals.nextInt(); sent < total; sent++) {
          producer.send(new ProducerRecord<>(INPUT, sent, sent % WORDS), (metadata, error) -> {
            if (error != null) fail(error);
          });
          if (sent % (20 * RECORDS_PER_MS) == 0) Thread.sleep(20);
        }
      }
    } catch (InterruptedException error) {
      fail(error);
    }
    Runtime.getRuntime().halt(1);
  }

  static void fail(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
