import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.KafkaException;

/** Serves the calls of ../client_process.py with the Java client. */
public final class Calls {
    record Call(String operation, Map<String, String> arguments, Map<String, String> configs) {
        String text(String name) {
            return arguments.get(name);
        }

        int number(String name) {
            return Integer.parseInt(text(name));
        }

        boolean flag(String name) {
            return Boolean.parseBoolean(text(name));
        }
    }

    public static void main(String[] arguments) throws IOException {
        var operations = new Operations(arguments[0]);
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = input.readLine()) != null; ) {
            String[] fields = line.split("\t");
            new Thread(() -> System.out.println(fields[0] + "\t" + reply(operations, parse(fields)))).start();
        }
        Runtime.getRuntime().halt(0);
    }

    private static Call parse(String[] fields) {
        var call = new Call(fields[1], new HashMap<>(), new HashMap<>());
        for (int index = 2; index < fields.length; index++) {
            String[] pair = fields[index].split("=", 2);
            boolean isConfig = pair[0].contains(".") || pair[0].equals("retries");
            (isConfig ? call.configs() : call.arguments()).put(pair[0], pair[1]);
        }
        return call;
    }

    private static String reply(Operations operations, Call call) {
        try {
            return "ok\t" + operations.perform(call).replaceAll("\\s+", " ");
        } catch (Exception | Error thrown) {
            System.err.println(call);
            thrown.printStackTrace();
            // The innermost exception of the library names the broker's error.
            String name = null;
            for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
                if (cause instanceof KafkaException) name = cause.getClass().getSimpleName();
            }
            return name == null ? "crash\t" + thrown.getClass().getName() : "error\t" + name;
        }
    }
}
