import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/** Copies orders to invoices with a listener that returns a future. Spring retries a failed order without a limit. */
@EnableKafka
public class SpringFutures {
    static final String BROKERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

    public record Billing(KafkaTemplate<String, String> template) {
        @KafkaListener(topics = "orders", groupId = "billing")
        public CompletableFuture<Void> bill(ConsumerRecord<String, String> order) {
            return template.send("invoices", order.key(), order.value()).thenAccept(sent -> { });
        }
    }

    @Bean
    Billing billing(ProducerFactory<String, String> producers) {
        return new Billing(new KafkaTemplate<>(producers));
    }

    @Bean
    DefaultKafkaProducerFactory<String, String> producers() {
        return new DefaultKafkaProducerFactory<>(Map.of("bootstrap.servers", BROKERS),
            new StringSerializer(), new StringSerializer());
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(
            Map.of("bootstrap.servers", BROKERS, "auto.offset.reset", "earliest", "isolation.level", "read_committed"),
            new StringDeserializer(), new StringDeserializer()));
        factory.setCommonErrorHandler(new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS)));
        return factory;
    }

    public static void main(String[] args) {
        new AnnotationConfigApplicationContext(SpringFutures.class).registerShutdownHook();
    }
}
