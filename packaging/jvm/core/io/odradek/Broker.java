package io.odradek;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One broker on loopback, with its data in a temporary directory.
 *
 * <pre>try (Broker broker = Broker.builder().topics("orders:3").start()) { … }</pre>
 */
public final class Broker extends Odradek {
    /** Of {@link Broker#builder}. */
    public static final class Builder extends Options<Builder> {
        private int port;
        private boolean isInMemory;

        private Builder() {}

        @Override
        Builder self() {
            return this;
        }

        /** For clients; by default any free one. */
        public Builder port(int port) {
            this.port = port;
            return this;
        }

        /** No data on the disk, and none after a restart. */
        public Builder memory() {
            isInMemory = true;
            return this;
        }

        /** It serves when this returns. */
        public Broker start() {
            return new Broker(this).start();
        }
    }

    private static final Pattern LISTENER = Pattern.compile("^Listener (\\S+) on (\\S+):(\\d+), advertised", Pattern.MULTILINE);
    private static final Pattern FREE_PORT = Pattern.compile("([\\w-]+)(://[^,]*):0\\b");

    private final Program program;
    private final String ownListener;
    private final boolean isInMemory;
    private final Map<String, MatchResult> listeners = new LinkedHashMap<>(); // of the last start, by name
    private String port;

    private Broker(Builder options) {
        program = new Program(options, true);
        ownListener = options.isSecure ? "SASL_SSL" : "PLAINTEXT";
        isInMemory = options.isInMemory;
        port = Integer.toString(options.port);
    }

    public static Builder builder() {
        return new Builder();
    }

    /** After {@link #stop} or {@link #kill}, with the same port and data. It serves when this returns. */
    public synchronized Broker start() {
        if (program.runs()) return this;
        Map<String, String> settings = program.settings();
        settings.putIfAbsent("odradek.advertised.rescue", "false"); // loopback only, in a container too
        settings.computeIfPresent("listeners", (name, value) -> FREE_PORT.matcher(value).replaceAll(this::withLastPort));
        List<String> arguments = new ArrayList<>(List.of("dev", "--port", port));
        arguments.addAll(isInMemory ? List.of("--memory") : List.of("--data", program.file("data").toString()));
        LISTENER.matcher(program.begin(arguments, settings)).results().forEach(each -> listeners.put(each.group(1), each));
        MatchResult own = listeners.getOrDefault(ownListener, listeners.values().iterator().next());
        port = own.group(3);
        onStart(own.group(2).replaceAll("^(0\\.0\\.0\\.0|\\[::])$", "127.0.0.1") + ":" + port, program);
        return this;
    }

    /** As SIGTERM does. The data stay. */
    public synchronized void stop() {
        ports.open(List.of());
        program.stop();
    }

    /** As a crash does. */
    public synchronized void kill() {
        ports.open(List.of());
        program.kill();
    }

    public synchronized Broker restart() {
        stop();
        return start();
    }

    @Override
    public synchronized String log() {
        return program.log();
    }

    @Override
    public synchronized void close() {
        try {
            if (program.runs()) super.close();
        } finally {
            kill(); // a clean stop would first write to the disk what is about to be removed
            program.close();
        }
    }

    @Override
    void revive() {
        start();
    }

    private String withLastPort(MatchResult free) {
        MatchResult last = listeners.get(free.group(1).toUpperCase(Locale.ROOT));
        return Matcher.quoteReplacement(free.group(1) + free.group(2) + ":" + (last == null ? "0" : last.group(3)));
    }
}
