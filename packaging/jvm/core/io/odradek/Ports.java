package io.odradek;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;

/** The HTTP ports of the brokers, by node id. */
final class Ports {
    private static final int TIMEOUT_MS = 30_000;
    private static final Duration SUMMARY_TIMEOUT = Duration.ofSeconds(3); // the broker gives up after 2 s, and responds with what it has

    /** The nodes that the test has ended or paused. */
    final Set<Integer> down = new ConcurrentSkipListSet<>();
    final int firstNode;
    private volatile List<String> urls = List.of();
    private volatile String authorization;

    Ports(int firstNode) {
        this.firstNode = firstNode;
    }

    /** Tests may call a single broker node 1, whatever its id is. */
    int idOf(int node) {
        return urls.size() == 1 && node == 1 ? firstNode : node;
    }

    /** None while the program does not run. */
    void open(List<String> urls) {
        this.urls = List.copyOf(urls);
        down.clear();
    }

    List<String> urls() {
        return urls;
    }

    void logIn(String user, String password) {
        authorization = "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    boolean runs(int node) {
        return node >= firstNode && node - firstNode < urls.size() && !down.contains(node);
    }

    List<Integer> running() {
        List<Integer> nodes = new ArrayList<>();
        for (int node = firstNode; node - firstNode < urls.size(); node++) {
            if (runs(node)) nodes.add(node);
        }
        if (nodes.isEmpty()) throw new OdradekException("no broker with an HTTP port runs: start() it, and leave odradek.http.listener as it is");
        return nodes;
    }

    void warnOfDownNodes(String consequence) {
        for (int node : down) System.getLogger("io.odradek").log(System.Logger.Level.WARNING, "node " + node + " is down, so " + consequence);
    }

    Map<String, Object> get(int node, String path) {
        return call(node, "GET", path, null);
    }

    String getText(int node, String path) {
        return content(node, "GET", path, null, TIMEOUT_MS);
    }

    Map<String, Object> post(int node, String path, Map<String, ?> body) {
        return call(node, "POST", path, Json.write(body));
    }

    /** Empty if the node does not run, or has forgotten what the path names. */
    Optional<Map<String, Object>> callIfThere(int node, String method, String path) {
        try {
            return runs(node) ? Optional.of(call(node, method, path, null)) : Optional.empty();
        } catch (OdradekException refusal) {
            if (refusal.error().endsWith("NOT_FOUND")) return Optional.empty();
            throw refusal;
        }
    }

    /** The broker's text, or why there is none. {@code focus} has a topic or a group that it must not leave out. */
    String summary(Map<String, ?> focus) {
        Deadline deadline = new Deadline(SUMMARY_TIMEOUT);
        String whyNot = "no broker with an HTTP port runs";
        for (int node = firstNode; node - firstNode < urls.size(); node++) {
            int leftMs = (int) deadline.left().toMillis();
            if (leftMs == 0 || !runs(node)) continue;
            try {
                return ((String) call(node, "GET", "summary" + query(focus), null, leftMs).get("text")).stripTrailing();
            } catch (RuntimeException failure) { // the test's own failure must not be hidden
                whyNot = failure.getMessage();
            }
        }
        return "There is no summary: " + whyNot;
    }

    /** The failure of a wait. */
    OdradekException timedOut(String message, Map<String, ?> focus) {
        return new OdradekException(message + "\n" + summary(focus));
    }

    static String query(Map<String, ?> parameters) {
        if (parameters.isEmpty()) return "";
        return parameters.entrySet().stream().map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue().toString(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&", "?", "")).replace("+", "%20");
    }

    private Map<String, Object> call(int node, String method, String path, String body) {
        return call(node, method, path, body, TIMEOUT_MS);
    }

    private Map<String, Object> call(int node, String method, String path, String body, int timeoutMs) {
        return Json.parseObject(content(node, method, path, body, timeoutMs));
    }

    private String content(int node, String method, String path, String body, int timeoutMs) {
        if (!runs(node)) throw new OdradekException("node " + node + " does not run; these do: " + running());
        try {
            HttpURLConnection connection = send(URI.create(urls.get(node - firstNode) + "/api/v1/" + path), method, body, timeoutMs);
            boolean isDone = connection.getResponseCode() == HttpURLConnection.HTTP_OK;
            String text;
            try (InputStream content = isDone ? connection.getInputStream() : connection.getErrorStream()) {
                text = content == null ? connection.getResponseMessage() : new String(content.readAllBytes(), StandardCharsets.UTF_8);
            }
            if (isDone) return text;
            Map<String, Object> refusal = text.startsWith("{") ? Json.parseObject(text) : Map.of("error", "", "message", text);
            throw new OdradekException(connection.getResponseCode(), (String) refusal.get("error"), (String) refusal.get("message"), null);
        } catch (IOException error) {
            throw new OdradekException("node " + node + " does not respond to " + method + " " + path + ": " + error, error);
        }
    }

    private HttpURLConnection send(URI address, String method, String body, int timeoutMs) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestMethod(method);
        connection.setConnectTimeout(timeoutMs);
        connection.setReadTimeout(address.getPath().endsWith("/reset") ? (int) Program.SEED_TIMEOUT.toMillis() : timeoutMs);
        // Java would send a request again whose kept connection has ended, also one that has taken effect.
        connection.setRequestProperty("Connection", "close");
        if (authorization != null) connection.setRequestProperty("Authorization", authorization);
        if (body == null) return connection;
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        try (OutputStream request = connection.getOutputStream()) {
            request.write(body.getBytes(StandardCharsets.UTF_8));
        }
        return connection;
    }
}
