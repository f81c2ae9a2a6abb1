import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Usage: MoveLoad BROKERS TOPIC
 *
 * Runs an idempotent and a transactional producer until standard input ends, and then reads the topic. Prints
 * "acked PARTITION VALUE" and "read PARTITION VALUE". Any error of a client ends the program.
 */
public class MoveLoad {
  private static volatile boolean isStopping;

  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      System.exit(1);
    });
    var producers = List.of(
        new Thread(() -> produce(args[0], args[1], false)), new Thread(() -> produce(args[0], args[1], true)));
    producers.forEach(Thread::start);
    System.in.readAllBytes();
    isStopping = true;
    for (var producer : producers) producer.join();
    read(args[0], args[1]);
  }

  private static void produce(String brokers, String topic, boolean isTransactional) {
    var name = isTransactional ? "transactional" : "idempotent";
    var config = new HashMap<String, Object>(Map.of("bootstrap.servers", brokers, "enable.idempotence", true));
    if (isTransactional) config.put("transactional.id", name);
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      var partitions = producer.partitionsFor(topic);
      if (isTransactional) producer.initTransactions();
      for (int round = 0; !isStopping; round++) {
        var value = name + "-" + round;
        if (isTransactional) producer.beginTransaction();
        var sent = partitions.stream()
            .map(one -> producer.send(new ProducerRecord<>(topic, one.partition(), name, value)))
            .toList();
        for (var record : sent) record.get();
        if (isTransactional && round % 5 == 4) {
          producer.abortTransaction();
          continue;
        }
        if (isTransactional) producer.commitTransaction();
        for (var one : partitions) System.out.println("acked " + one.partition() + " " + value);
        Thread.sleep(20);
      }
    } catch (Exception error) {
      throw new IllegalStateException("The " + name + " producer failed.", error);
    }
  }

  private static void read(String brokers, String topic) {
    var config = new HashMap<String, Object>(Map.of("bootstrap.servers", brokers));
    Map<TopicPartition, Long> ends;
    // The last stable offset may still be before the last transaction.
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      ends = consumer.endOffsets(
          consumer.partitionsFor(topic).stream().map(one -> new TopicPartition(topic, one.partition())).toList());
    }
    config.put("isolation.level", "read_committed");
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(ends.keySet());
      consumer.seekToBeginning(ends.keySet());
      while (ends.keySet().stream().anyMatch(one -> consumer.position(one) < ends.get(one))) {
        for (var record : consumer.poll(Duration.ofMillis(200)))
          System.out.println("read " + record.partition() + " " + record.value());
      }
    }
  }
}
