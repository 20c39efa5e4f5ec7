import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.DescribeDelegationTokenOptions;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.RenewDelegationTokenOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.DelegationTokenNotFoundException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.serialization.StringSerializer;

/** The life of a delegation token: the user of each case makes one, a producer writes with it, and it ends. */
public final class Tokens {
    private static final String MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule required ";
    private static final long HOUR_MS = 3600000;

    public static void main(String[] arguments) throws Exception {
        for (String line : Files.readAllLines(Paths.get(arguments[0]))) {
            String[] fields = line.split("\t", -1);
            String outcome = "ok";
            try {
                live(fields);
            } catch (Exception error) {
                error.printStackTrace();
                outcome = error.toString();
            }
            System.out.println(fields[0] + "\t" + outcome);
        }
    }

    private static void live(String[] fields) throws Exception {
        try (Admin admin = Admin.create(configs(fields, fields[4], fields[5], ""))) {
            DelegationToken token = admin.createDelegationToken(new CreateDelegationTokenOptions().maxLifetimeMs(HOUR_MS)
                .renewers(List.of(new KafkaPrincipal("User", "bert")))).delegationToken().get();
            expect(token.tokenInfo().maxTimestamp() - token.tokenInfo().issueTimestamp() == HOUR_MS, "it lives for an hour");
            // The broker learns of it from the controller.
            while (!admin.describeDelegationToken(new DescribeDelegationTokenOptions()).delegationTokens().get().contains(token)) Thread.sleep(20);

            Properties byToken = configs(fields, token.tokenInfo().tokenId(), token.hmacAsBase64String(), " tokenauth=\"true\"");
            produce(byToken, fields[0]);
            try (Admin other = Admin.create(byToken)) {
                refused(UnsupportedByAuthenticationException.class, () -> other.createDelegationToken().delegationToken().get());
            }
            long expiry = admin.renewDelegationToken(token.hmac(), new RenewDelegationTokenOptions().renewTimePeriodMs(HOUR_MS / 2)).expiryTimestamp().get();
            expect(expiry < token.tokenInfo().maxTimestamp(), "it is renewed for half an hour");
            admin.expireDelegationToken(token.hmac(), new ExpireDelegationTokenOptions().expiryTimePeriodMs(-1)).expiryTimestamp().get();
            while (admin.describeDelegationToken().delegationTokens().get().contains(token)) Thread.sleep(20);
            refused(DelegationTokenNotFoundException.class, () -> admin.renewDelegationToken(token.hmac()).expiryTimestamp().get());
            refused(SaslAuthenticationException.class, () -> produce(byToken, fields[0]));
        }
    }

    /** The topic is the owner's. */
    private static Object produce(Properties configs, String value) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>("records", 0, null, value)).get();
        }
    }

    private static void refused(Class<? extends Exception> wanted, Callable<Object> call) throws Exception {
        try {
            call.call();
        } catch (ExecutionException error) {
            if (wanted.isInstance(error.getCause())) return;
            throw error;
        }
        throw new IllegalStateException("no " + wanted.getSimpleName());
    }

    private static void expect(boolean condition, String what) {
        if (!condition) throw new IllegalStateException("not so: " + what);
    }

    private static Properties configs(String[] fields, String user, String password, String more) {
        Properties configs = new Properties();
        configs.put("bootstrap.servers", fields[1]);
        configs.put("security.protocol", fields[2]);
        configs.put("sasl.mechanism", fields[3]);
        configs.put("max.block.ms", "15000");
        configs.put("sasl.jaas.config", MODULE + "username=\"" + user + "\" password=\"" + password + "\"" + more + ";");
        return configs;
    }
}
