import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/**
 * Copies orders to invoices with Spring Kafka, which retries a failed order without a limit. The listener returns a future,
 * or waits for it with LISTENER=blocking. TIMEOUT is the number of seconds for a delivery.
 */
@Configuration(proxyBeanMethods = false)
@EnableKafka
public class Billing {
    private static final String BROKERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

    record Asynchronous(KafkaTemplate<String, String> invoices) {
        @KafkaListener(topics = "orders", groupId = "billing")
        public CompletableFuture<Void> bill(ConsumerRecord<String, String> order) {
            return invoices.send("invoices", order.key(), order.value()).thenAccept(sent -> { });
        }
    }

    record Blocking(KafkaTemplate<String, String> invoices) {
        @KafkaListener(topics = "orders", groupId = "billing")
        public void bill(ConsumerRecord<String, String> order) {
            invoices.send("invoices", order.key(), order.value()).join();
        }
    }

    @Bean
    KafkaTemplate<String, String> kafkaTemplate() {
        int timeout = 1000 * Integer.parseInt(System.getenv().getOrDefault("TIMEOUT", "120"));
        Map<String, Object> writing = Map.of("bootstrap.servers", BROKERS, "delivery.timeout.ms", timeout, "request.timeout.ms", timeout / 4);
        return new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(writing, new StringSerializer(), new StringSerializer()));
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
        Map<String, Object> reading = Map.of("bootstrap.servers", BROKERS, "auto.offset.reset", "earliest");
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(reading, new StringDeserializer(), new StringDeserializer()));
        factory.setCommonErrorHandler(new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS)));
        return factory;
    }

    public static void main(String[] args) {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
        Class<?> listener = "blocking".equals(System.getenv("LISTENER")) ? Blocking.class : Asynchronous.class;
        new AnnotationConfigApplicationContext(Billing.class, listener).registerShutdownHook();
    }
}
