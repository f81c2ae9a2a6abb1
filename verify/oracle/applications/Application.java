import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.lang.reflect.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.*;

/** An application with Kafka's consumer, in one thread. The program reads a command of applications.ts per line. */
public class Application extends Thread {
  static final ObjectMapper JSON = new ObjectMapper();

  public static void main(String[] args) throws Exception {
    Map<String, Application> applications = new HashMap<>();
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      JsonNode command = JSON.readTree(line);
      String name = "clientId=c" + command.get("client") + ", groupId=" + command.get("group").asText();
      String kind = command.get("kind").asText();
      if (kind.equals("start")) applications.compute(name, (key, old) -> new Application(key, command)).start();
      else applications.get(name).request = kind;
    }
    Runtime.getRuntime().halt(0);
  }

  final String name;
  final JsonNode job;
  final JsonNode settings;
  /** "stop", "crash", "restart" or "". */
  volatile String request = "";
  KafkaConsumer<String, String> consumer;
  int processedCount = 0;

  Application(String name, JsonNode job) {
    this.name = name;
    this.job = job;
    settings = job.get("settings");
  }

  /** The supervisor of the application's process. */
  public void run() {
    try {
      while (live()) sleep(job.get("restartMs").asLong());
    } catch (Exception error) {
      report("failed", "error", error.toString());
    }
  }

  /** Returns whether the process is to start again. */
  boolean live() throws Exception {
    request = "";
    consumer = new KafkaConsumer<>(config(), new StringDeserializer(), new StringDeserializer());
    subscribe();
    try {
      while (request.isEmpty()) poll();
    } catch (KafkaException error) {
      boolean isOffsetInvalid = error instanceof InvalidOffsetException;
      report("failed", "error", isOffsetInvalid ? Errors.OFFSET_OUT_OF_RANGE : Errors.forException(error));
    }
    if (isCrashing()) disconnect();
    else consumer.close();
    report(isCrashing() ? "crashed" : "stopped");
    return request.equals("restart") || request.equals("poison");
  }

  Properties config() {
    Properties config = new Properties();
    config.put("bootstrap.servers", job.get("brokers").asText());
    config.put("group.id", job.get("group").asText());
    config.put("client.id", "c" + job.get("client"));
    config.put("enable.auto.commit", is("commit", "auto"));
    config.put("auto.commit.interval.ms", job.get("commitIntervalMs").asText());
    Map.of(
            "groupProtocol", "group.protocol",
            "maxPollRecords", "max.poll.records",
            "maxPollIntervalMs", "max.poll.interval.ms",
            "sessionTimeoutMs", "session.timeout.ms",
            "instanceId", "group.instance.id",
            "autoOffsetReset", "auto.offset.reset")
        .forEach((setting, name) -> {
          if (settings.hasNonNull(setting)) config.put(name, settings.get(setting).asText());
        });
    return config;
  }

  /** A listener shows a classic rebalance that fits in one poll. With KIP-848 it would delay the loss of partitions. */
  void subscribe() {
    List<String> topics = List.of(job.get("topic").asText());
    if (is("groupProtocol", "consumer")) consumer.subscribe(topics);
    else consumer.subscribe(topics, new ConsumerRebalanceListener() {
      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        if (request.isEmpty()) report("owns", "count", 0);
      }
    });
  }

  void poll() throws Exception {
    var records = consumer.poll(Duration.ofMillis(200));
    report("owns", "count", consumer.assignment().size());
    if (records.isEmpty() || (is("commit", "before") && !commit(records))) return;
    for (var record : records) {
      if (record.value().equals(job.get("poison").asText())) giveUp(record);
      else process(record);
      if (isCrashing()) return;
    }
    if (is("commit", "after")) commit(records);
  }

  void process(ConsumerRecord<String, String> record) throws Exception {
    sleep(settings.get("workMs").asLong());
    report("processed", "partition", record.partition(), "offset", record.offset());
    if (++processedCount == job.at("/end/after").asInt()) request = job.at("/end/by").asText();
  }

  void giveUp(ConsumerRecord<String, String> record) throws Exception {
    report("poison", "partition", record.partition(), "offset", record.offset());
    if (is("onPoison", "crash") && request.isEmpty()) request = "poison";
    if (!is("onPoison", "deadLetter")) return;
    Map<String, Object> config = Map.of("bootstrap.servers", job.get("brokers").asText());
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(job.get("deadLetters").asText(), record.key(), record.value())).get();
    }
  }

  boolean commit(ConsumerRecords<String, String> records) {
    try {
      consumer.commitSync(records.nextOffsets());
      return true;
    } catch (CommitFailedException | RebalanceInProgressException error) {
      print("Commit of offsets " + records.nextOffsets() + " failed: " + error.getMessage());
      return false;
    }
  }

  /**
   * Crashes the consumer: its threads block for good before they can send another byte. Every form of close() may commit
   * or leave the group, and a JVM for each consumer would start too slowly.
   */
  void disconnect() throws Exception {
    String path = is("groupProtocol", "classic")
        ? "delegate client client"
        : "delegate applicationEventHandler networkThread networkClientDelegate client";
    Object client = consumer;
    for (String name : path.split(" ")) client = field(client, name).get(client);
    InvocationHandler block = (proxy, method, args) -> {
      while (true) LockSupport.park();
    };
    Class<?>[] types = {Selectable.class};
    field(client, "selector").set(client, Proxy.newProxyInstance(types[0].getClassLoader(), types, block));
  }

  static Field field(Object owner, String name) throws Exception {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  boolean isCrashing() {
    return request.equals("crash") || request.equals("poison");
  }

  boolean is(String setting, String value) {
    return settings.get(setting).asText().equals(value);
  }

  void report(String kind, Object... fields) {
    var fact = JSON.createObjectNode().put("kind", kind);
    for (int at = 0; at < fields.length; at += 2) fact.putPOJO((String) fields[at], fields[at + 1]);
    print(fact.toString());
  }

  /** With the prefix of the consumer's own log. */
  void print(String text) {
    System.out.println("[" + name + "] " + text);
  }
}
