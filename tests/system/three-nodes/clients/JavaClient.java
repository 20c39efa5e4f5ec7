import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/** The client of work.py with Apache's kafka-clients, whose settings are its defaults. */
public class JavaClient {
  static String bootstrap, topic, copies;
  static int partitions, rate;
  static volatile boolean producing = true, over = false;
  static final AtomicLong acknowledged = new AtomicLong();

  public static void main(String[] args) throws Exception {
    bootstrap = args[0];
    topic = args[1];
    copies = topic + "-copies";
    partitions = Integer.parseInt(args[2]);
    rate = Integer.parseInt(args[3]);
    Thread producer = begin(JavaClient::produce);
    List<Thread> others = List.of(begin(() -> consume(topic)), begin(JavaClient::copy), begin(() -> consume(copies)));
    for (int next = System.in.read(); next != '\n' && next != -1; ) next = System.in.read();
    producing = false;
    producer.join();
    tell("sent " + acknowledged);
    while (System.in.read() != -1) { }
    over = true;
    for (Thread other : others) other.join();
    System.exit(0);
  }

  static synchronized void tell(String line) {
    System.out.println(line);
    System.out.flush();
  }

  static void failed(Exception error) {
    tell("failed " + error.toString().replace('\n', ' '));
  }

  interface Part { void run() throws Exception; }

  static Thread begin(Part part) {
    Thread thread = new Thread(() -> {
      try {
        part.run();
      } catch (Exception error) {
        failed(error);
      }
    });
    thread.start();
    return thread;
  }

  static void produce() throws Exception {
    try (var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer())) {
      long begun = System.nanoTime();
      for (long count = 0; producing; count++) {
        long ahead = begun + count * 1_000_000_000L / rate - System.nanoTime();
        if (ahead > 0) Thread.sleep(ahead / 1_000_000, (int) (ahead % 1_000_000));
        int partition = (int) (count % partitions);
        producer.send(new ProducerRecord<>(topic, partition, null, Long.toString(count / partitions)), (metadata, error) -> {
          if (error != null) {
            failed(error);
          } else {
            acknowledged.incrementAndGet();
            tell("acked " + partition);
          }
        });
      }
    }
  }

  static KafkaConsumer<String, String> consumer(String from, String group, boolean commits) {
    var consumer = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", bootstrap, "group.id", group, "auto.offset.reset", "earliest", "isolation.level", "read_committed",
                               "enable.auto.commit", commits),
        new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(from));
    return consumer;
  }

  static void consume(String from) {
    try (var consumer = consumer(from, from + "-readers", true)) {
      while (!over) {
        for (var record : consumer.poll(Duration.ofMillis(50)))
          tell("read " + from + " " + record.partition() + " " + record.offset() + " " + record.value());
      }
    }
  }

  static KafkaProducer<String, String> copier() {
    var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", bootstrap, "transactional.id", copies), new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  static void copy() {
    var producer = copier();
    try (var consumer = consumer(topic, topic + "-copiers", false)) {
      while (!over) {
        var records = consumer.poll(Duration.ofMillis(50));
        if (records.isEmpty()) continue;
        try {
          producer.beginTransaction();
          for (var record : records) producer.send(new ProducerRecord<>(copies, record.partition(), null, record.value()));
          var positions = new HashMap<TopicPartition, OffsetAndMetadata>();
          for (TopicPartition place : consumer.assignment()) positions.put(place, new OffsetAndMetadata(consumer.position(place)));
          producer.sendOffsetsToTransaction(positions, consumer.groupMetadata());
          producer.commitTransaction();
        } catch (KafkaException error) {
          try {
            producer.abortTransaction();
          } catch (KafkaException fatal) {
            producer.close(Duration.ZERO);
            producer = copier();  // which ends the transaction, one way or the other
          }
          goBack(consumer);
        }
      }
    }
    producer.close();
  }

  /** To what is committed: what was read since is read again. */
  static void goBack(KafkaConsumer<String, String> consumer) {
    var committed = consumer.committed(consumer.assignment());
    for (TopicPartition place : consumer.assignment()) {
      var offset = committed.get(place);
      consumer.seek(place, offset == null ? 0 : offset.offset());
    }
  }
}
