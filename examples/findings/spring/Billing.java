import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.EnableKafkaRetryTopic;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Copies orders to invoices with Spring Kafka. Every tenth order fails at first, and so passes through the retry topic. */
@Configuration(proxyBeanMethods = false)
@EnableKafkaRetryTopic
public class Billing {
    private static final String BROKERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

    record Listener(KafkaTemplate<String, String> invoices) {
        @RetryableTopic(autoCreateTopics = "false", autoStartDltHandler = "false")
        @KafkaListener(topics = "orders", groupId = "billing")
        public void bill(ConsumerRecord<String, String> order) throws Exception {
            if (order.topic().equals("orders") && order.offset() % 10 == 0) {
                throw new IllegalStateException("not yet");
            }
            invoices.send("invoices", order.key(), order.value()).get();
        }
    }

    @Bean
    KafkaTemplate<String, String> kafkaTemplate() {
        return new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(Map.of("bootstrap.servers", BROKERS), new StringSerializer(), new StringSerializer()));
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
        Map<String, Object> reading = Map.of("bootstrap.servers", BROKERS, "auto.offset.reset", "earliest");
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(reading, new StringDeserializer(), new StringDeserializer()));
        return factory;
    }

    public static void main(String[] args) {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
        new AnnotationConfigApplicationContext(Billing.class, ThreadPoolTaskScheduler.class, Listener.class).registerShutdownHook();
    }
}
