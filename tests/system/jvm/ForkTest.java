import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.odradek.Broker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What ODRADEK_FIXTURES chooses, and the end of a JVM. The forks have no kafka-clients, which only records() needs. */
@Timeout(120)
class ForkTest {
    /** Another JVM, as a fork of a build tool is. */
    static class Fork {
        public static void main(String[] arguments) throws Exception {
            try (Broker broker = Broker.builder().topic("of-fork", 2).start()) {
                System.out.println(broker.bootstrapServers());
                System.in.read();
                broker.keepTopics();
                broker.reset();
                broker.kill();
            }
        }
    }

    @Test
    void forksHaveBrokersOfTheirOwnWhichEndWithThem() throws Exception {
        List<Process> forks = List.of(fork("Linux", Map.of()), fork("Linux", Map.of()));
        assertNotEquals(forks.get(0).inputReader().readLine(), forks.get(1).inputReader().readLine());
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
    void anotherSystemIsToldAtOnceWhatAContainerNeeds() throws Exception {
        assertSays("no-such-engine is not installed", fork("Mac OS X", Map.of("ODRADEK_CONTAINER_ENGINE", "no-such-engine")));
        assertSays("false build -f docker/Dockerfile -t odradek:", fork("Mac OS X", Map.of("ODRADEK_CONTAINER_ENGINE", "false")));
        assertSays("no program for this machine", fork("Mac OS X", Map.of("ODRADEK_FIXTURES", "program")));
        assertSays("it takes auto, program, container or attach", fork("Linux", Map.of("ODRADEK_FIXTURES", "docker")));
    }

    @Test
    void forksTakeTurnsOnARunningBroker() throws Exception {
        assertSays("needs variables such as", fork("Linux", Map.of("ODRADEK_FIXTURES", "attach")));
        try (Broker broker = Broker.builder().start()) {
            Map<String, String> variables =
                    Map.of("ODRADEK_FIXTURES", "attach", "ODRADEK_BOOTSTRAP", broker.bootstrapServers(), "ODRADEK_HTTP", broker.httpUrls().get(0) + "/");
            Process first = fork("Linux", variables);
            assertEquals(broker.bootstrapServers(), first.inputReader().readLine());
            assertEquals(List.of(), broker.records().await("of-fork", 0));
            Process second = fork("Linux", variables);
            assertTrue(second.inputReader().lines().limit(2).anyMatch(line -> line.contains("waiting for other tests")));
            assertSays("cannot kill a broker", first);
            assertSays(broker.bootstrapServers(), second);
        }
    }

    @Test
    void theUsersFolderOutlivesTheBroker(@TempDir Path folder) {
        try (Broker broker = Broker.builder().data(folder).start()) {
            broker.records().send("orders", "a");
        }
        try (Broker broker = Broker.builder().data(folder).start()) {
            assertEquals("a", broker.records().next("orders").value());
        }
    }

    static Process fork(String system, Map<String, String> variables) throws Exception {
        String classPath = System.getProperty("java.class.path").replaceAll("[^:]*kafka-clients[^:]*:", "");
        ProcessBuilder java = new ProcessBuilder("java", "-XX:TieredStopAtLevel=1", "-Dos.name=" + system, "-cp", classPath, Fork.class.getName());
        java.environment().keySet().removeIf(name -> name.startsWith("ODRADEK_") || name.equals("JAVA_TOOL_OPTIONS"));
        java.environment().putAll(variables);
        return java.redirectErrorStream(true).start();
    }

    static void assertSays(String words, Process fork) throws Exception {
        fork.getOutputStream().close();
        String said = fork.inputReader().lines().collect(Collectors.joining("\n"));
        assertTrue(said.contains(words), said);
    }
}
