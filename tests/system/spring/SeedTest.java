package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.odradek.Odradek;
import io.odradek.spring.EmbeddedOdradek;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** run.sh adds it to examples/testing/spring, with the folder `seed`. */
@SpringJUnitConfig
@EmbeddedOdradek(topics = "orders", seed = "${user.dir}/seed")
class SeedTest {
    @Configuration
    static class NoBeans {}

    @Test
    void theSeedIsThereAndComesBack(@Autowired Odradek broker) {
        broker.records().send("orders", "more");
        assertEquals(3, broker.records().await("orders", 0).size());
        broker.reset();
        assertEquals(2, broker.records().await("orders", 0).size());
    }
}
