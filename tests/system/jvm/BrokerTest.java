import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.odradek.ApiKey;
import io.odradek.Broker;
import io.odradek.Cluster;
import io.odradek.Fault;
import io.odradek.KafkaError;
import io.odradek.Odradek;
import io.odradek.OdradekException;
import io.odradek.Tap;
import io.odradek.junit.OdradekTest;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Brokers and clusters, beyond what examples/testing/java shows. These tests also pass in containers. */
@Timeout(120)
class BrokerTest {
    /** The runner does not take a class of this name by itself. */
    @OdradekTest(topics = "orders")
    static class Failing {
        @Test
        void fails(Broker broker) {
            broker.fault("produce").error("INVALID_RECORD").inject();
            broker.records().send("orders", "a");
        }
    }

    @Test
    void aSecureBrokerKeepsItsPortAndRecordsThroughACrash() throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        try (Broker broker = Broker.builder().secure().port(port).topics("orders").start()) {
            broker.records().send("orders", "a");
            broker.kill();
            assertTrue(broker.start().bootstrapServers().endsWith(":" + port));
            assertEquals(List.of("a"), stored(broker));
            broker.reset();
            assertEquals(List.of(), stored(broker));
        }
    }

    @Test
    void theSchemaRegistriesOfAClusterKeepTheirPorts() throws Exception {
        try (Cluster cluster = Cluster.builder(2).schemaRegistry().start()) {
            String urls = cluster.schemaRegistryUrl();
            assertEquals(urls, cluster.restart().schemaRegistryUrl());
            try (InputStream subjects = URI.create(urls.split(",")[1] + "/subjects").toURL().openStream()) {
                assertEquals("[]", new String(subjects.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
    }

    @Nested
    @OdradekTest(schemaRegistry = true)
    class WithRegistry {
        @Test
        void theAnnotationStartsIt(Broker broker) throws Exception {
            try (InputStream subjects = URI.create(broker.schemaRegistryUrl() + "/subjects").toURL().openStream()) {
                assertEquals("[]", new String(subjects.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
    }

    @Test
    void theRestProxyOfAClusterKeepsItsPort() throws Exception {
        try (Cluster cluster = Cluster.builder(2).restProxy().start()) {
            String url = cluster.restProxyUrl();
            assertEquals(url, cluster.restart().restProxyUrl());
            try (InputStream topics = URI.create(url + "/topics").toURL().openStream()) {
                assertEquals("[]", new String(topics.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
    }

    @Nested
    @OdradekTest(topics = "orders", restProxy = true)
    class WithRestProxy {
        @Test
        void theAnnotationStartsIt(Broker broker) throws Exception {
            try (InputStream topics = URI.create(broker.restProxyUrl() + "/topics").toURL().openStream()) {
                assertEquals("[\"orders\"]", new String(topics.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
    }

    @Nested
    @OdradekTest(seed = "tests/system/fixtures/seed")
    class WithSeed {
        @RepeatedTest(2)
        void eachTestBeginsWithIt(Broker broker) {
            assertEquals(List.of("{\"id\":1}", "{\"id\":2}"), stored(broker));
            broker.records().send("orders", "more");
        }
    }

    @Test
    void aClusterLoadsASeedAndABadOneNamesItsLine(@TempDir Path seed) throws Exception {
        Files.writeString(seed.resolve("orders.jsonl"), "{}\n");
        try (Cluster cluster = Cluster.builder(3).seed(seed).start()) {
            assertEquals(List.of("{}"), stored(cluster));
            Files.writeString(seed.resolve("orders.jsonl"), "{}\n{oops}\n");
            assertFails("orders.jsonl, line 2", cluster::reset);
        }
        assertFails("orders.jsonl, line 2", () -> Broker.builder().seed(seed).start());
    }

    @Test
    void aClusterServesWithoutANodeAndIsEmptied() {
        try (Cluster cluster = Cluster.builder(3).topics("orders:3:3").start()) {
            cluster.records().send("orders", "a");
            cluster.stop(2);
            cluster.records().send("orders", "b");
            assertEquals(2, stored(cluster).size());
            cluster.emptyTopics();
            assertEquals(List.of(), stored(cluster));
        }
    }

    @Test
    void aWrongSettingFailsTheStartWithItsName() {
        assertFails("log.retention.hourz", () -> Broker.builder().set("log.retention.hourz", 1).start());
    }

    @Test
    void aTapAndAFaultThatHaveLostTheirFactsSaySo() {
        try (Broker broker = Broker.builder().memory().topics("orders").start()) {
            Tap tap = broker.tap("produce").open();
            Fault fault = broker.fault("produce").error("NOT_LEADER_OR_FOLLOWER").times(1).inject();
            broker.records().send("orders", "a");
            assertEquals(List.of("NOT_LEADER_OR_FOLLOWER"), tap.responses().get(0).errors());
            assertEquals(1, fault.struck());
            broker.restart();
            assertFails("have restarted", tap::events);
            assertFails("at least 1", fault::struck);
        }
    }

    @Test
    void aClusterCountsFromTheIdThatItIsGiven() {
        try (Cluster cluster = Cluster.builder(3).firstNodeId(0).topic("orders", 3).start()) {
            assertEquals(3, Set.copyOf(cluster.ports()).size());
            cluster.kill(0);
            assertFails("these do: [1, 2]", () -> cluster.fault("produce").node(0).dropConnection().inject());
            cluster.reset();
            cluster.fault("produce").node(0).dropConnection().inject();
        }
    }

    @Test
    void theAddressIsTheAdvertisedOne() {
        try (Broker broker = Broker.builder().set("listeners", "PLAINTEXT://localhost:0").start()) {
            assertEquals("localhost:" + broker.port("plaintext"), broker.bootstrapServers());
            assertNotEquals(broker.port(), broker.port("CONTROLLER"));
        }
    }

    @Test
    void listsStayLists() throws Exception {
        try (Broker broker = Broker.builder().topics("a:1:1:compact,delete", "b:1:1:delete", "compact")
                .set("log.cleanup.policy", List.of("delete", "compact")).start(); Admin admin = Admin.create(broker.clientProperties())) {
            assertEquals(Set.of("a", "b", "compact"), admin.listTopics().names().get());
            assertEquals("compact,delete", config(admin, "a", "cleanup.policy"));
            assertEquals("delete,compact", config(admin, "compact", "cleanup.policy"));
        }
    }

    @Test
    void theBrokerHasTheUsersOfTheJvmsJaasFile(@TempDir Path folder) throws Exception {
        String module = "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"anna\" password=\"tea\"";
        Path file = Files.writeString(folder.resolve("my jaas.conf"), "KafkaServer { " + module + " user_anna=\"tea\"; };");
        System.setProperty("java.security.auth.login.config", file.toUri().toString());
        try (Broker broker = Broker.builder().settings(Map.of("listeners", "SASL_PLAINTEXT://localhost:0", "sasl.enabled.mechanisms", "PLAIN",
                "security.inter.broker.protocol", "SASL_PLAINTEXT", "sasl.mechanism.inter.broker.protocol", "PLAIN")).start()) {
            broker.records().withProperties(Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN", "sasl.jaas.config", module + ";"))
                    .send("orders", "a");
        } finally {
            System.clearProperty("java.security.auth.login.config");
        }
    }

    @Test
    void anInterruptedThreadResetsAndCloses() {
        Broker broker = Broker.builder().start();
        Path home = broker.data().getParent();
        broker.records().send("orders", "a");
        Thread.currentThread().interrupt();
        broker.kill();
        broker.reset();
        broker.close();
        assertTrue(Thread.interrupted());
        assertFalse(Files.exists(home));
        assertFails("is closed", broker::reset);
        assertFails("is closed", () -> broker.records().next("orders"));
    }

    @Test
    void theEnumsHaveTheNamesOfTheProtocol() throws Exception {
        try (Stream<Path> files = Files.list(Path.of("wire/schema"))) {
            assertEquals(files.filter(file -> file.getFileName().toString().matches("\\d+_.*")).count(), ApiKey.values().length);
        }
        assertEquals(Pattern.compile("\\[-?[1-9]\\d*, \"(\\w+)").matcher(Files.readString(Path.of("wire/schema/errors.json"))).results()
                .map(each -> each.group(1)).toList(), Stream.of(KafkaError.values()).map(KafkaError::name).toList());
        try (Broker broker = Broker.builder().start()) {
            for (ApiKey api : ApiKey.values()) broker.tap(api).open().close();
            broker.fault(ApiKey.PRODUCE).error(KafkaError.INVALID_RECORD).inject();
            assertFails("InvalidRecord", () -> broker.records().send("orders", "a"));
        }
    }

    @Test
    void aFailedTestHasTheLog() {
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(Failing.class)).build(), results);
        String log = results.getSummary().getFailures().get(0).getException().getSuppressed()[0].getMessage();
        assertTrue(log.indexOf("INVALID_RECORD") > log.indexOf("this test begins here"), log);
    }

    static String config(Admin admin, String topic, String name) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.describeConfigs(List.of(resource)).all().get().get(resource).get(name).value();
    }

    static List<String> stored(Odradek odradek) {
        return odradek.records().await("orders", 0).stream().map(ConsumerRecord::value).toList();
    }

    static void assertFails(String words, Executable action) {
        String message = assertThrows(OdradekException.class, action).getMessage();
        assertTrue(message.contains(words), message);
    }
}
