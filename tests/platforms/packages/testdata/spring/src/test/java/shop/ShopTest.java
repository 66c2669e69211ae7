package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import trial.junit.TrialBroker;

@SpringBootTest(properties = "spring.kafka.consumer.auto-offset-reset=earliest")
@TrialBroker(topics = "orders")
class ShopTest {
    @SpringBootApplication
    static class Shop {
        final CompletableFuture<String> received = new CompletableFuture<>();

        @KafkaListener(topics = "orders", groupId = "shop")
        void listen(String order) {
            received.complete(order);
        }
    }

    @Test
    void broker(@Autowired KafkaTemplate<String, String> kafka, @Autowired Shop shop) throws Exception {
        kafka.send("orders", "hello");
        assertEquals("hello", shop.received.get(5, TimeUnit.MINUTES));
    }
}
