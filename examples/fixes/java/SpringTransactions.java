import java.net.InetAddress;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecords;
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
import org.springframework.kafka.listener.DefaultAfterRollbackProcessor;
import org.springframework.kafka.transaction.KafkaTransactionManager;
import org.springframework.util.backoff.FixedBackOff;

/** Copies orders to invoices with Spring Kafka, in one transaction for each batch. */
@EnableKafka
public class SpringTransactions {
    static final String BROKERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

    public record Billing(KafkaTemplate<String, String> template) {
        @KafkaListener(topics = "orders", groupId = "billing", batch = "true")
        public void bill(ConsumerRecords<String, String> orders) {
            for (var order : orders) {
                template.send("invoices", order.key(), order.value());
            }
        }
    }

    @Bean
    Billing billing(ProducerFactory<String, String> producers) {
        return new Billing(new KafkaTemplate<>(producers));
    }

    @Bean
    DefaultKafkaProducerFactory<String, String> producers() throws Exception {
        return new DefaultKafkaProducerFactory<>(Map.of("bootstrap.servers", BROKERS,
            "transactional.id", "billing-" + InetAddress.getLocalHost().getHostName() + "-"),
            new StringSerializer(), new StringSerializer());
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(ProducerFactory<String, String> producers) {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(
            Map.of("bootstrap.servers", BROKERS, "auto.offset.reset", "earliest", "isolation.level", "read_committed"),
            new StringDeserializer(), new StringDeserializer()));
        factory.getContainerProperties().setKafkaAwareTransactionManager(new KafkaTransactionManager<>(producers));
        factory.setAfterRollbackProcessor(new DefaultAfterRollbackProcessor<>(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS)));
        return factory;
    }

    public static void main(String[] args) {
        new AnnotationConfigApplicationContext(SpringTransactions.class).registerShutdownHook();
    }
}
