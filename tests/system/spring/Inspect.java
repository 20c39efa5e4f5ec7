package example;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/** What an admin client sees of an embedded broker. */
final class Inspect {
    private Inspect() {}

    /** As id@host. */
    static List<String> nodes(EmbeddedKafkaBroker broker) {
        return ask(broker, admin -> admin.describeCluster().nodes()).stream().map(node -> node.id() + "@" + node.host()).sorted().toList();
    }

    static String config(EmbeddedKafkaBroker broker, int node, String name) {
        var resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node));
        return ask(broker, admin -> admin.describeConfigs(List.of(resource)).all()).get(resource).get(name).value();
    }

    static Set<String> topics(EmbeddedKafkaBroker broker) {
        return ask(broker, admin -> admin.listTopics().names());
    }

    static int partitions(EmbeddedKafkaBroker broker, String topic) {
        return ask(broker, admin -> admin.describeTopics(List.of(topic)).allTopicNames()).get(topic).partitions().size();
    }

    private static <T> T ask(EmbeddedKafkaBroker broker, Function<Admin, KafkaFuture<T>> request) {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", broker.getBrokersAsString()))) {
            return request.apply(admin).toCompletionStage().toCompletableFuture().join();
        }
    }
}
