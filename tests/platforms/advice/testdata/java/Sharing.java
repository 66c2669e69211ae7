import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Copies orders to invoices with a share consumer of the Java client. */
public class Sharing {
    public static void main(String[] args) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"), "group.id", "billing", "linger.ms", 300);
        var orders = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        var invoices = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        orders.subscribe(List.of("orders"));
        while (true) {
            List<Future<?>> sent = new ArrayList<>();
            for (var order : orders.poll(Duration.ofSeconds(1))) {
                sent.add(invoices.send(new ProducerRecord<>("invoices", order.key(), order.value())));
            }
            for (var result : sent) result.get(); // before the next poll
        }
    }
}
