package io.odradek;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The process of a broker or a cluster, with its directory and its log. It ends with this JVM. */
final class Program {
    static final Duration SEED_TIMEOUT = Duration.ofMinutes(10); // for a start or a reset that loads a seed
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final int LOG_LINES = 100;
    private static final Pattern STARTED = Pattern.compile("(Kafka Server|Cluster) started in .*\n");
    private static final Pattern HTTP = Pattern.compile("^(?:HTTP:|Health and metrics on) (\\S+)$", Pattern.MULTILINE);
    private static final Pattern REGISTRY = Pattern.compile("^Schema registry on (\\S+)$", Pattern.MULTILINE);
    private static final Pattern LOGIN = Pattern.compile("export ODRADEK_USER=(\\S+) ODRADEK_PASSWORD=(\\S+) ODRADEK_CA='(.+)'\n");
    private static final Pattern ROUTINE = Pattern.compile("(node \\d+: )?\\[[^]]*] (trace|debug|info) .*");

    private final List<String> flags;
    private final Map<String, String> settings;
    private final boolean isSecure;
    private final boolean hasRegistry;
    private final boolean prefersMemory;
    private final Duration startTimeout;
    private Process process;
    private Path home; // has the data and the log, from the first start until close()
    private String greeting; // of the last start that has served since the home was made
    private String lastLog = ""; // after close()

    Program(Options<?> options, boolean prefersMemory) {
        this.flags = options.flags();
        this.settings = new LinkedHashMap<>(options.settings);
        this.isSecure = options.isSecure;
        this.hasRegistry = options.hasRegistry;
        this.prefersMemory = prefersMemory;
        this.startTimeout = options.seed == null ? START_TIMEOUT : SEED_TIMEOUT;
    }

    Map<String, String> settings() {
        return new LinkedHashMap<>(settings);
    }

    boolean runs() {
        return process != null && process.isAlive();
    }

    boolean hasServed() {
        return greeting != null;
    }

    Path file(String name) {
        try {
            if (home == null) home = Files.createTempDirectory(prefersMemory ? Scratch.inMemoryIfPossible() : Scratch.onDisk(), "");
            return home.resolve(name);
        } catch (IOException error) {
            throw new OdradekException("the broker's directory cannot be made: " + error, error);
        }
    }

    /** Returns what the program has printed until it serves. */
    String begin(List<String> arguments, Map<String, String> settings) {
        List<String> command = new ArrayList<>(arguments);
        command.addAll(flags);
        command.addAll(List.of("--parent", Long.toString(ProcessHandle.current().pid())));
        if (hasRegistry) command.addAll(List.of("--schema-registry", hasServed() ? registryUrl().replaceAll("https?:[^,]*:", "") : "0"));
        // The test may have deleted one.
        if (hasServed() && !arguments.contains("--memory") && settings.containsKey(Options.TOPICS)) {
            settings.putIfAbsent("odradek.test.reset.topics", settings.remove(Options.TOPICS));
        }
        settings.forEach((name, value) -> command.addAll(List.of("--set", name + "=" + value)));
        Executable.path(); // fails before anything is made on a system that cannot run it
        long offset = file("log").toFile().length();
        try {
            // A file, because a pipe would fill up and block the broker while a debugger holds this JVM.
            process = run(command, Redirect.appendTo(file("log").toFile()));
            greeting = awaitServing(offset);
            return greeting;
        } catch (OdradekException failure) {
            kill();
            if (!hasServed()) close();
            throw failure;
        }
    }

    static Process run(List<String> arguments, Redirect output) {
        List<String> command = new ArrayList<>(List.of(Executable.path().toString()));
        command.addAll(arguments);
        try {
            return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output).start();
        } catch (IOException error) {
            throw new OdradekException(error.getMessage() + ". If its file system allows no programs, set XDG_CACHE_HOME", error);
        }
    }

    private String awaitServing(long offset) {
        Waits.until(startTimeout, 2, () -> !runs() || isGreeting(logFrom(offset)));
        boolean hasEnded = !runs(); // before the read, so that the last lines count
        String said = logFrom(offset);
        if (hasEnded) {
            String problems = said.lines().filter(ROUTINE.asMatchPredicate().negate()).collect(Collectors.joining("\n"));
            throw new OdradekException("Odradek did not start: " + (problems.isEmpty() ? "exit code " + process.exitValue() : lastLines(problems)));
        }
        if (isGreeting(said)) return said;
        throw new OdradekException("Odradek did not start within " + startTimeout.toSeconds() + " s: " + lastLines(said));
    }

    private boolean isGreeting(String said) {
        return STARTED.matcher(said).find() && (!isSecure || LOGIN.matcher(said).find());
    }

    /** Null unless it is secure. */
    Login login() {
        Matcher login = LOGIN.matcher(hasServed() ? greeting : "");
        return login.find() ? new Login(login.group(1), login.group(2), Path.of(login.group(3))) : null;
    }

    /** Null if there is none. */
    String registryUrl() {
        Matcher url = REGISTRY.matcher(hasServed() ? greeting : "");
        return url.find() ? url.group(1) : null;
    }

    List<String> httpUrls() {
        Matcher urls = HTTP.matcher(hasServed() ? greeting : "");
        if (!urls.find()) return List.of();
        return List.of(urls.group(1).replaceAll("//(0\\.0\\.0\\.0|\\[::]):", "//127.0.0.1:").replaceAll("/(,|$)", "$1").split(","));
    }

    void stop() {
        if (process == null) return;
        process.destroy();
        Waits.forEnd(process, STOP_TIMEOUT);
        kill();
    }

    void kill() {
        if (process == null) return;
        process.destroyForcibly();
        if (!Waits.forEnd(process, STOP_TIMEOUT)) throw new OdradekException("process " + process.pid() + " does not end, even after SIGKILL");
        process = null;
    }

    void close() {
        stop();
        if (home == null) return;
        lastLog = lastLines(log());
        Scratch.remove(home);
        home = null;
        greeting = null;
    }

    String log() {
        return home == null ? lastLog : logFrom(0);
    }

    private String logFrom(long offset) {
        if (!Files.exists(file("log"))) return "";
        try (InputStream log = Files.newInputStream(file("log"))) {
            log.skip(offset);
            return new String(log.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException error) {
            throw new OdradekException("the broker's log cannot be read: " + error, error);
        }
    }

    static String lastLines(String text) {
        return text.lines().skip(Math.max(0, text.lines().count() - LOG_LINES)).collect(Collectors.joining("\n"));
    }
}
