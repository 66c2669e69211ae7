import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes a label for each order of a share group. It has a mistake: the next poll accepts orders whose labels are only queued. */
public class Shipping {
    public static void main(String[] args) throws Exception {
        String brokers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
        Map<String, Object> reading = Map.of("bootstrap.servers", brokers, "group.id", "shipping");
        Map<String, Object> writing = Map.of("bootstrap.servers", brokers);
        try (var orders = new KafkaShareConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
             var labels = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer())) {
            orders.subscribe(List.of("orders"));
            while (true) {
                for (var order : orders.poll(Duration.ofSeconds(1))) {
                    labels.send(new ProducerRecord<>("labels", order.key(), order.value()));
                }
            }
        }
    }
}
