package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.odradek.Odradek;
import io.odradek.spring.EmbeddedOdradek;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@EmbeddedOdradek(topics = {"orders", "invoices"})
class BillingTest {
    @Autowired Odradek broker;

    @AfterEach
    void emptyTopics() {
        broker.emptyTopics(); // the listener keeps running
    }

    @Test
    void anOrderIsBilled() {
        broker.records().send("orders", "tea");
        assertEquals("invoice for tea", broker.records().await("invoices").value());
    }

    @Test
    void aLostResponseDoublesNoInvoice() {
        var fault = broker.fault("produce").topic("invoices").afterAppend().times(1).inject();
        broker.records().send("orders", "milk");
        broker.records().send("orders", "sugar");
        fault.await(1);
        assertEquals(2, broker.records().await("invoices", 2).size());
    }
}
