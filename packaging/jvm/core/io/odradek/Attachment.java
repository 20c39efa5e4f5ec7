package io.odradek;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** One fixture's use of the running brokers that ODRADEK_FIXTURES=attach names. Fixtures take turns, also across JVMs, because each resets them. */
final class Attachment {
    private static final Duration TURN_TIMEOUT = Duration.ofMinutes(10);
    private static final AtomicReference<Thread> HOLDER = new AtomicReference<>();

    final String bootstrapServers = Mode.variable("ODRADEK_BOOTSTRAP").orElseThrow(Attachment::noAddress);
    final List<String> httpUrls =
            List.of(Mode.variable("ODRADEK_HTTP_URLS").or(() -> Mode.variable("ODRADEK_HTTP")).orElseThrow(Attachment::noAddress).split("/?(,\\s*|$)"));
    final String registryUrl = Mode.variable("ODRADEK_SCHEMA_REGISTRY").map(urls -> urls.replaceAll("//[^/@]*@", "//")).orElse(null);
    final String restProxyUrl = Mode.variable("ODRADEK_REST_PROXY").orElse(null);
    final Login login = Mode.variable("ODRADEK_CA").map(file -> new Login(required("ODRADEK_USER"), required("ODRADEK_PASSWORD"), Path.of(file))).orElse(null);
    private FileChannel lockFile;

    Attachment(List<String> arguments) {
        if (arguments.contains("--secure")) required("ODRADEK_CA");
        if (arguments.contains("--schema-registry")) required("ODRADEK_SCHEMA_REGISTRY");
        if (arguments.contains("--rest-proxy")) required("ODRADEK_REST_PROXY");
        if (HOLDER.get() == Thread.currentThread()) {
            throw new OdradekException("ODRADEK_FIXTURES=attach has one broker, and another fixture still uses it. "
                    + "Close that first, or run this test with program or container");
        }
        awaitTurn(() -> HOLDER.compareAndSet(null, Thread.currentThread()));
        try {
            awaitTurn(this::tryLock);
        } catch (OdradekException failure) {
            release();
            throw failure;
        }
    }

    void release() {
        try {
            if (lockFile != null) lockFile.close();
        } catch (IOException error) {
            throw new OdradekException("the lock for " + bootstrapServers + " cannot be released: " + error, error);
        } finally {
            HOLDER.set(null);
        }
    }

    private void awaitTurn(BooleanSupplier take) {
        if (take.getAsBoolean()) return;
        System.getLogger("io.odradek").log(System.Logger.Level.INFO, "waiting for other tests that use " + bootstrapServers);
        if (Waits.until(TURN_TIMEOUT, 20, take)) return;
        throw new OdradekException("other tests have used " + bootstrapServers + " for " + TURN_TIMEOUT.toMinutes()
                + " minutes. With ODRADEK_FIXTURES=attach, close each fixture, or run tests one after the other");
    }

    private boolean tryLock() {
        try {
            if (lockFile == null) {
                Path file = Files.createDirectories(Executable.cache()).resolve("attach-" + httpUrls.get(0).replaceAll("\\W+", "-") + ".lock");
                lockFile = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            }
            return lockFile.tryLock() != null;
        } catch (OverlappingFileLockException heldByAnotherClassLoader) {
            return false;
        } catch (IOException error) {
            throw new OdradekException("the lock for " + bootstrapServers + " cannot be taken: " + error + ". Set XDG_CACHE_HOME", error);
        }
    }

    private static String required(String name) {
        return Mode.variable(name).orElseThrow(() -> new OdradekException("with ODRADEK_FIXTURES=attach, this test needs the variable " + name));
    }

    private static OdradekException noAddress() {
        return new OdradekException("ODRADEK_FIXTURES=attach needs variables such as ODRADEK_BOOTSTRAP=localhost:9092 and ODRADEK_HTTP=http://localhost:9644");
    }
}
