import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Logins of kafka-clients, every release since 0.10.2: tries the cases of a file side by side and prints a line for each. */
public final class Logins {
    private static final String TOPIC = "records";
    private static final String MODULES = "org.apache.kafka.common.security.";
    private static final int AT_ONCE = 12; // most of them wait
    private static final int MILLISECONDS = 15000; // clients before 1.0 try for so long, whatever the error is

    public static void main(String[] arguments) throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(AT_ONCE);
        List<String> names = new ArrayList<>();
        List<Future<String>> outcomes = new ArrayList<>();
        for (String line : Files.readAllLines(Paths.get(arguments[0]))) {
            String[] fields = line.split("\t", -1);
            names.add(fields[0]);
            outcomes.add(pool.submit(() -> outcome(fields)));
        }
        for (int i = 0; i < names.size(); i++) System.out.println(names.get(i) + "\t" + outcomes.get(i).get());
        pool.shutdown();
        pool.awaitTermination(MILLISECONDS, TimeUnit.MILLISECONDS);
        System.exit(0);
    }

    private static String outcome(String[] fields) {
        try {
            return roundTrip(fields[0], configs(fields));
        } catch (Exception error) {
            Throwable cause = error instanceof ExecutionException ? error.getCause() : error;
            System.err.println("--- " + fields[0] + ": " + cause);
            for (Throwable next = cause.getCause(); next != null; next = next.getCause()) System.err.println("by " + next);
            return cause.getClass().getSimpleName();
        }
    }

    private static String roundTrip(String value, Properties configs) throws Exception {
        long offset;
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            offset = producer.send(new ProducerRecord<>(TOPIC, 0, null, value)).get().offset();
        }
        TopicPartition partition = new TopicPartition(TOPIC, 0);
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(Collections.singletonList(partition));
            consumer.seek(partition, offset);
            long deadline = System.currentTimeMillis() + MILLISECONDS;
            while (System.currentTimeMillis() < deadline) {
                for (ConsumerRecord<String, String> record : Poll.poll(consumer, 100)) return record.value().equals(value) ? "ok" : "another record";
            }
            return "no record";
        }
    }

    /** The stores lie beside the PEM files that the other clients read. */
    private static Properties configs(String[] fields) {
        Properties configs = new Properties();
        String mechanism = fields[3], user = fields[4], password = fields[5], authority = fields[6], certificate = fields[7];
        configs.put("bootstrap.servers", fields[1]);
        configs.put("security.protocol", fields[2]);
        configs.put("max.block.ms", String.valueOf(MILLISECONDS));
        configs.put("enable.auto.commit", "false");
        if (!authority.isEmpty()) {
            configs.put("ssl.truststore.location", Paths.get(authority).resolveSibling("trust.jks").toString());
            configs.put("ssl.truststore.password", "secret1");
        }
        if (!certificate.isEmpty()) {
            configs.put("ssl.keystore.type", "PKCS12");
            configs.put("ssl.keystore.location", Paths.get(certificate).resolveSibling("client.p12").toString());
            configs.put("ssl.keystore.password", "secret3");
            configs.put("ssl.key.password", "secret3");
        }
        if (!mechanism.isEmpty()) {
            configs.put("sasl.mechanism", mechanism);
            configs.put("sasl.jaas.config", login(mechanism, user, password));
        }
        return configs;
    }

    private static String login(String mechanism, String user, String password) {
        switch (mechanism) {
            case "OAUTHBEARER":
                return MODULES + "oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=\"" + user
                    + "\" unsecuredLoginStringClaim_scope=\"" + password + "\";";
            case "GSSAPI":
                return "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true serviceName=\"kafka\" principal=\"" + user
                    + "\" keyTab=\"" + password + "\";";
            case "PLAIN":
                return MODULES + "plain.PlainLoginModule required username=\"" + user + "\" password=\"" + password + "\";";
            default:
                return MODULES + "scram.ScramLoginModule required username=\"" + user + "\" password=\"" + password + "\";";
        }
    }
}
