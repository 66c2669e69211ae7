package ledger;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;

/** Books each order as a row. The profile "fixed" selects the corrected listener. */
@SpringBootApplication
public class Ledger {
    public static void main(String[] args) {
        SpringApplication.run(Ledger.class, args);
    }

    /** The mistake: Kafka delivers an order again after a crash, and this listener books it again. */
    @Component
    @Profile("!fixed")
    record Faulty(JdbcTemplate db) {
        @KafkaListener(topics = "orders")
        public void book(ConsumerRecord<String, String> order) {
            db.update("insert into bookings (order_id, body) values (?, ?)", order.key(), order.value());
        }
    }

    /** The unique column makes a second delivery harmless. */
    @Component
    @Profile("fixed")
    record Fixed(JdbcTemplate db) {
        @KafkaListener(topics = "orders")
        public void book(ConsumerRecord<String, String> order) {
            if (order.value() == null) {
                return; // a tombstone has nothing to book
            }
            db.update("insert into bookings (order_id, body, once) values (?, ?, ?) on conflict do nothing",
                order.key(), order.value(), order.key());
        }
    }

    /** Spring's default handler drops an order after ten attempts, also if the database is only restarting. */
    @Bean
    @Profile("fixed")
    DefaultErrorHandler retryForever() {
        var handler = new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS));
        // No retry helps an order whose text the database refuses. The handler logs it and goes on.
        handler.addNotRetryableExceptions(DataIntegrityViolationException.class);
        return handler;
    }
}
