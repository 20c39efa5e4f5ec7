package example;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.messaging.handler.annotation.SendTo;

/** Writes an invoice for each order. */
@SpringBootApplication
public class Billing {
    @KafkaListener(topics = "orders", groupId = "billing", properties = "auto.offset.reset=earliest")
    @SendTo("invoices")
    public String bill(String order) {
        return "invoice for " + order;
    }
}
