import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The operations with the Java client. */
final class Operations {
    private static final String HEADER = "trace";
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_REQUEST_BYTES = 2_000_000;  // above the limits of brokers, so that the broker decides

    private static final class PollTimeout extends KafkaException {}

    private final Map<String, Object> common;
    private final Admin admin;

    Operations(String bootstrap) {
        common = Map.of("bootstrap.servers", bootstrap, "metric.reporters", "");
        admin = Admin.create(common);
    }

    String perform(Calls.Call call) throws Exception {
        String topic = call.text("topic");
        switch (call.operation()) {
            case "produce" -> produce(call);
            case "transact" -> transact(call);
            case "fence" -> fence(call);
            case "create_topic" -> admin.createTopics(
                List.of(new NewTopic(topic, call.number("partitions"), (short) call.number("replicas")).configs(call.configs()))).all().get();
            case "delete_topic" -> admin.deleteTopics(List.of(topic)).all().get();
            case "create_partitions" -> admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(call.number("partitions")))).all().get();
            case "alter_configs" -> admin.incrementalAlterConfigs(Map.of(resource(call), call.configs().entrySet().stream().map(
                config -> new AlterConfigOp(new ConfigEntry(config.getKey(), config.getValue()), AlterConfigOp.OpType.SET)).toList())).all().get();
            case "delete_group" -> admin.deleteConsumerGroups(List.of(call.text("group"))).all().get();
            default -> {
                return observe(call);
            }
        }
        return "";
    }

    private String observe(Calls.Call call) throws Exception {
        String topic = call.text("topic");
        return switch (call.operation()) {
            case "consume" -> consume(call);
            case "find_offset" -> findOffset(call);
            case "describe_topic" -> String.valueOf(admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().size());
            case "describe_configs" -> admin.describeConfigs(List.of(resource(call))).all().get().get(resource(call)).entries().stream()
                .map(entry -> entry.name() + "=" + entry.value()).collect(Collectors.joining(" "));
            case "list_groups" -> admin.listGroups().all().get().stream().map(GroupListing::groupId).collect(Collectors.joining(" "));
            default -> throw new IllegalArgumentException("there is no operation " + call.operation());
        };
    }

    private static ConfigResource resource(Calls.Call call) {
        return new ConfigResource(ConfigResource.Type.valueOf(call.text("kind").toUpperCase(Locale.ROOT)), call.text("name"));
    }

    private KafkaProducer<String, String> producer(Map<String, String> configs) {
        var all = new HashMap<>(common);
        all.putAll(Map.of("acks", "all", "max.request.size", MAX_REQUEST_BYTES, "delivery.timeout.ms", 35_000));
        all.putAll(configs);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> consumer(Map<String, String> configs) {
        var all = new HashMap<>(common);
        all.putAll(Map.of("auto.offset.reset", "earliest", "enable.auto.commit", false));
        if (configs.containsKey("session.timeout.ms")) all.put("heartbeat.interval.ms", Integer.parseInt(configs.get("session.timeout.ms")) / 3);
        all.putAll(configs);
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    private void produce(Calls.Call call) throws Exception {
        String value = call.text("value") + ".".repeat(Math.max(0, call.number("size") - call.text("value").length()));
        var record = new ProducerRecord<String, String>(call.text("topic"), 0, Long.parseLong(call.text("timestamp")), null, value);
        if (!call.text("header").isEmpty()) record.headers().add(HEADER, call.text("header").getBytes(UTF_8));
        try (var producer = producer(call.configs())) {
            producer.send(record).get();
        }
    }

    private String consume(Calls.Call call) {
        var configs = new HashMap<>(call.configs());
        if (call.flag("subscribe")) configs.putIfAbsent("group.id", call.text("topic"));  // the library subscribes only in a group
        var records = new ArrayList<String>();
        try (var consumer = consumer(configs)) {
            if (call.flag("subscribe")) consumer.subscribe(List.of(call.text("topic")));
            else consumer.assign(List.of(new TopicPartition(call.text("topic"), 0)));
            Instant deadline = Instant.now().plus(POLL_TIMEOUT);
            while (records.size() < call.number("count")) {
                if (Instant.now().isAfter(deadline)) throw new PollTimeout();
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> records.add(text(record)));
            }
            if (call.flag("commit")) consumer.commitSync();
        }
        return String.join(" ", records);
    }

    private static String text(ConsumerRecord<String, String> record) {
        var header = record.headers().lastHeader(HEADER);
        return String.join(",", record.value().replace(".", ""), String.valueOf(record.value().length()), String.valueOf(record.timestamp()),
            record.timestampType().name, header == null ? "" : new String(header.value(), UTF_8));
    }

    private String findOffset(Calls.Call call) {
        var partition = new TopicPartition(call.text("topic"), 0);
        try (var consumer = consumer(Map.of())) {
            var found = consumer.offsetsForTimes(Map.of(partition, Long.parseLong(call.text("timestamp")))).get(partition);
            return found == null ? "none" : String.valueOf(found.offset());
        }
    }

    private void transact(Calls.Call call) throws Exception {
        try (var producer = producer(Map.of("transactional.id", call.text("id")))) {
            producer.initTransactions();
            for (String end : call.text("ends").split(" ")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(call.text("topic"), 0, null, end)).get();
                if (end.equals("commit")) producer.commitTransaction();
                else producer.abortTransaction();
            }
        }
    }

    private void fence(Calls.Call call) throws Exception {
        var configs = Map.of("transactional.id", call.text("id"));
        try (var first = producer(configs); var second = producer(configs)) {
            first.initTransactions();
            first.beginTransaction();
            first.send(new ProducerRecord<>(call.text("topic"), 0, null, "fenced")).get();
            second.initTransactions();
            first.commitTransaction();
        }
    }
}
