import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.odradek.Broker;
import io.odradek.Cluster;
import io.odradek.Odradek;
import io.odradek.OdradekException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What only a fixture in a container can get wrong on the JVM. */
class ContainerTest {
    private static void killContainer() throws Exception {
        String command = "$ODRADEK_CONTAINER_ENGINE kill $($ODRADEK_CONTAINER_ENGINE ps -q --filter label=io.odradek.fixture=$PPID)";
        assertEquals(0, new ProcessBuilder("sh", "-c", command).start().waitFor());
    }

    private static List<String> values(Odradek broker, int count) {
        return broker.records().await("orders", count).stream().map(record -> record.value()).collect(Collectors.toList());
    }

    private static void expectNewContainer(Odradek running) throws Exception {
        String before = running.bootstrapServers();
        running.records().send("orders", "lost");
        killContainer();
        assertThrows(OdradekException.class, running::emptyTopics);
        running.reset();
        running.records().send("orders", "new");
        assertEquals(List.of("new"), values(running, 1));
        assertEquals(before, running.bootstrapServers());
    }

    @Test
    void aResetReplacesARemovedContainer() throws Exception {
        try (Broker broker = Broker.builder().topics("orders").start()) {
            expectNewContainer(broker);
        }
        try (Cluster cluster = Cluster.builder(3).topics("orders").start()) {
            expectNewContainer(cluster);
        }
    }

    @Test
    void aFolderKeepsTheDataBesideTheUsersFiles(@TempDir Path parent) throws Exception {
        Path folder = Files.createDirectory(parent.resolve("Acme, Inc"));
        Files.writeString(folder.resolve("notes.txt"), "mine");
        try (Broker broker = Broker.builder().secure().data(folder).start()) {
            broker.records().send("orders", "before a restart");
            broker.restart().records().send("orders", "before close");
            assertThrows(OdradekException.class, Broker.builder().data(folder)::start);
            Files.writeString(folder.resolve("logs/application.log"), "mine");
        }
        assertEquals("mine", Files.readString(folder.resolve("logs/application.log")));
        try (Broker broker = Broker.builder().secure().data(folder).start()) {
            assertEquals(List.of("before a restart", "before close"), values(broker, 2));
        }
        assertEquals("mine", Files.readString(folder.resolve("notes.txt")));
    }
}
