import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.odradek.Broker;
import io.odradek.Cluster;
import io.odradek.Fault;
import io.odradek.Odradek;
import io.odradek.OdradekException;
import io.odradek.Tap;
import io.odradek.junit.OdradekTest;
import java.io.BufferedReader;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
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

/** The packages for the JVM, beyond what examples/testing/java shows. */
@Timeout(120)
class BrokerTest {
    /** Another JVM, as a fork of a build tool is. */
    static class Fork {
        public static void main(String[] arguments) throws Exception {
            System.out.println(Broker.builder().start().bootstrapServers());
            System.in.read();
        }
    }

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

    @Nested
    @OdradekTest(seed = "compat/scenarios/fixtures/seed")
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
    void anotherSystemIsToldAtOnceToAttach() throws Exception {
        Process fork = fork("-Dos.name=Mac OS X");
        assertTrue(new String(fork.getInputStream().readAllBytes()).contains("call Odradek.attach()"));
    }

    @Test
    void forksHaveBrokersOfTheirOwnWhichEndWithThem() throws Exception {
        List<Process> forks = List.of(fork("-Dfork=1"), fork("-Dfork=2"));
        List<String> addresses = new ArrayList<>();
        for (Process fork : forks) {
            BufferedReader output = fork.inputReader();
            addresses.add(output.readLine());
        }
        assertFalse(addresses.get(0).equals(addresses.get(1)), addresses.toString());
        for (Process fork : forks) {
            ProcessHandle broker = fork.children().filter(child -> child.info().command().orElse("").endsWith("/odradek")).findFirst().orElseThrow();
            fork.destroyForcibly();
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            // A process that nobody has waited for is still alive, but has no command.
            while (broker.info().command().isPresent() && System.nanoTime() < deadline) Thread.sleep(20);
            assertFalse(broker.info().command().isPresent());
        }
    }

    @Test
    void aFailedTestHasTheLog() {
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(Failing.class)).build(), results);
        String log = results.getSummary().getFailures().get(0).getException().getSuppressed()[0].getMessage();
        assertTrue(log.indexOf("INVALID_RECORD") > log.indexOf("this test begins here"), log);
    }

    static Process fork(String property) throws Exception {
        return new ProcessBuilder("java", property, "-cp", System.getProperty("java.class.path"), Fork.class.getName()).redirectErrorStream(true).start();
    }

    static List<String> stored(Odradek odradek) {
        return odradek.records().await("orders", 0).stream().map(ConsumerRecord::value).toList();
    }

    static void assertFails(String words, Executable action) {
        String message = assertThrows(OdradekException.class, action).getMessage();
        assertTrue(message.contains(words), message);
    }
}
