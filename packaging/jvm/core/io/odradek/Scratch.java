package io.odradek;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The temporary directories of this JVM's brokers. They are removed however the JVM ends.
 *
 * <p>There is no shutdown hook: it would end the brokers while the hooks of an application still close its clients.
 */
final class Scratch {
    private static final Path RAM_DISK = Path.of("/dev/shm");
    private static final long RAM_DISK_FREE_BYTES = 1L << 30; // a container has only 64 MiB there
    // Its input ends with this JVM. The brokers end a moment later, and may write until then.
    private static final String JANITOR = "trap '' INT TERM HUP; read line; for seconds in 0 1 2 8; do sleep $seconds; rm -rf -- \"$0\"; done";

    private static final Map<Path, Path> FOLDERS = new HashMap<>();
    private static final List<Process> JANITORS = new ArrayList<>(); // kept, or their input would be closed

    private Scratch() {}

    static Path onDisk() {
        return folderIn(Path.of(System.getProperty("java.io.tmpdir")));
    }

    /** On a disk, the syncs of a start and a stop take many times as long as the rest. */
    static Path inMemoryIfPossible() {
        boolean isChosen = System.getenv("TMPDIR") != null || !System.getProperty("java.io.tmpdir").equals("/tmp");
        boolean hasRoom = Files.isWritable(RAM_DISK) && RAM_DISK.toFile().getUsableSpace() >= RAM_DISK_FREE_BYTES;
        return hasRoom && !isChosen ? folderIn(RAM_DISK) : onDisk();
    }

    static void remove(Path folder) {
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : (Iterable<Path>) paths.sorted(Comparator.reverseOrder())::iterator) Files.deleteIfExists(path);
        } catch (IOException error) {
            throw new OdradekException(folder + " cannot be removed: " + error, error);
        }
    }

    private static synchronized Path folderIn(Path parent) {
        if (FOLDERS.containsKey(parent)) return FOLDERS.get(parent);
        try {
            Path folder = Files.createTempDirectory(parent, "odradek-");
            if (Files.isExecutable(Path.of("/bin/sh"))) {
                JANITORS.add(new ProcessBuilder("/bin/sh", "-c", JANITOR, folder.toString())
                        .redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).start());
            }
            FOLDERS.put(parent, folder);
            return folder;
        } catch (IOException error) {
            throw new OdradekException("no directory can be made in " + parent + ": " + error + ". Set java.io.tmpdir", error);
        }
    }
}
