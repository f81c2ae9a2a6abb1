import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.*;

/** Runs one job with Apache Kafka's Java client, or counts words with Kafka Streams. */
public class JavaClient {
  static JsonNode job;
  static String topic;
  static String group;
  static final Properties config = new Properties();

  public static void main(String[] args) {
    try {
      job = new ObjectMapper().readTree(args[0]);
      topic = job.path("topic").asText();
      group = job.path("group").asText();
      List<String> brokers = new ArrayList<>();
      job.get("brokers").forEach(broker -> brokers.add(broker.asText()));
      config.put("bootstrap.servers", String.join(",", brokers));
      switch (job.get("task").asText()) {
        case "produce" -> produce(job.get("guarantee").asText(), job.get("value").asText());
        case "transact" -> transact();
        case "consume" -> consume();
        case "count" -> count();
        default -> administer(job.get("task").asText());
      }
    } catch (Exception error) {
      System.err.println(error);
      System.exit(1);
    }
  }

  static void produce(String guarantee, String... values) throws Exception {
    Properties own = (Properties) config.clone();
    boolean isIdempotent = guarantee.equals("idempotent");
    own.put("enable.idempotence", isIdempotent);
    own.put("acks", isIdempotent ? "all" : guarantee);
    try (var producer = new KafkaProducer<>(own, new StringSerializer(), new StringSerializer())) {
      for (String value : values) producer.send(new ProducerRecord<>(topic, value)).get();
    }
  }

  static void transact() throws Exception {
    config.put("transactional.id", topic);
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      for (String value : List.of("aborted", "committed")) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, value)).get();
        if (value.equals("aborted")) producer.abortTransaction();
        else producer.commitTransaction();
      }
    }
  }

  static void consume() {
    config.put("group.protocol", job.get("protocol").asText());
    config.put("isolation.level", "read_committed");
    config.put("group.id", group);
    config.put("auto.offset.reset", "earliest");
    config.put("enable.auto.commit", false);
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      for (int left = job.get("count").asInt(); left > 0; ) {
        var records = consumer.poll(Duration.ofSeconds(1));
        records.forEach(record -> System.out.println(record.value()));
        left -= records.count();
      }
      consumer.commitSync();
    }
  }

  static void administer(String task) throws Exception {
    try (Admin admin = Admin.create(config)) {
      if (task.equals("metadata")) {
        System.out.println(admin.describeCluster().nodes().get().size());
      } else if (task.equals("create")) {
        admin.createTopics(List.of(new NewTopic(topic, job.get("partitions").asInt(), (short) 3))).all().get();
      } else {
        System.out.println(String.join(",", admin.listTopics().names().get()));
        System.out.println(String.join(",", admin.listGroups().all().get().stream().map(GroupListing::groupId).toList()));
        System.out.println(admin.describeConsumerGroups(List.of(group)).all().get().get(group).groupState());
        admin.deleteTopics(List.of(topic)).all().get();
      }
    }
  }

  /** Counts through a repartition topic and a store with a changelog, and prints the final counts. */
  static void count() throws Exception {
    String[] words = job.get("words").asText().split(" ");
    administer("create");
    produce("idempotent", words);
    config.put("application.id", group);
    config.put("state.dir", job.get("folder").asText());
    config.put("processing.guarantee", job.get("guarantee").asText());
    config.put("default.dsl.store", "in_memory");
    config.put("commit.interval.ms", 100);
    Map<String, Long> counts = new TreeMap<>();
    var done = new CompletableFuture<String>();
    var builder = new StreamsBuilder();
    builder
        .stream(topic, Consumed.with(Serdes.String(), Serdes.String()))
        .groupBy((key, word) -> word, Grouped.with(Serdes.String(), Serdes.String()))
        .count()
        .toStream()
        .foreach((word, count) -> {
          counts.put(word, count);
          if (counts.values().stream().reduce(0L, Long::sum) >= words.length) done.complete(counts.toString());
        });
    try (var streams = new KafkaStreams(builder.build(), config)) {
      streams.setUncaughtExceptionHandler(error -> {
        done.completeExceptionally(error);
        return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
      });
      streams.start();
      System.out.println(done.get());
    }
  }
}
