import java.util.Map;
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

/** Copies orders to invoices with Spring Kafka. */
@EnableKafka
public class Listening {
    private static final Map<String, Object> CONFIG = Map.of(
        "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"), "session.timeout.ms", 10000, "auto.offset.reset", "earliest", "linger.ms", 20);
    private final KafkaTemplate<String, String> invoices =
        new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(CONFIG, new StringSerializer(), new StringSerializer()));

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(CONFIG, new StringDeserializer(), new StringDeserializer()));
        return factory;
    }

    @KafkaListener(topics = "orders", groupId = "billing")
    void bill(ConsumerRecord<String, String> order) {
        invoices.send("invoices", order.key(), order.value()).join();
    }

    public static void main(String[] args) {
        new AnnotationConfigApplicationContext(Listening.class);
    }
}
