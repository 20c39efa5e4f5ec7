import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.odradek.Broker;
import io.odradek.Cluster;
import io.odradek.Odradek;
import io.odradek.OdradekException;
import io.odradek.junit.OdradekExtension;
import io.odradek.junit.OdradekTest;
import io.odradek.junit.OdradekTest.Cleanup;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The annotation and the extension. The static classes run only through launch(). */
@Timeout(120)
class ExtensionTest {
    static final Map<String, String> PARALLEL = Map.of("parallel.enabled", "true", "parallel.mode.default", "concurrent",
            "parallel.config.strategy", "fixed", "parallel.config.fixed.parallelism", "4");

    @OdradekTest
    static class Parcels {
        static final CyclicBarrier BOTH = new CyclicBarrier(2);
        static final Map<Broker, Thread> THREADS = new ConcurrentHashMap<>();

        Parcels(Broker broker) {
            assertSame(THREADS.computeIfAbsent(broker, first -> Thread.currentThread()), Thread.currentThread());
        }

        @RepeatedTest(3)
        void meetsTheOtherClass() throws Exception {
            BOTH.await(60, TimeUnit.SECONDS);
        }

        @Nested
        class Inner {
            @RepeatedTest(3)
            void staysOnTheThread() {}
        }
    }

    static class Letters extends Parcels {
        Letters(Broker broker) {
            super(broker);
        }
    }

    @Test
    void classesRunInParallelAndTheirTestsOnOneThread() {
        assertPass(12, launch(PARALLEL, Parcels.class, Letters.class));
    }

    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    abstract static class Ordered {}

    @OdradekTest(cleanup = Cleanup.NONE)
    static class Steps extends Ordered {
        @Test
        @Order(2)
        void a(Broker broker) {
            broker.records().next("steps");
        }

        @Test
        @Order(1)
        void b(Broker broker) {
            broker.records().send("steps", "first");
        }
    }

    @Test
    void anInheritedOrderHolds() {
        assertPass(2, launch(Map.of(), Steps.class));
    }

    static class Shared {
        @RegisterExtension
        static final OdradekExtension<Broker> KAFKA = OdradekExtension.of(Broker.builder()).keepRunning();
        static final String EARLY = KAFKA.bootstrapServers();

        @RepeatedTest(3)
        void isAlone(Broker broker) {
            assertEquals(EARLY, broker.bootstrapServers());
            assertEquals(0, broker.records().send("orders", "a").offset());
        }
    }

    static class AlsoShared extends Shared {}

    @Test
    void testsThatShareAFieldTakeTurns() {
        assertPass(6, launch(PARALLEL, Shared.class, AlsoShared.class));
        assertEquals(Shared.EARLY, Shared.KAFKA.bootstrapServers());
        Shared.KAFKA.get().close();
    }

    static class OneForEach {
        static final Set<Broker> SEEN = new HashSet<>();
        @RegisterExtension
        final OdradekExtension<Broker> kafka = OdradekExtension.of(Broker.builder());

        @RepeatedTest(2)
        void isNew() {
            assertTrue(SEEN.add(kafka.get()));
        }
    }

    @Test
    void anInstanceFieldHasABrokerForEachTest() {
        assertPass(2, launch(Map.of(), OneForEach.class));
        for (Broker closed : OneForEach.SEEN) assertThrows(OdradekException.class, closed::reset);
    }

    @OdradekTest
    static class FailingSetup {
        @BeforeAll
        static void fails(Broker broker) {
            broker.createTopic("no spaces", 1);
        }

        @Test
        void doesNotRun() {}
    }

    @Test
    void aFailedSetupHasTheLog() {
        assertTrue(launch(Map.of(), FailingSetup.class).getFailures().get(0).getException().getSuppressed()[0].getMessage().contains("started"));
    }

    @Nested
    @OdradekTest(brokers = 3, topics = "first", schemaRegistry = true, seed = "tests/system/fixtures/seed", cleanup = Cleanup.KEEP_TOPICS_AND_SCHEMAS)
    class WithKeptSetup {
        @BeforeAll
        static void create(Cluster cluster) throws Exception {
            cluster.createTopic("parcels", 4, Map.of("retention.ms", 3_600_000));
            assertEquals(200, status(registry(cluster, "/subjects/parcels-value/versions").header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"schema\": \"\\\"string\\\"\"}"))));
        }

        @RepeatedTest(2)
        void eachTestBeginsWithItAlsoAfterARestart(Cluster cluster) throws Exception {
            assertEquals(200, status(registry(cluster, "/schemas/ids/1")));
            assertEquals(0, cluster.records().send(new ProducerRecord<>("parcels", 3, null, "a")).offset());
            assertEquals(2, cluster.records().await("orders", 0).size());
            cluster.createTopic("of-one-test", 1);
            try (Admin admin = Admin.create(cluster.clientProperties())) {
                assertEquals("3600000", BrokerTest.config(admin, "parcels", "retention.ms"));
                admin.deleteTopics(List.of("parcels", "first")).all().get();
            }
            cluster.stop();
        }
    }

    static HttpRequest.Builder registry(Odradek odradek, String path) {
        return HttpRequest.newBuilder(URI.create(odradek.schemaRegistryUrl().split(",")[0] + path));
    }

    static int status(HttpRequest.Builder request) throws Exception {
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    static TestExecutionSummary launch(Map<String, String> execution, Class<?>... classes) {
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
        for (Class<?> each : classes) request.selectors(DiscoverySelectors.selectClass(each));
        execution.forEach((name, value) -> request.configurationParameter("junit.jupiter.execution." + name, value));
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request.build(), results);
        return results.getSummary();
    }

    static void assertPass(int tests, TestExecutionSummary results) {
        for (var failure : results.getFailures()) throw new AssertionError(failure.getTestIdentifier().getUniqueId(), failure.getException());
        assertEquals(tests, results.getTestsSucceededCount());
    }
}
